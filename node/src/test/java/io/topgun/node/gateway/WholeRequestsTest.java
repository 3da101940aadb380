package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WholeRequestsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new HttpServerCodec(), new WholeRequests(4096));

    private ByteBuf arrive(String text) {
        ByteBuf read = Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
        channel.writeInbound(read);
        return read;
    }

    @Test
    void shouldNotKeepAllThatWasReadForTheFewBytesOfItsChunks() {
        arrive("POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
        List<ByteBuf> reads = Stream.generate(() -> arrive("1;" + "x".repeat(4000) + "\r\ny\r\n"))
                .limit(100)
                .toList();
        long kept = reads.stream().filter(read -> read.refCnt() > 0).count();
        channel.releaseInbound();
        assertTrue(kept <= 2, kept + " are kept");
    }
}
