package io.topgun.node.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import java.util.Optional;
import java.util.function.Predicate;

/** Writes the frames of a {@link Session} in their order, with the probes of its {@link Pace} between them. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails is told by the channel going down
final class Outflow {
    private final ChannelHandlerContext context;
    private final Session session;
    private final Predicate<Payload> compressor;
    private Optional<byte[]> ping = Optional.empty();
    /** The frame that the compressor has. */
    private Optional<Payload> taken = Optional.empty();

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
        return taken.isPresent();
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
        Optional<Payload> frame = session.poll();
        if (frame.isEmpty()) {
            return false;
        }
        if (isWorthCompressing(frame.get()) && compressor.test(frame.get())) {
            taken = frame;
            return false;
        }
        write(frame.get());
        return true;
    }

    /** Not live changes that a link carries with ease: each of their subscribers would cost that. */
    private boolean isWorthCompressing(Payload frame) {
        Pace pace = session.pace();
        return pace.isSlow()
                && (frame.liveBytes() < frame.bytes() || session.hasOutrunLink() || pace.isLarge(frame.bytes()));
    }

    private boolean sendCompressed() {
        if (compressed.isEmpty()) {
            return false;
        }
        Payload frame = compressed.get();
        session.pace().compressed(taken.orElseThrow(), frame.bytes());
        taken = Optional.empty();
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
