package io.topgun.protocol;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Where a client can connect to: first what the application configured, then what a server told (PROTOCOL.md, section 5). */
public final class Addresses {
    /** Of what a server tells, as many are kept. */
    private static final int TOLD_MAX = 100;

    private final List<URI> own;
    private final boolean secure;
    private final Random random;
    private List<URI> told = List.of();
    /** Since the last that proved good, or since all were tried. */
    private final Set<URI> tried = new HashSet<>();

    private URI current;
    private boolean isProven;
    /** The first that was passed over in this round, and is its last. */
    private Optional<URI> lastResort = Optional.empty();

    /** Addresses of {@code /sync}, at least one. */
    public Addresses(List<URI> own, Random random) {
        this.own = List.copyOf(own);
        this.random = random;
        this.current = own.getFirst();
        // A token that was meant for TLS is not sent without.
        this.secure = own.stream().allMatch(Addresses::isSecure);
    }

    /**
     * The WebSocket address that an address of a node stands for: {@code http} for {@code ws}, the path {@code /} for {@code /sync}.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static URI sync(String address) {
        URI uri = URI.create(address);
        String scheme = switch (String.valueOf(uri.getScheme())) {
            case "http", "ws" -> "ws";
            case "https", "wss" -> "wss";
            default -> throw new IllegalArgumentException("Not the address of a node: " + address);
        };
        String path = uri.getRawPath();
        if (uri.getHost() == null || path == null) {
            throw new IllegalArgumentException("Not the address of a node: " + address);
        }
        return URI.create(scheme + "://" + uri.getRawAuthority() + (path.length() <= 1 ? "/sync" : path));
    }

    private static boolean isSecure(URI uri) {
        return uri.getScheme().equals("wss");
    }

    public URI current() {
        return current;
    }

    /** All, the current one first. */
    public List<URI> known() {
        Set<URI> known = new LinkedHashSet<>();
        known.add(current);
        known.addAll(all());
        return List.copyOf(known);
    }

    /** Whether it has gone on from some in this round. */
    public boolean hasTried() {
        return !tried.isEmpty();
    }

    public boolean hasUntried() {
        return all().stream().anyMatch(uri -> !uri.equals(current) && !tried.contains(uri)) || isBeforeLastResort();
    }

    /** Takes the place of all that was told before. */
    public void tell(List<String> urls) {
        List<URI> usable = new ArrayList<>();
        for (String url : urls.subList(0, Math.min(urls.size(), TOLD_MAX))) {
            syncOrNone(url).filter(uri -> !secure || isSecure(uri)).ifPresent(usable::add);
        }
        // In an order of its own, or all the clients of a node that dies would go to the same one.
        Collections.shuffle(usable, random);
        told = List.copyOf(usable);
    }

    private static Optional<URI> syncOrNone(String url) {
        try {
            return Optional.of(sync(url));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Goes on to one that was not tried; if there is none it gives false, and begins with the first again. */
    public boolean next() {
        isProven = false;
        Optional<URI> last = isBeforeLastResort() ? lastResort : Optional.empty();
        tried.add(current);
        Optional<URI> untried =
                all().stream().filter(uri -> !tried.contains(uri)).findFirst().or(() -> last);
        if (untried.isEmpty()) {
            beginRound();
        }
        current = untried.orElse(own.getFirst());
        return untried.isPresent();
    }

    /** Has all others tried before the current one is once more; gives false if they have been, or are too few to write to two disks. */
    public boolean passOver() {
        if (lastResort.isEmpty()
                && told.stream().filter(uri -> !uri.equals(current)).count() >= 2) {
            tried.clear();
            lastResort = Optional.of(current);
        }
        return isBeforeLastResort();
    }

    private boolean isBeforeLastResort() {
        return lastResort.isPresent()
                && !(tried.contains(current) && lastResort.get().equals(current));
    }

    private void beginRound() {
        tried.clear();
        lastResort = Optional.empty();
    }

    /** Goes on to this one; the current one is tried again behind all others. */
    public void turnTo(URI node) {
        isProven = false;
        beginRound();
        tried.add(current);
        current = node;
    }

    /** The current one has proved good, so when it is lost each of the others may be tried at once. */
    public void settle() {
        beginRound();
        isProven = true;
    }

    /** The current one has asked for a new greeting; whether it gets that, once, as it has proved good: at another all maps would be compared. */
    public boolean stay() {
        boolean stays = isProven;
        isProven = false;
        return stays;
    }

    private List<URI> all() {
        List<URI> all = new ArrayList<>(own);
        all.addAll(told);
        return all;
    }
}
