package io.topgun.node.cluster;

import io.topgun.node.settings.SettingsException;
import io.topgun.node.settings.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * The keys that nodes know each other by, read again every few minutes. Where the renewed ones are no good a node goes on with those from
 * before: with none it could not be reached by a node that starts, and the others would go on without both.
 */
public final class NodeKeys implements SSLEngineProvider {
    private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);

    private static final Duration READ_EVERY = Duration.ofMinutes(5);
    private static final String PROTOCOL = "TLSv1.3";

    private final Path dir;
    private volatile SSLContext context;

    /** As Pekko makes it. Engines are asked for on the threads of actors, which must not wait for a disk. */
    public NodeKeys(ActorSystem system) {
        this(Path.of(system.settings().config().getString("topgun.cluster.tls-dir")));
        var blocking = system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
        var unused = system.scheduler().scheduleWithFixedDelay(READ_EVERY, READ_EVERY, this::readAgain, blocking);
    }

    NodeKeys(Path dir) {
        this.dir = dir;
        this.context = contextOf(TlsFiles.read(dir));
    }

    void readAgain() {
        try {
            context = contextOf(TlsFiles.read(dir));
        } catch (RuntimeException e) { // whatever half of a renewal may lead to
            LOG.error("Other nodes are shown the certificate from before. {}", e.getMessage());
        }
    }

    private static SSLContext contextOf(TlsFiles files) {
        try {
            char[] noPassword = {}; // it never leaves the memory
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("own", files.key(), noPassword, new Certificate[] {files.own(), files.authority()});
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, noPassword);
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(keys.getKeyManagers(), new TrustManager[] {new NodeTrust(files)}, null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new SettingsException("Invalid setting: the files in topgun.cluster.tls-dir lead to " + e);
        }
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SSLEngine engine = engine(hostname, port);
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SSLEngine engine = engine(hostname, port);
        engine.setUseClientMode(true);
        return engine;
    }

    private SSLEngine engine(String hostname, int port) {
        SSLEngine engine = context.createSSLEngine(hostname, port);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        engine.setEnabledCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"});
        return engine;
    }

    /** {@link NodeTrust} has done that. */
    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    /** {@link NodeTrust} has done that. */
    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
