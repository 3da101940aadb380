package io.topgun.node.gateway;

import io.netty.buffer.CompositeByteBuf;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;

/** Messages of their fragments. Netty would keep a thousand of one byte, with 140 bytes of the heap each, for who has shown no token. */
final class WholeMessages extends WebSocketFrameAggregator {
    private static final int FRAGMENTS_MAX = 16;
    /** All that passes the {@link StrangerLimit}. More is not copied so often. */
    private static final int COPIED_BYTES_MAX = StrangerLimit.BYTES_MAX + Turns.SPARSE_BYTES;

    WholeMessages(int messageBytesMax) {
        super(messageBytesMax);
    }

    @Override
    protected void aggregate(WebSocketFrame message, ContinuationWebSocketFrame last) {
        if (message.content() instanceof CompositeByteBuf fragments
                && fragments.numComponents() > FRAGMENTS_MAX
                && fragments.readableBytes() <= COPIED_BYTES_MAX) {
            fragments.consolidate();
        }
    }
}
