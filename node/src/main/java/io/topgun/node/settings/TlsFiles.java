package io.topgun.node.settings;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.pki.pem.DERPrivateKeyLoader;
import org.apache.pekko.pki.pem.PEMDecoder;

/** The files with which nodes know each other. Pekko reads them at the first connection: too late to tell the operator. */
public final class TlsFiles {
    /** Extended key usages, by RFC 5280, 4.2.1.12. */
    private static final List<String> SERVER_AND_CLIENT = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    private static final String ANY_USAGE = "2.5.29.37.0";

    private TlsFiles() {}

    /**
     * Until when other nodes take the files that are there now.
     *
     * @throws SettingsException that says why they would not
     */
    public static Instant validUntil(Path dir) {
        try {
            X509Certificate authority = certificate(dir.resolve("ca.crt"));
            X509Certificate own = certificate(dir.resolve("tls.crt"));
            own.checkValidity();
            own.verify(authority.getPublicKey());
            List<String> usages = own.getExtendedKeyUsage();
            if (usages != null && !usages.contains(ANY_USAGE) && !usages.containsAll(SERVER_AND_CLIENT)) {
                throw new GeneralSecurityException("tls.crt is not for both serverAuth and clientAuth");
            }
            String key = Files.readString(dir.resolve("tls.key"));
            if (!(DERPrivateKeyLoader.load(PEMDecoder.decode(key)) instanceof RSAKey secret)
                    || !(own.getPublicKey() instanceof RSAKey told)
                    || !secret.getModulus().equals(told.getModulus())) {
                throw new GeneralSecurityException("tls.key is not the RSA key of tls.crt");
            }
            Instant end = own.getNotAfter().toInstant();
            Instant endOfAll = authority.getNotAfter().toInstant();
            return end.isBefore(endOfAll) ? end : endOfAll;
        } catch (IOException | GeneralSecurityException | RuntimeException e) { // the parser of keys throws any kind
            throw new SettingsException("Invalid setting: topgun.cluster.tls-dir is " + dir + ", where " + e);
        }
    }

    private static X509Certificate certificate(Path file) throws IOException, GeneralSecurityException {
        byte[] pem = Files.readAllBytes(file);
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
    }
}
