package io.topgun.node.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Writes the frames of a {@link Session} in their order, with the probes of its {@link Pace} between them. Only what counts for that pace is
 * compressed, so live changes are only beside an answer, if they are large, or have outrun the link: each subscriber would cost that.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails is told by the channel going down
final class Outflow {
    private final ChannelHandlerContext context;
    private final Session session;
    private final Predicate<Payload> compressor;
    private Optional<byte[]> ping = Optional.empty();
    /** Of the frame that the compressor has taken; 0 if there is none. */
    private int takenBytes;

    private Optional<Payload> compressed = Optional.empty();

    /** @param compressor whether it takes a frame, to bring it back by {@link #onCompressed} */
    Outflow(ChannelHandlerContext context, Session session, Predicate<Payload> compressor) {
        this.context = context;
        this.session = session;
        this.compressor = compressor;
    }

    /** Only the last one is answered. */
    void onPing(byte[] payload) {
        ping = Optional.of(payload);
    }

    void onCompressed(Payload frame) {
        compressed = Optional.of(frame);
    }

    /** Why the connection is to be closed, once {@link #send} has written all. */
    Optional<Session.Closing> closing() {
        return isCompressing() ? Optional.empty() : session.closing();
    }

    private boolean isCompressing() {
        return takenBytes > 0;
    }

    /** Writes the next frame; false if there is none now. */
    boolean send() {
        if (ping.isPresent()) {
            context.write(WebSocketFrames.pong(ping.get()));
            ping = Optional.empty();
            return true;
        }
        if (isCompressing()) {
            return sendCompressed();
        }
        if (session.pace().isProbeDue()) {
            context.write(WebSocketFrames.ping(session.pace().probe()));
            return true;
        }
        return sendNext();
    }

    private boolean sendNext() {
        Pace pace = session.pace();
        long countedBefore = pace.sentBytes();
        Optional<Payload> frame = session.poll();
        if (frame.isEmpty()) {
            return false;
        }
        if (pace.sentBytes() > countedBefore && pace.isSlow() && compressor.test(frame.get())) {
            takenBytes = frame.get().bytes();
            return false;
        }
        write(frame.get());
        return true;
    }

    private boolean sendCompressed() {
        if (compressed.isEmpty()) {
            return false;
        }
        Payload frame = compressed.get();
        session.pace().compressed(takenBytes, frame.bytes());
        takenBytes = 0;
        compressed = Optional.empty();
        write(frame);
        return true;
    }

    private void write(Payload frame) {
        if (session.pace().isLarge(frame.bytes())) {
            // A browser sees nothing of it until its end, and is to wait for that.
            Message notice = new Message.Ping(frame.bytes());
            context.write(WebSocketFrames.binary(context.alloc(), Payload.of(MessageCodec.encode(notice))));
        }
        context.write(WebSocketFrames.binary(context.alloc(), frame));
    }
}
