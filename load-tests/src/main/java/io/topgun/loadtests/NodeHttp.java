package io.topgun.loadtests;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** What a node tells over HTTP. */
public final class NodeHttp {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(ANSWER_WITHIN).build();

    private NodeHttp() {}

    /** What the node with this {@code /sync} answers with 200 in time. */
    public static Optional<String> get(URI sync, String path) throws InterruptedException {
        return ask("GET", sync, path);
    }

    /** The same of a POST without a body. */
    public static Optional<String> post(URI sync, String path) throws InterruptedException {
        return ask("POST", sync, path);
    }

    /** The same of a PUT without a body. */
    public static Optional<String> put(URI sync, String path) throws InterruptedException {
        return ask("PUT", sync, path);
    }

    private static Optional<String> ask(String method, URI sync, String path) throws InterruptedException {
        URI address = URI.create("http://" + sync.getAuthority() + path);
        try {
            HttpResponse<String> answer = HTTP.send(
                    HttpRequest.newBuilder(address)
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .timeout(ANSWER_WITHIN)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() == 200 ? Optional.of(answer.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
