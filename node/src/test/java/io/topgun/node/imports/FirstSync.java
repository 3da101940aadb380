package io.topgun.node.imports;

import io.topgun.crdt.Cell;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.WireClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** What a new subscriber of a map is told, with the stamps. */
final class FirstSync {
    private FirstSync() {}

    /** Each entry must come once. */
    static Map<String, Cell> of(URI sync, String map, Duration patience) throws Exception {
        Map<String, Cell> cells = new ConcurrentHashMap<>();
        CompletableFuture<Void> synced = new CompletableFuture<>();
        Message.Hello hello = Message.Hello.of("reader", Optional.empty(), 0, "test");
        try (WireClient client = WireClient.connect(sync, hello, new WireClient.Listener() {
            @Override
            public void onFrame(List<Message> messages) {
                messages.forEach(this::take);
            }

            private void take(Message message) {
                if (message instanceof Message.Snapshot chunk) {
                    for (Entry entry : chunk.entries()) {
                        if (cells.put(entry.key(), entry.cell()) != null) {
                            synced.completeExceptionally(new AssertionError("Twice: " + entry.key()));
                        }
                    }
                } else if (message instanceof Message.Synced) {
                    synced.complete(null);
                }
            }

            @Override
            public void onClosed(int code, String reason) {
                synced.completeExceptionally(new IOException(code + " " + reason));
            }
        })) {
            client.send(new Message.Subscribe(1, List.of(map), Map.of())).join();
            synced.get(patience.toSeconds(), TimeUnit.SECONDS);
        }
        return cells;
    }
}
