package io.topgun.node.settings;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.apache.pekko.pki.pem.DERPrivateKeyLoader;
import org.apache.pekko.pki.pem.PEMDecoder;

/** What the files hold with which nodes know each other. */
public record TlsFiles(X509Certificate authority, X509Certificate own, PrivateKey key) {
    /** Extended key usages, by RFC 5280, 4.2.1.12. */
    private static final List<String> SERVER_AND_CLIENT = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    private static final String ANY_USAGE = "2.5.29.37.0";

    /** Of the alternative names, by RFC 5280, 4.2.1.6. */
    private static final Integer DNS_NAME = 2;

    /**
     * The files that are there now.
     *
     * @throws SettingsException that says why other nodes would not take them
     */
    public static TlsFiles read(Path dir) {
        try {
            X509Certificate authority = certificate(dir.resolve("ca.crt"));
            X509Certificate own = certificate(dir.resolve("tls.crt"));
            own.checkValidity();
            own.verify(authority.getPublicKey());
            List<String> usages = own.getExtendedKeyUsage();
            if (usages != null && !usages.contains(ANY_USAGE) && !usages.containsAll(SERVER_AND_CLIENT)) {
                throw new GeneralSecurityException("tls.crt is not for both serverAuth and clientAuth");
            }
            if (names(own).isEmpty()) {
                throw new GeneralSecurityException("tls.crt has neither a CN nor a DNS name");
            }
            PrivateKey key = DERPrivateKeyLoader.load(PEMDecoder.decode(Files.readString(dir.resolve("tls.key"))));
            if (!(key instanceof RSAKey secret)
                    || !(own.getPublicKey() instanceof RSAKey told)
                    || !secret.getModulus().equals(told.getModulus())) {
                throw new GeneralSecurityException("tls.key is not the RSA key of tls.crt");
            }
            return new TlsFiles(authority, own, key);
        } catch (IOException | GeneralSecurityException | RuntimeException e) { // the parser of keys throws any kind
            throw new SettingsException("Invalid setting: topgun.cluster.tls-dir is " + dir + ", where " + e);
        }
    }

    /** Until when other nodes take them. */
    public Instant validUntil() {
        Instant end = own.getNotAfter().toInstant();
        Instant endOfAll = authority.getNotAfter().toInstant();
        return end.isBefore(endOfAll) ? end : endOfAll;
    }

    /** The common name of a certificate's subject, and its DNS names. */
    public static Set<String> names(X509Certificate certificate) throws CertificateException {
        Set<String> names = new TreeSet<>();
        try {
            new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .findFirst()
                            .ifPresent(part -> names.add(part.getValue().toString()));
        } catch (InvalidNameException e) {
            throw new CertificateException(e);
        }
        Collection<List<?>> others = certificate.getSubjectAlternativeNames();
        if (others != null) {
            others.stream()
                    .filter(other -> DNS_NAME.equals(other.getFirst()))
                    .forEach(other -> names.add(String.valueOf(other.get(1))));
        }
        return names;
    }

    /** Without the key. */
    @Override
    public String toString() {
        return own.getSubjectX500Principal() + " of " + authority.getSubjectX500Principal();
    }

    private static X509Certificate certificate(Path file) throws IOException, GeneralSecurityException {
        byte[] pem = Files.readAllBytes(file);
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
    }
}
