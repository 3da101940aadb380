package io.topgun.node.cluster;

import java.util.stream.Stream;

/** The way to one of a node's two gates: a stream of remoting, with a TCP connection of its own. */
record Lane(String address, String gate) {
    /** Where parcels arrive on every node, below the root of system actors. */
    static final String GATE = "replicas";
    /** Named in {@code reference.conf}, too, with its echo: remoting gives them a stream of their own. */
    static final String LARGE_GATE = "replicas-large";

    static Lane ordinary(String address) {
        return new Lane(address, GATE);
    }

    static Lane large(String address) {
        return new Lane(address, LARGE_GATE);
    }

    static Stream<Lane> both(String address) {
        return Stream.of(ordinary(address), large(address));
    }

    boolean isLarge() {
        return gate.equals(LARGE_GATE);
    }

    String path() {
        return address + "/system/" + gate;
    }
}
