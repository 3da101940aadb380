package io.topgun.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.delete;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.parameterMap;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.put;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import io.topgun.node.locks.LockAnswer;
import io.topgun.node.locks.LockRequest;
import io.topgun.node.locks.Locks;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Locks over plain HTTP: {@code PUT /locks/NAME?owner=ID} to have one, or to go on having it, {@code DELETE} not to. An owner is one
 * acquisition, so each request may be sent again.
 */
final class LockRoutes {
    private static final int NAME_BYTES_MAX = 200;
    private static final Pattern OWNER = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final long LEASE_MS = 15_000;
    private static final long LEASE_MS_MIN = 1_000;
    private static final long LEASE_MS_MAX = 300_000;
    private static final long WAIT_MS_MAX = 20_000;

    private final Locks locks;

    LockRoutes(Locks locks) {
        this.locks = locks;
    }

    /** Below {@code /locks}. */
    Route route() {
        return path(
                segment(),
                name -> parameterMap(
                        query -> concat(put(() -> acquire(name, query)), delete(() -> release(name, query)))));
    }

    private Route acquire(String name, Map<String, String> query) {
        try {
            String lock = name(name);
            String owner = owner(query);
            long leaseMs = number(query, "leaseMs", LEASE_MS, LEASE_MS_MIN, LEASE_MS_MAX);
            long waitMs = number(query, "waitMs", 0, 0, WAIT_MS_MAX);
            long fence = number(query, "fence", 0, 0, Long.MAX_VALUE);
            LockRequest request = fence > 0
                    ? new LockRequest.Renew(lock, owner, leaseMs, fence)
                    : new LockRequest.Acquire(lock, owner, leaseMs, waitMs > 0);
            return onSuccess(locks.ask(request, waitMs), LockRoutes::answer);
        } catch (IllegalArgumentException e) {
            return complete(StatusCodes.BAD_REQUEST, e.getMessage() + "\n");
        }
    }

    private Route release(String name, Map<String, String> query) {
        try {
            return onSuccess(locks.ask(new LockRequest.Release(name(name), owner(query)), 0), LockRoutes::answer);
        } catch (IllegalArgumentException e) {
            return complete(StatusCodes.BAD_REQUEST, e.getMessage() + "\n");
        }
    }

    private static String name(String name) {
        int bytes = name.getBytes(UTF_8).length;
        if (bytes == 0 || bytes > NAME_BYTES_MAX) {
            throw new IllegalArgumentException("The name of a lock has 1 to " + NAME_BYTES_MAX + " bytes.");
        }
        return name;
    }

    private static String owner(Map<String, String> query) {
        String owner = query.getOrDefault("owner", "");
        if (!OWNER.matcher(owner).matches()) {
            throw new IllegalArgumentException("owner: a random text of 1 to 64 letters, digits, - and _ is wanted.");
        }
        return owner;
    }

    private static long number(Map<String, String> query, String name, long otherwise, long min, long max) {
        String given = query.getOrDefault(name, String.valueOf(otherwise));
        try {
            long number = Long.parseLong(given);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw new IllegalArgumentException(name + ": a number from " + min + " to " + max + " is wanted.");
    }

    private static Route answer(LockAnswer answer) {
        return switch (answer) {
            case LockAnswer.Held held ->
                complete(HttpEntities.create(ContentTypes.APPLICATION_JSON, "{\"fence\":" + held.fence() + "}\n"));
            case LockAnswer.Released released -> complete(StatusCodes.NO_CONTENT);
            case LockAnswer.Taken taken -> complete(StatusCodes.CONFLICT, "Another owner has it.\n");
            case LockAnswer.Lost lost -> complete(StatusCodes.GONE, "This owner does not have it any more.\n");
            case LockAnswer.Undecided undecided ->
                complete(StatusCodes.SERVICE_UNAVAILABLE, "Ask again: " + undecided.why() + ".\n");
        };
    }
}
