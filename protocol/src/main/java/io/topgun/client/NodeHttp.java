package io.topgun.client;

import io.topgun.protocol.Bearer;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Plain HTTP to a node, beside its {@code /sync}, and with TLS if that has it. */
final class NodeHttp {
    private static final SharedHttp CLIENT = new SharedHttp();

    private NodeHttp() {}

    /** What a node has answered. */
    @SuppressWarnings("ArrayRecordComponent") // read once, never compared
    record Answer(int status, byte[] body) {
        String text() {
            return new String(body, StandardCharsets.UTF_8);
        }
    }

    /** Sends a request without a body. The exchange ends when its answer is cancelled or times out. */
    static CompletableFuture<Answer> send(URI sync, String method, String resource, Optional<String> token) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(sync.resolve(resource).toString().replaceFirst("^ws", "http")))
                .version(HttpClient.Version.HTTP_1_1)
                .method(method, HttpRequest.BodyPublishers.noBody());
        token.ifPresent(secret -> request.header("Authorization", Bearer.of(secret, "the token")));
        // The JDK completes its own future on the common pool, which the very work that a lock guards may keep busy.
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        HttpClient client = CLIENT.get();
        CompletableFuture<?> exchange = client.sendAsync(
                request.build(),
                head -> BodySubscribers.mapping(
                        BodySubscribers.ofByteArray(), body -> answer.complete(new Answer(head.statusCode(), body))));
        var unused = exchange.whenComplete((done, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
            }
        });
        var unusedEnd = answer.exceptionally(failure -> {
            exchange.cancel(true);
            if (failure instanceof TimeoutException) {
                CLIENT.retire(client);
            }
            return null;
        });
        return answer;
    }

    /**
     * A key or a name as a part of a path or a query.
     *
     * @throws ProtocolException {@code INVALID_KEY} if it has half of a surrogate pair, which would go as a question mark
     */
    static String encoded(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new ProtocolException(ErrorCode.INVALID_KEY, "Half of a surrogate pair");
        }
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
