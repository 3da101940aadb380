package io.topgun.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Certificates for nodes, made by the JDK's own tool. */
public final class Certificates {
    private static final String PASSWORD = "only-for-this-test";
    private static final String STORE = "keys.jks";

    private Certificates() {}

    /** Makes an authority and a certificate of it, and writes them and the key as a Kubernetes secret for TLS has them. */
    public static void write(Path dir, String... extensions) throws IOException, GeneralSecurityException {
        make(dir.resolve(STORE), "ca", "CN=ca", "-ext", "bc:c");
        issue(dir, dir, "CN=node", extensions);
    }

    /** As {@link #write}, by the authority that was written into another directory. */
    public static void issue(Path authority, Path dir, String subject, String... extensions)
            throws IOException, GeneralSecurityException {
        Path store = authority.resolve(STORE);
        String alias = UUID.randomUUID().toString();
        Stream<String> more = Stream.of(extensions).flatMap(extension -> Stream.of("-ext", extension));
        make(
                store,
                alias,
                subject,
                Stream.concat(Stream.of("-signer", "ca"), more).toArray(String[]::new));
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        writePem(dir.resolve("ca.crt"), "CERTIFICATE", keys.getCertificate("ca").getEncoded());
        writePem(
                dir.resolve("tls.crt"),
                "CERTIFICATE",
                keys.getCertificate(alias).getEncoded());
        writePem(
                dir.resolve("tls.key"),
                "PRIVATE KEY",
                keys.getKey(alias, PASSWORD.toCharArray()).getEncoded());
    }

    private static void make(Path store, String alias, String subject, String... options) throws IOException {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        List<String> command =
                new ArrayList<>(List.of(keytool, "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", alias));
        command.addAll(List.of("-keyalg", "RSA", "-keysize", "1024")); // one of 2,048 bits takes seconds to find
        command.addAll(List.of("-dname", subject, "-storepass", PASSWORD, "-keystore", store.toString()));
        // PKCS 12 takes its time to make a key of a password.
        command.addAll(List.of("-storetype", "JKS", "-keypass", PASSWORD));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(output);
        }
    }

    private static void writePem(Path file, String type, byte[] der) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        Files.writeString(file, "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n");
    }
}
