package io.topgun.node.cluster;

import io.topgun.node.settings.TlsFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Takes a certificate of this node's authority that has a name in common with its own. That is part of the handshake: Pekko would compare
 * the names only when the engine says that it has finished, and passes on what it could decrypt before.
 */
final class NodeTrust implements X509TrustManager {
    private final X509TrustManager authority;
    private final Set<String> ownNames;

    NodeTrust(TlsFiles files) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("authority", files.authority());
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        authority = (X509TrustManager) factory.getTrustManagers()[0];
        ownNames = TlsFiles.names(files.own());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authority.checkClientTrusted(chain, authType);
        checkNames(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authority.checkServerTrusted(chain, authType);
        checkNames(chain[0]);
    }

    private void checkNames(X509Certificate other) throws CertificateException {
        Set<String> names = TlsFiles.names(other);
        if (Collections.disjoint(names, ownNames)) {
            throw new CertificateException("The other node is called " + names + ", and this one " + ownNames);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authority.getAcceptedIssuers();
    }
}
