package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeKeysTest {
    private static final String SECTION = "pekko.remote.artery.ssl.rotating-keys-engine";

    @Test
    void shouldGoOnWithTheKeysFromBeforeWhenTheRenewedAreNoGood(@TempDir Path dir) throws Exception {
        Certificates.write(dir, "eku=serverAuth,clientAuth");
        NodeKeys keys = new NodeKeys(ConfigFactory.load(
                        ConfigFactory.parseString("secret-mount-point = \"" + dir + "\", ssl-context-cache-ttl = 0s")
                                .atPath(SECTION))
                .getConfig(SECTION));
        Path key = dir.resolve("tls.key");
        byte[] renewed = Files.readAllBytes(key);
        SSLEngineProvider before = keys.current();
        Files.writeString(key, "half of a k");
        assertSame(before, keys.current());
        keys.createServerSSLEngine("127.0.0.1", 1).beginHandshake();
        Files.write(key, renewed);
        SSLEngineProvider after = keys.current();
        assertNotSame(before, after);

        Files.delete(dir.resolve("keys.jks"));
        Certificates.write(dir, "eku=serverAuth");
        assertSame(after, keys.current());
    }
}
