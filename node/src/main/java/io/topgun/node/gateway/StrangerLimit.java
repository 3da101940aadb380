package io.topgun.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.util.ReferenceCountUtil;

/**
 * Lets who has not said HELLO send little more than that takes; goes when it is there. What a frame brings is kept until its end has come,
 * and anybody may connect.
 */
final class StrangerLimit extends ChannelInboundHandlerAdapter {
    static final int BYTES_MAX = 16 << 10;

    private int bytes;

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        if (bytes <= BYTES_MAX) {
            bytes += ((ByteBuf) read).readableBytes();
            context.fireChannelRead(read);
            return;
        }
        ReferenceCountUtil.release(read);
        if (bytes < Integer.MAX_VALUE) {
            bytes = Integer.MAX_VALUE;
            context.fireExceptionCaught(new TooLongFrameException("HELLO comes first, in " + BYTES_MAX + " bytes"));
        }
    }
}
