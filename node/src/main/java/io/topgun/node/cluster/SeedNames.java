package io.topgun.node.cluster;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** What seeds stand for: a name with several addresses, as of a headless service, for all of them. */
final class SeedNames {
    private SeedNames() {}

    /**
     * The seed itself, or the addresses of its name if it is that of several nodes, in an order that is the same for all. A node's own name
     * is left as it is, or it would not find itself.
     */
    static Stream<String> addresses(String seed, String self) {
        int colon = seed.lastIndexOf(':');
        if (seed.startsWith("localhost:")) { // a node answers only to its host as it is set, by default the address
            String address = "127.0.0.1" + seed.substring(colon);
            return List.of(seed, address).contains(self) ? Stream.of(self) : Stream.of(seed, address);
        }
        try {
            return seed.equals(self)
                    ? Stream.of(seed)
                    : addresses(seed, self, InetAddress.getAllByName(seed.substring(0, colon)));
        } catch (UnknownHostException e) {
            return Stream.of(seed); // not known yet, perhaps: it is looked up again
        }
    }

    /** Where nodes go by names, one with several addresses may be of a single node, too, which answers to nothing else. */
    static Stream<String> addresses(String seed, String self, InetAddress[] addresses) {
        long ipv6 =
                Arrays.stream(addresses).filter(Inet6Address.class::isInstance).count();
        if (ipv6 <= 1 && addresses.length - ipv6 <= 1) {
            return Stream.of(seed);
        }
        String port = seed.substring(seed.lastIndexOf(':'));
        Stream<String> all =
                Arrays.stream(addresses).map(SeedNames::text).sorted().map(address -> address + port);
        return NodeId.hasName(self) ? Stream.concat(all, Stream.of(seed)) : all;
    }

    /** A node answers only to its host as it is spelled, so as people and tools do that: RFC 5952, not with each zero as Java. */
    private static String text(InetAddress address) {
        return address instanceof Inet6Address
                ? "[" + NetUtil.toAddressString(address) + "]"
                : address.getHostAddress();
    }
}
