package io.topgun.node.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import java.util.concurrent.RejectedExecutionException;

/** Accepts no more connections than a port may have at a time; the others wait in the kernel's queue. Counted on the port's loop. */
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    /** A busy loop looks at its port some tens of times in a second, and probes wait in the same queue as a crowd of clients. */
    private static final int ACCEPTS_MAX = 64;

    private final MaxMessagesRecvByteBufAllocator accepts = new ServerChannelRecvByteBufAllocator();
    private final int max;
    private volatile int count;

    /** @param filesMax files that the process may have open: a store that finds none for itself takes no more writes */
    ConnectionLimit(int max, long filesMax) {
        this.max = (int) Math.min(max, filesMax / 4 * 3);
    }

    /** For the port: how many it accepts at one look. */
    MaxMessagesRecvByteBufAllocator accepts() {
        return accepts;
    }

    @Override
    public void channelRead(ChannelHandlerContext port, Object accepted) {
        add(port, 1);
        ((Channel) accepted).closeFuture().addListener(closed -> onClosed(port));
        port.fireChannelRead(accepted);
    }

    /** On the loop of that connection. */
    private void onClosed(ChannelHandlerContext port) {
        try {
            port.executor().execute(() -> add(port, -1));
        } catch (RejectedExecutionException e) {
            // The node stops, and the port's loop has ended first: nothing is accepted any more.
        }
    }

    /** Whether the last hundredth is begun, which is for probes and operators: a node that answers no probe is killed. */
    boolean isNearlyReached() {
        return room() < 0;
    }

    private int room() {
        return max - max / 100 - count;
    }

    /** Whether the second half of that is begun, too: in the first one clients may still wait for a lock, or be told other nodes. */
    boolean isAllButReached() {
        return count > max - Math.ceilDiv(max / 100, 2);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void add(ChannelHandlerContext port, int more) {
        count += more;
        // Ever fewer towards the limit, as they are counted behind the last, and judged later still.
        accepts.maxMessagesPerRead(Math.clamp(room() / 4, 1, ACCEPTS_MAX));
        port.channel().config().setAutoRead(count < max);
    }
}
