package io.topgun.node.commands;

import io.topgun.protocol.Addresses;
import io.topgun.protocol.Bearer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A question to a node, asked with the token of the environment.
 *
 * @param patience for the answer
 */
record NodeRequest(String method, URI url, Duration patience) {
    static final String URL = "http://127.0.0.1:8080";
    static final String SET_TOKEN = "Set TOPGUN_TOKEN to one of the node's topgun.auth.tokens.";

    private static final Duration CONNECT_PATIENCE = Duration.ofSeconds(5);

    /** Whether it can be the address of a node; if not, a command says so. */
    static boolean isAddress(String command, String url) {
        try {
            Addresses.sync(url);
            return true;
        } catch (IllegalArgumentException e) {
            System.err.println("topgun " + command + ": not an http:// or https:// address: " + url);
            return false;
        }
    }

    /** The address of a route of the node at another address, which may be that of its socket: behind a prefix clients need that. */
    static URI route(String node, String route) {
        return URI.create(node.replaceFirst("^ws", "http").replaceFirst("(?<!/)(/sync)?/?$", "") + route);
    }

    HttpResponse<String> send() throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url).method(method, HttpRequest.BodyPublishers.noBody());
        String token = System.getenv("TOPGUN_TOKEN");
        if (token != null) {
            request.header("Authorization", Bearer.of(token, "TOPGUN_TOKEN"));
        }
        try (HttpClient http =
                HttpClient.newBuilder().connectTimeout(CONNECT_PATIENCE).build()) {
            return answer(http, request.build(), patience);
        }
    }

    /** The whole of an answer within a time. The limit of a request itself ends with the head of its answer. */
    static HttpResponse<String> answer(HttpClient http, HttpRequest request, Duration patience)
            throws IOException, InterruptedException {
        Future<HttpResponse<String>> answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new HttpTimeoutException("request timed out");
        } finally {
            answer.cancel(true);
        }
    }

    /** Whether a node has given what was asked for. A proxy may say 200, too, with its page to sign in. */
    static boolean isGiven(HttpResponse<String> answer) {
        return answer.statusCode() == 200 && isAsOfANode(answer);
    }

    private static boolean isAsOfANode(HttpResponse<String> answer) {
        String type = answer.headers().firstValue("Content-Type").orElse("");
        return (type.startsWith("text/plain") || type.startsWith("application/json"))
                && !answer.body().isBlank();
    }

    /** Prints an answer, or why there is none; returns the exit code. */
    static int print(HttpResponse<String> answer) {
        boolean isGiven = isGiven(answer);
        if (isAsOfANode(answer)) {
            (isGiven ? System.out : System.err).print(answer.body());
        } else {
            System.err.println("Not a node but something else, as a proxy, has answered " + answer.uri()
                    + ", with status " + answer.statusCode() + ".");
        }
        if (answer.statusCode() == 401) {
            System.err.println(SET_TOKEN);
        }
        if (System.out.checkError()) {
            System.err.println("The output cannot be written.");
            return 1;
        }
        return isGiven ? 0 : 1;
    }
}
