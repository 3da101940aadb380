package io.topgun.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The locks of a cluster behind the HTTP interface of its nodes, which all know the same at once. */
final class LockNodes implements AutoCloseable {
    static final String TOKEN = "opens locks";

    private record Holder(String owner, long fence, long endNanos) {}

    private record Answer(int status, String body) {}

    private final Map<String, Holder> holders = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch closing = new CountDownLatch(1);
    private long fence = 1_766_400_000_000L;

    /** One address. */
    final class Node {
        private static final int SILENT = -1;

        /** What was asked, as {@code PUT /locks/a?owner=b}. */
        final BlockingQueue<String> requests = new LinkedBlockingQueue<>();

        private final HttpServer http;
        private final AtomicInteger fault = new AtomicInteger();
        private final AtomicLong lateMs = new AtomicLong();
        private final Set<InetSocketAddress> callers = ConcurrentHashMap.newKeySet();
        private final Set<InetSocketAddress> forgotten = ConcurrentHashMap.newKeySet();

        private Node() throws IOException {
            http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            http.setExecutor(threads);
            http.createContext("/locks/", this::handle);
            http.start();
        }

        String address() {
            return "http://127.0.0.1:" + http.getAddress().getPort();
        }

        /** Answers everything with this status from now on. */
        void refuse(int status) {
            fault.set(status);
        }

        /** Does the next request at once and answers it so much later; all behind it are refused. */
        void answerLast(long afterMs) {
            lateMs.set(afterMs);
        }

        /** Takes requests, and says nothing. */
        void hang() {
            fault.set(SILENT);
        }

        /** Says nothing on the connections that it has now, as behind a firewall that has forgotten them; gives how many. */
        int forget() {
            forgotten.addAll(callers);
            return forgotten.size();
        }

        void recover() {
            fault.set(0);
        }

        void die() {
            http.stop(0);
        }

        /** Waits for a request that has all these parts. */
        String awaitRequest(String... parts) throws InterruptedException {
            while (true) {
                String request = Optional.ofNullable(requests.poll(30, TimeUnit.SECONDS))
                        .orElseThrow(() -> new AssertionError("No request with " + List.of(parts)));
                if (Arrays.stream(parts).allMatch(request::contains)) {
                    return request;
                }
            }
        }

        private void handle(HttpExchange exchange) throws IOException {
            URI uri = exchange.getRequestURI();
            requests.add(exchange.getRequestMethod() + " " + uri);
            callers.add(exchange.getRemoteAddress());
            int status = forgotten.contains(exchange.getRemoteAddress()) ? SILENT : fault.get();
            try {
                if (status == SILENT) {
                    closing.await();
                }
                Answer answer = status > 0 ? new Answer(status, "out of order") : answer(exchange, uri);
                long afterMs = lateMs.getAndSet(0);
                if (afterMs > 0) {
                    refuse(503);
                    Thread.sleep(afterMs);
                }
                byte[] body = answer.body.getBytes(UTF_8);
                exchange.sendResponseHeaders(answer.status, body.length == 0 ? -1 : body.length);
                exchange.getResponseBody().write(body);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                exchange.close();
            }
        }
    }

    Node start() {
        try {
            Node node = new Node();
            nodes.add(node);
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As if the lease of whoever holds the lock had ended. */
    synchronized void drop(String lock) {
        holders.remove(lock);
        notifyAll();
    }

    synchronized boolean isHeld(String lock) {
        return holder(lock).isPresent();
    }

    private Optional<Holder> holder(String lock) {
        return Optional.ofNullable(holders.get(lock)).filter(holder -> holder.endNanos - System.nanoTime() > 0);
    }

    private Answer answer(HttpExchange exchange, URI uri) throws InterruptedException {
        if (!("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            return new Answer(401, "a token is needed");
        }
        String lock = uri.getPath().substring("/locks/".length());
        Map<String, String> parameters = new HashMap<>();
        for (String parameter : uri.getRawQuery().split("&", -1)) {
            parameters.put(parameter.replaceFirst("=.*", ""), parameter.replaceFirst(".*=", ""));
        }
        String owner = parameters.getOrDefault("owner", "");
        if (!owner.matches("[A-Za-z0-9_-]{1,64}")) {
            return new Answer(400, "owner");
        }
        if (exchange.getRequestMethod().equals("DELETE")) {
            return release(lock, owner);
        }
        long leaseMs = Long.parseLong(parameters.getOrDefault("leaseMs", "0"));
        long waitMs = Long.parseLong(parameters.getOrDefault("waitMs", "0"));
        if (leaseMs < 1_000 || leaseMs > 300_000 || waitMs < 0 || waitMs > 20_000) {
            return new Answer(400, "leaseMs or waitMs");
        }
        return parameters.containsKey("fence")
                ? renew(lock, owner, leaseMs, Long.parseLong(parameters.get("fence")))
                : acquire(lock, owner, leaseMs, waitMs);
    }

    private synchronized Answer release(String lock, String owner) {
        if (holder(lock).filter(holder -> holder.owner.equals(owner)).isPresent()) {
            drop(lock);
        }
        return new Answer(204, "");
    }

    private synchronized Answer renew(String lock, String owner, long leaseMs, long fence) {
        return holder(lock)
                .filter(holder -> holder.owner.equals(owner) && holder.fence == fence)
                .map(holder -> hold(lock, owner, leaseMs, fence))
                .orElse(new Answer(410, "that hold is over"));
    }

    private synchronized Answer acquire(String lock, String owner, long leaseMs, long waitMs)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            Optional<Holder> holder = holder(lock);
            if (holder.isEmpty() || holder.get().owner.equals(owner)) {
                return hold(lock, owner, leaseMs, holder.map(Holder::fence).orElseGet(() -> ++fence));
            }
            long leftMs = waitMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (leftMs <= 0) {
                return new Answer(409, "another owner holds it");
            }
            wait(leftMs);
        }
    }

    private Answer hold(String lock, String owner, long leaseMs, long fence) {
        holders.put(lock, new Holder(owner, fence, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leaseMs)));
        return new Answer(200, "{\"fence\":" + fence + "}");
    }

    @Override
    public void close() {
        closing.countDown();
        nodes.forEach(Node::die);
        threads.shutdownNow();
    }
}
