package io.topgun.node.gateway;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedSet;

/** Whose pages may connect: those of this cluster's nodes, and those that the operator allows. */
final class Origins {
    /** Nodes whose pages are remembered. */
    private static final int NODES_MAX = 1_000;
    /** Where a page was asked for; the second by a proxy that asks the node by the node's own name, as that of Next.js. No page can set them. */
    private static final List<String> HOSTS = List.of("host", "x-forwarded-host");

    private final List<String> allowed;
    private final boolean asksForTokens;
    /** A page whose node is gone goes on at another one, so only the oldest of very many is forgotten. */
    private final SequencedSet<String> nodes = new LinkedHashSet<>();

    Origins(List<String> allowed, boolean asksForTokens) {
        this.allowed = List.copyOf(allowed);
        this.asksForTokens = asksForTokens;
    }

    /** The cluster has a node at this address. */
    synchronized void add(String url) {
        nodes.addLast(authority(url));
        if (nodes.size() > NODES_MAX) {
            nodes.removeFirst();
        }
    }

    private synchronized boolean isNode(String authority) {
        return nodes.contains(authority);
    }

    /** A request without an origin does not come from a page; a page's must be this node's own or allowed. */
    boolean allow(HttpHeaders headers) {
        Optional<String> origin = Optional.ofNullable(headers.get(HttpHeaderNames.ORIGIN));
        return origin.isEmpty()
                || allowed.contains(origin.get())
                || isNode(authority(origin.get()))
                || HOSTS.stream()
                        .map(headers::get)
                        .anyMatch(own -> own != null
                                && authority(origin.get()).equals(authority(own))
                                && (asksForTokens || isLoopbackName(own)));
    }

    /** Whether a request names the host of this address. */
    static boolean isAskedAt(String url, HttpHeaders headers) {
        return !url.isEmpty()
                && HOSTS.stream().anyMatch(host -> authority(url).equals(authority(headers.get(host, ""))));
    }

    /** Without tokens the node is on loopback, and a page that reaches it by another name came by DNS rebinding. */
    static boolean isLoopbackName(String authority) {
        String name = authority.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
        return name.equals("localhost") || name.equals("[::1]") || name.matches("127(\\.[0-9]{1,3}){3}");
    }

    /** The host and port of an address, without a default port: browsers state none, operators may. */
    private static String authority(String url) {
        return url.toLowerCase(Locale.ROOT)
                .replaceFirst("^[^/]*://", "")
                .replaceFirst("/.*", "")
                .replaceFirst(":(80|443)$", "")
                .replaceFirst("^localhost(?=:|$)", "127.0.0.1");
    }
}
