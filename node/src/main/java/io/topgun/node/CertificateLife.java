package io.topgun.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.topgun.node.settings.SettingsException;
import io.topgun.node.settings.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * How long this node's certificate lasts, as of the last look: a scrape runs on a thread of actors, and a disk may hang. Nodes that are
 * connected go on with what has expired; none gets in any more.
 */
final class CertificateLife implements MeterBinder {
    static final Duration LOOK_EVERY = Duration.ofSeconds(10);

    private final Path tlsDir;
    private volatile long leftSeconds;

    CertificateLife(Path tlsDir) {
        this.tlsDir = tlsDir;
        look();
    }

    /** Reads the files, and waits for them. */
    void look() {
        try {
            leftSeconds = Duration.between(Instant.now(), TlsFiles.read(tlsDir).validUntil())
                    .toSeconds();
        } catch (SettingsException e) { // as after a renewal that went wrong
            leftSeconds = 0;
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("topgun.certificate.left.seconds", () -> leftSeconds)
                .description("Until when other nodes take this node's certificate")
                .register(registry);
    }
}
