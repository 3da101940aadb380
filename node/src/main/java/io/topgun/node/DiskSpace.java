package io.topgun.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.File;
import java.util.function.Supplier;

/** The space of a disk as of the last look. Micrometer's own gauges ask at each scrape, on a thread of actors, and a disk may hang. */
final class DiskSpace implements MeterBinder {
    private final File dir;
    private volatile long freeBytes;
    private volatile long totalBytes;

    DiskSpace(File dir) {
        this.dir = dir;
        look();
    }

    /** Asks the disk, and waits for it; the bytes that are free. */
    long look() {
        totalBytes = dir.getTotalSpace();
        freeBytes = dir.getUsableSpace();
        return freeBytes;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge("disk.free", "Free where the store is", () -> freeBytes).register(registry);
        gauge("disk.total", "Size of the disk where the store is", () -> totalBytes)
                .register(registry);
    }

    private Gauge.Builder<?> gauge(String name, String description, Supplier<Number> bytes) {
        return Gauge.builder(name, bytes)
                .description(description)
                .baseUnit(BaseUnits.BYTES)
                .tag("path", dir.getAbsolutePath());
    }
}
