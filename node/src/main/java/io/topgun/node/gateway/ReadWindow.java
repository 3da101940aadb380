package io.topgun.node.gateway;

import io.topgun.crdt.Partitions;
import io.topgun.node.partition.ReadReply;

/**
 * How many questions of a connection may be under way.
 *
 * <p>Few, as any answer may be large. But a round of them takes as long as replicas are busy or far, and a subscription has hundreds. So
 * beside these go peeks, whose answers have a bound, for as many bytes again (adr 28).
 */
final class ReadWindow {
    /** A peek has room for twice the greatest of the last answers, and is taken to fill this part of it. */
    private static final int PEEK_FILL = 4;

    private final int readsMax;
    private final Pace pace;
    private final Turns.Share share;
    private final Questions questions;
    /** Answers from before a pause say nothing of the next. */
    private boolean isAnswered;

    private boolean isClosed;

    ReadWindow(int readsMax, Pace pace, Turns.Share share, Questions questions) {
        this.readsMax = readsMax;
        this.pace = pace;
        this.share = share;
        this.questions = questions;
    }

    /** A subscription begins; one that has missed nothing takes nobody's place. */
    void begin(CatchUp catchUp) {
        if (!catchUp.isDone()) {
            share.begin();
        }
    }

    /** Whether a question may go whose answer has any size. */
    boolean mayAsk() {
        return !isClosed
                && reads() < readsMax
                && (reads() == 0 || pace.mayAsk(questions.count())) // peeks may be lost
                && share.allowsMoreThan(expectedBytes());
    }

    /** Whether one more peek of a subscription may go. */
    boolean mayPeek(CatchUp catchUp) {
        long bytes = peekBytes(catchUp);
        return mayPeek()
                && catchUp.mayPeek()
                && bytes <= pace.chunkBytes()
                && questions.peekBytes() + bytes <= (long) readsMax * pace.chunkBytes();
    }

    /** Whether that of any may. Those that were declined count until they are read. */
    boolean mayPeek() {
        int underWay = questions.count();
        return !isClosed
                && isAnswered
                && underWay + questions.heldCount() < Partitions.COUNT
                && pace.mayAsk(2 * underWay) // on a slow link all else waits behind their answers
                && share.hasRoomToSpare();
    }

    long peekBytes(CatchUp catchUp) {
        return catchUp.peekBytesMin() + 2 * pace.answerBytes();
    }

    void answered(ReadReply reply) {
        if (!reply.isDeclined()) {
            long bytes = reply.approximateBytes();
            pace.answered(bytes);
            share.spend(bytes);
            isAnswered = true;
        }
    }

    /** So much was there without a question. */
    void found(long bytes) {
        share.spend(bytes);
    }

    /** All is asked that may be for now. */
    void asked() {
        isAnswered &= questions.count() > 0;
        share.expect(isClosed ? 0 : expectedBytes());
    }

    void close() {
        isClosed = true;
        share.close();
    }

    boolean isClosed() {
        return isClosed;
    }

    private int reads() {
        return questions.count() - questions.peeks();
    }

    private long expectedBytes() {
        return reads() * (isAnswered ? pace.answerBytes() : pace.chunkBytes()) + questions.peekBytes() / PEEK_FILL;
    }
}
