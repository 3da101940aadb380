package io.topgun.node;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Whether a node fits its machine, or its container, once the heap has grown. The kernel kills one that does not, without a word in its log.
 *
 * @param heapMiB to which the heap may grow
 * @param processors that Java counts: in a container without a limit on them, all of the machine
 * @param memoryMiB that there is
 */
record Footprint(long heapMiB, int processors, long memoryMiB) {
    /** RocksDB, classes, compiled code. These figures are a little above the peaks in docs/performance.md. */
    private static final int BASE_MIB = 280;

    /** The collector's tables. */
    private static final int HEAP_PART = 40;

    /** Threads of collector, compilers and sockets, each with buffers of its own, and arenas of malloc. */
    private static final int PROCESSOR_MIB = 12;

    /** Further ones add little. */
    private static final int PROCESSORS_MAX = 32;

    static Footprint ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        long memoryBytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return new Footprint(runtime.maxMemory() >> 20, runtime.availableProcessors(), memoryBytes >> 20);
    }

    /** What a node under load takes beside its heap. */
    long besideMiB() {
        return BASE_MIB + heapMiB / HEAP_PART + (long) PROCESSOR_MIB * Math.min(processors, PROCESSORS_MAX);
    }

    /** What its operator is to be told; empty if it fits. */
    Optional<String> warning() {
        return heapMiB + besideMiB() <= memoryMiB
                ? Optional.empty()
                : Optional.of("The heap may grow to " + heapMiB + " of " + memoryMiB + " MiB of memory, and with "
                        + processors + " processors this node takes some " + besideMiB()
                        + " beside it: the kernel may kill it. Give it more memory, a lower -Xmx"
                        + (processors > 2 ? ", or fewer processors (-XX:ActiveProcessorCount)" : ""));
    }
}
