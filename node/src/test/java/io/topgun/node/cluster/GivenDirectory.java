package io.topgun.node.cluster;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** A directory for who looks at its view only, which a test gives; a listener is told the first. */
public record GivenDirectory(Supplier<ClusterView> given) implements Directory {
    @Override
    public ClusterView view() {
        return given.get();
    }

    @Override
    public void listen(Consumer<ClusterView> listener) {
        listener.accept(view());
    }

    @Override
    public void report(int partition, ReplicaState state) {
        throw new AssertionError("what is tested here looks at the view only");
    }
}
