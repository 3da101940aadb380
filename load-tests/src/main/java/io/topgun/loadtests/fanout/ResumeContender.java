package io.topgun.loadtests.fanout;

import io.topgun.loadtests.ProcessUsage;
import io.topgun.loadtests.bench.Contender;
import io.topgun.loadtests.bench.Metric;
import io.topgun.loadtests.bench.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Everybody is away while changes are made, then all come back at once. */
final class ResumeContender implements Contender<ResumeLoad> {
    private final Rejoinable server;
    private final Group group;
    private boolean known;

    ResumeContender(Rejoinable server, int clients) {
        this.server = server;
        this.group = new Group("resume", clients);
    }

    @Override
    public Sample run(ResumeLoad load, Duration time) throws IOException, InterruptedException {
        if (!known) { // the first time they come they have nothing
            comeBack(load);
            known = true;
        }
        // Again and again, or a JVM would still be compiled in the last round; the one in the middle counts.
        List<Sample> all = new ArrayList<>();
        long end = System.nanoTime() + time.toNanos();
        do {
            all.add(comeBack(load));
        } while (System.nanoTime() < end || all.size() % 2 == 0);
        all.sort(Comparator.comparing(sample -> sample.figures().getOrDefault(Metric.SECONDS, 0.0)));
        return all.get(all.size() / 2);
    }

    private Sample comeBack(ResumeLoad load) throws IOException, InterruptedException {
        long first = group.number(load.missed(), System.nanoTime(), load.missed());
        server.publish(first, load.missed());
        ProcessUsage before = server.usage();
        ProcessUsage generatorBefore = ProcessUsage.of(ProcessHandle.current().pid());
        long start = System.nanoTime();
        try (Listeners listeners = server.comeBack(group)) {
            listeners.awaitAll();
            group.quiesce(); // or a server that says too early that it is done would be the quickest
            double seconds = (System.nanoTime() - start) / 1e9;
            double clients = group.subscribers();
            double bytes = listeners.bytes();
            ProcessUsage generator = ProcessUsage.of(ProcessHandle.current().pid());
            return Sample.empty()
                    .with(Metric.SECONDS, seconds)
                    .with(Metric.BYTES, bytes / clients)
                    .with(Metric.BYTES_TO_LEAST, bytes / clients / load.missedBytes(first))
                    .with(before, server.usage(), clients)
                    .with(Metric.GENERATOR, (generator.cpuMicros() - generatorBefore.cpuMicros()) / clients);
        }
    }

    @Override
    public String prove() {
        group.prove();
        return "each of " + group.subscribers() + " clients got each of " + group.published() + " changes once";
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
