package io.topgun.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Has a client's socket read in {@link Turns}, so that a backlog waits in the kernel and with its sender. It stands before the decoder: the
 * first whole frames of thousands would take seconds.
 *
 * <p>A client takes a node for gone that does not answer, so it is given signs of life while its message waits, or comes over a slow link.
 */
final class Intake extends ChannelDuplexHandler {
    static final long SIGN_EVERY_MS = 2_000;
    /** Empty fragments, say, never end a message. */
    static final int OWED_BYTES_MAX = 1 << 20;

    private static final long NO_PIECE = Long.MIN_VALUE;

    private final Turns.Share share;
    private final LongSupplier clockMs;
    private final Listener listener;
    private @Nullable Future<?> signs;
    /** Since when pieces of a message come of which its sender has had no sign. */
    private long pieceMs = NO_PIECE;

    private long unpaidBytes;
    /** A turn that was waited for lasts for a message at least, or all who wait would keep a growing part of one in memory. */
    private boolean isOwedMessage;

    private boolean hasReadWhole;

    /** The connection. */
    interface Listener {
        /** {@link #isWaiting} has changed; the channel's {@code autoRead} is to follow. */
        void onWaitChanged();

        void onSignDue();
    }

    Intake(Turns turns, LongSupplier clockMs, Listener listener) {
        this.share = turns.share(this::onTurn);
        this.clockMs = clockMs;
        this.listener = listener;
    }

    boolean isWaiting() {
        return share.isWaiting();
    }

    /** What was read has ended a message. */
    void onMessage() {
        hasReadWhole = true;
        isOwedMessage = false;
    }

    /** The connection closes: the rest is read without a wait. */
    void close() {
        share.close();
        endSigns();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        unpaidBytes += ((ByteBuf) read).readableBytes();
        context.fireChannelRead(read);
        isOwedMessage &= unpaidBytes < OWED_BYTES_MAX;
        if (!isOwedMessage) {
            share.spend(unpaidBytes);
            unpaidBytes = 0;
        }
        if (isWaiting() && signs == null) {
            signs = context.executor()
                    .scheduleWithFixedDelay(listener::onSignDue, SIGN_EVERY_MS, SIGN_EVERY_MS, TimeUnit.MILLISECONDS);
            listener.onWaitChanged();
        }
    }

    /** Decoders ask for the rest of a message whatever {@code autoRead} is. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!isWaiting() && context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    private void onTurn() {
        isOwedMessage = true;
        endSigns();
        listener.onWaitChanged();
    }

    private void endSigns() {
        if (signs != null) {
            signs.cancel(false);
            signs = null;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (hasReadWhole) {
            pieceMs = NO_PIECE;
        } else {
            onPiece(clockMs.getAsLong());
        }
        hasReadWhole = false;
        context.fireChannelReadComplete();
    }

    private void onPiece(long nowMs) {
        if (pieceMs == NO_PIECE) {
            pieceMs = nowMs;
        } else if (nowMs - pieceMs >= SIGN_EVERY_MS) {
            pieceMs = nowMs;
            listener.onSignDue();
        }
    }
}
