package io.topgun.loadtests;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The wait until the nodes of a cluster have placed their replicas. Each says early that it is ready, but replicas still move to
 * those that came last, and while a partition moves its node refuses new sessions.
 */
final class Settling {
    private static final Duration AT_MOST = Duration.ofMinutes(5);
    private static final Duration UNCHANGED = Duration.ofSeconds(3);
    private static final int POLL_MS = 200;

    private Settling() {}

    /** Returns once all nodes have been ready for a while, with every partition on as many as it can be and none moving. */
    static void await(List<URI> uris) throws IOException, InterruptedException {
        long end = System.nanoTime() + AT_MOST.toNanos();
        Optional<List<Status>> last = Optional.empty();
        long since = System.nanoTime();
        while (last.isEmpty() || System.nanoTime() - since < UNCHANGED.toNanos()) {
            Optional<List<Status>> now = settled(uris);
            if (now.isEmpty() || !now.equals(last)) {
                since = System.nanoTime();
            }
            last = now;
            if (System.nanoTime() > end) {
                throw new IOException("The cluster has not settled after " + AT_MOST);
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** What every node says of the cluster, if all of them are ready and see every replica in its place. */
    private static Optional<List<Status>> settled(List<URI> uris) throws InterruptedException {
        List<Status> all = new ArrayList<>();
        for (URI uri : uris) {
            Optional<Status> status = NodeHttp.get(uri, "/status?format=json").map(Status::of);
            if (status.isEmpty()
                    || !status.get().isWhole(uris.size())
                    || NodeHttp.get(uri, "/health/ready").isEmpty()) {
                return Optional.empty();
            }
            all.add(status.get());
        }
        return Optional.of(all);
    }
}
