package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedNamesTest {
    private static InetAddress address(int... bytes) throws UnknownHostException {
        byte[] address = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            address[i] = (byte) bytes[i];
        }
        return InetAddress.getByAddress("nodes", address);
    }

    @Test
    void shouldStandForAllAddressesOfAName() throws UnknownHostException {
        InetAddress[] addresses = {
            address(10, 0, 0, 2), address(10, 0, 0, 1), address(0xfd, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1)
        };
        assertEquals(
                List.of("10.0.0.1:7270", "10.0.0.2:7270", "[fd00::1]:7270"),
                SeedNames.addresses("nodes:7270", "[fd00::2]:7270", addresses).toList());
    }

    @Test
    void shouldKeepANameWithSeveralAddressesWhereNodesGoByNames() throws UnknownHostException {
        InetAddress[] addresses = {address(10, 0, 0, 1), address(10, 0, 1, 1)};
        assertEquals(
                List.of("10.0.0.1:7270", "10.0.1.1:7270", "a:7270"),
                SeedNames.addresses("a:7270", "b:7270", addresses).toList());
    }

    @Test
    void shouldFindANodeOfThisMachineAndItselfByLocalhost() {
        assertEquals(
                List.of("localhost:7270", "127.0.0.1:7270"),
                SeedNames.addresses("localhost:7270", "127.0.0.1:1").toList());
        assertEquals(
                List.of("127.0.0.1:7270"),
                SeedNames.addresses("localhost:7270", "127.0.0.1:7270").toList());
    }

    @Test
    void shouldKeepANameOfOneNode() throws UnknownHostException {
        assertEquals(
                List.of("node-0.nodes:7270"),
                SeedNames.addresses("node-0.nodes:7270", "10.0.0.2:7270", new InetAddress[] {address(10, 0, 0, 1)})
                        .toList());
        InetAddress[] both = {address(10, 0, 0, 1), address(0xfd, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1)};
        assertEquals(
                List.of("node-0.nodes:7270"),
                SeedNames.addresses("node-0.nodes:7270", "10.0.0.2:7270", both).toList());
        for (String seed : List.of("127.0.0.1:7270", "no-such-host.invalid:7270")) {
            assertEquals(List.of(seed), SeedNames.addresses(seed, "self:7270").toList());
        }
    }
}
