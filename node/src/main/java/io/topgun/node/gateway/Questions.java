package io.topgun.node.gateway;

import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.Message;
import io.topgun.protocol.Prefixes;
import io.topgun.protocol.Selection;
import java.nio.CharBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What a session has asked and has no whole answer to. Each question has a tag that is never used again: an answer that comes after its
 * question was given up, as when the partition got another source, is nobody's.
 */
final class Questions {
    /** After which an answer that has not come is taken for lost; between once and twice of it passes. */
    static final Duration PERIOD = Duration.ofSeconds(5);

    /** Why something is asked. */
    sealed interface Purpose {
        /** Whether changes are read again; not so for the comparison with a new source. */
        default boolean readsAgain() {
            return this instanceof Behind behind && !behind.from().equals(Cursor.NOWHERE);
        }

        /**
         * What a slow socket made us let go, or another source brings; the client stands at the change {@code clientSeq}.
         *
         * @param laterTag of the first subscription that begins behind the question, and may not have been told a change that the answer lacks
         */
        record Behind(Set<String> maps, Cursor from, long clientSeq, long laterTag) implements Purpose {
            public Behind {
                // One may have been opened since the first chunk, and its client has a position behind each.
                from = maps.stream().anyMatch(Selection::isName) ? Cursor.at(from.seq()) : from;
            }

            /** Among what was let go there may have been a FRONTIER: who is cut off in front of it states no position behind it. */
            Behind after(ReadReply.Chunk chunk) {
                return new Behind(
                        maps,
                        chunk.next(),
                        chunk.frontierMs() > 0 ? clientSeq : chunk.next().seq(),
                        laterTag);
            }

            List<Message> toMessages(ReadReply.Chunk chunk, int ref) {
                int partition = chunk.partition();
                Message delta = new Message.Delta(partition, ref, after(chunk).clientSeq(), chunk.entries());
                if (chunk.frontierMs() <= 0) {
                    return List.of(delta);
                }
                // Also before, or what was removed and forgotten would outrank what is there now as another kind.
                Message before = new Message.Frontier(partition, ref, clientSeq, chunk.frontierMs());
                Message end = new Message.Frontier(partition, ref, chunk.next().seq(), chunk.frontierMs());
                return chunk.more() ? List.of(before, delta) : List.of(before, delta, end);
            }
        }

        /** A subscription catches up; by a peek of so many bytes, unless that is 0. */
        record Begin(CatchUp catchUp, Cursor from, int peekBytes) implements Purpose {
            boolean isPeek() {
                return peekBytes > 0;
            }
        }

        /** A FETCH or PICK: how many prefixes it has, a bucket without any counting as one, and how it is asked with a tag. */
        record Fetch(long subId, int prefixes, LongFunction<PartitionReplica.Command> question) implements Purpose {
            static Fetch of(Message.Fetch fetch, Pace pace, ActorRef<ReadReply> replyTo) {
                String map = fetch.map();
                int depth = fetch.depth();
                OptionalInt width = fetch.width();
                // It waits for as long as its client answers no ping, and the list takes ten times as much.
                char[] wanted = new char[fetch.buckets().size()];
                for (int i = 0; i < wanted.length; i++) {
                    wanted[i] = (char) fetch.buckets().get(i).intValue();
                }
                return new Fetch(fetch.subId(), 0, tag -> {
                    if (wanted.length == 0) {
                        return new PartitionReplica.ReadDigests(
                                tag, map, depth, width.orElse(Prefixes.WIDTH_MAX), replyTo);
                    }
                    List<Integer> buckets =
                            CharBuffer.wrap(wanted).chars().boxed().toList();
                    return width.isPresent()
                            ? new PartitionReplica.ReadKeys(
                                    tag, map, depth, width.getAsInt(), buckets, pace.chunkBytes(), replyTo)
                            : new PartitionReplica.ReadBuckets(tag, map, depth, buckets, pace.chunkBytes(), replyTo);
                });
            }

            static Fetch of(Message.Pick pick, Pace pace, ActorRef<ReadReply> replyTo) {
                int prefixes = 0;
                for (Prefixes bucket : pick.buckets()) {
                    prefixes += Math.max(1, bucket.prefixes().size());
                }
                return new Fetch(
                        pick.subId(),
                        prefixes,
                        tag -> new PartitionReplica.PickCells(
                                tag,
                                pick.map(),
                                pick.depth(),
                                pick.width(),
                                pick.buckets(),
                                pace.chunkBytes(),
                                replyTo));
            }
        }

        /** Nobody waits for the answer any more. The replica is still busy with it. */
        record None() implements Purpose {}
    }

    /**
     * A question to a partition.
     *
     * @param periods in which its answer may come: more each time that it did not, or a node that is slow would be asked for ever what nobody
     *     waits for any more
     */
    record Question(int partition, Purpose purpose, int periods) {
        private static final int PERIODS_MAX = 16;

        Question(int partition, Purpose purpose) {
            this(partition, purpose, 1);
        }

        boolean isOf(long subId) {
            return switch (purpose) {
                case Purpose.Fetch fetch -> fetch.subId() == subId;
                case Purpose.Begin begin -> begin.catchUp().subId() == subId;
                case Purpose.Behind behind -> false;
                case Purpose.None none -> false;
            };
        }

        PartitionReplica.Command command(long tag, int bytesMax, ActorRef<ReadReply> replyTo) {
            return switch (purpose) {
                case Purpose.Behind behind ->
                    new PartitionReplica.Read(tag, behind.maps(), behind.from(), bytesMax, replyTo);
                case Purpose.Begin peek
                when peek.isPeek() ->
                    new PartitionReplica.Read(tag, peek.catchUp().maps(), peek.from(), peek.peekBytes(), true, replyTo);
                case Purpose.Begin begin ->
                    new PartitionReplica.Read(tag, begin.catchUp().maps(), begin.from(), bytesMax, replyTo);
                case Purpose.Fetch fetch -> fetch.question().apply(tag);
                case Purpose.None none -> throw new IllegalStateException("nobody asks");
            };
        }

        private Question again() {
            return new Question(partition, purpose, Math.min(2 * periods, PERIODS_MAX));
        }
    }

    private static final class Asked {
        private final int peekBytes;
        private Question question;
        private int digests;
        private int age;

        private Asked(Question question) {
            this.question = question;
            this.peekBytes = question.purpose() instanceof Purpose.Begin begin ? begin.peekBytes() : 0;
        }
    }

    private Map<Long, Asked> underWay = new HashMap<>();
    /** For the rest of partitions that are read; they are asked when the socket has taken what came. */
    private Queue<Question> held = new ArrayDeque<>(0);

    private final long firstTag;
    private int asked;
    private int peeks;
    private long peekBytes;

    /** Nothing is asked; the tags begin with this one. */
    Questions(long firstTag) {
        this.firstTag = firstTag;
    }

    int count() {
        return underWay.size();
    }

    /** How many of them are peeks. */
    int peeks() {
        return peeks;
    }

    /** What the answers to these have at most. */
    long peekBytes() {
        return peekBytes;
    }

    int heldCount() {
        return held.size();
    }

    private void countPeek(Asked one, int sign) {
        peeks += one.peekBytes > 0 ? sign : 0;
        peekBytes += (long) sign * one.peekBytes;
    }

    /** Notes that something is asked; returns its tag. */
    long ask(Question question) {
        long tag = firstTag | Integer.toUnsignedLong(asked++); // the upper half says whose it is
        Asked one = new Asked(question);
        underWay.put(tag, one);
        countPeek(one, 1);
        return tag;
    }

    /** Notes that something is to be asked before anything new of its kind. */
    void hold(Question question) {
        held.add(question);
    }

    /** Takes the first such one that is held. */
    Optional<Question> takeHeld(Predicate<Question> such) {
        for (Iterator<Question> all = held.iterator(); all.hasNext(); ) {
            Question question = all.next();
            if (such.test(question)) {
                all.remove();
                return Optional.of(question);
            }
        }
        return Optional.empty();
    }

    /** Whether all that is under way is such. */
    boolean isEach(Predicate<Question> such) {
        for (Asked asked : underWay.values()) {
            if (!such.test(asked.question)) {
                return false;
            }
        }
        return true;
    }

    /** Whether an answer of this partition is awaited that the client is to get. */
    boolean awaits(int partition) {
        return !isEach(question -> question.partition() != partition || question.purpose() instanceof Purpose.None);
    }

    /** All such partitions. */
    BitSet awaited() {
        BitSet partitions = new BitSet();
        for (Asked asked : underWay.values()) {
            if (!(asked.question.purpose() instanceof Purpose.None)) {
                partitions.set(asked.question.partition());
            }
        }
        return partitions;
    }

    /** The question that an answer is to. */
    Optional<Question> of(ReadReply reply) {
        Asked asked = underWay.get(reply.tag());
        return asked == null ? Optional.empty() : Optional.of(asked.question);
    }

    /**
     * Notes an answer; returns whether the question has all of it now. Counted, as a part may be lost on the way.
     *
     * @param digestsMax answers there are if they are digests
     */
    boolean isDone(ReadReply reply, int digestsMax) {
        Asked asked = underWay.get(reply.tag());
        boolean done = !(reply instanceof ReadReply.Digests) || asked == null || ++asked.digests >= digestsMax;
        if (done && asked != null) {
            underWay.remove(reply.tag());
            countPeek(asked, -1);
            if (underWay.isEmpty() && held.isEmpty()) { // an idle connection is to keep no room for hundreds
                underWay = new HashMap<>();
                held = new ArrayDeque<>(0);
            }
        }
        return done;
    }

    /** Nobody waits for the answers to these any more. */
    void end(long subId) {
        held.removeIf(question -> question.isOf(subId));
        disown(question -> question.isOf(subId));
    }

    /**
     * What is being read again of these maps is to be asked anew, as they were closed and opened since: its answer could bring an entry to
     * a selection that has left it in between. A comparison brings none, and has to stay in front of the FETCHes that wait for it.
     */
    void holdBehind(Set<String> maps) {
        held.addAll(disown(question -> question.purpose() instanceof Purpose.Behind behind
                && behind.readsAgain()
                && !Collections.disjoint(behind.maps(), maps)));
    }

    private List<Question> disown(Predicate<Question> which) {
        List<Question> some = new ArrayList<>();
        for (Asked asked : underWay.values()) {
            if (which.test(asked.question)) {
                some.add(asked.question);
                asked.question = new Question(asked.question.partition(), new Purpose.None());
            }
        }
        return some;
    }

    /** Gives up what was asked of some partitions; returns it in the order of asking. */
    List<Question> giveUp(BitSet partitions) {
        held.removeIf(question -> partitions.get(question.partition()));
        return giveUp(asked -> partitions.get(asked.question.partition()));
    }

    /**
     * Gives up what has had no answer in its whole periods, of which one ends with each call; returns it as it is to be asked again.
     * Peeks are held as reads instead, or hundreds would go again and again to replicas that hang; so are changes that are read again, where
     * they might overtake another answer.
     *
     * @param delayMs how long the answers of a partition wait for their link, which does not count
     */
    List<Question> giveUpOld(IntToLongFunction delayMs) {
        List<Question> old = giveUp(asked -> asked.age
                >= asked.question.periods() + delayMs.applyAsLong(asked.question.partition()) / PERIOD.toMillis());
        underWay.values().forEach(asked -> asked.age++);
        List<Question> again = new ArrayList<>();
        for (Question question : old) {
            if (question.purpose() instanceof Purpose.Begin peek && peek.isPeek()) {
                hold(new Question(question.partition(), new Purpose.Begin(peek.catchUp(), peek.from(), 0)).again());
            } else if (question.purpose().readsAgain() && awaits(question.partition())) {
                hold(question.again());
            } else if (!(question.purpose() instanceof Purpose.None)) {
                again.add(question.again());
            }
        }
        return again;
    }

    private List<Question> giveUp(Predicate<Asked> which) {
        List<Map.Entry<Long, Question>> givenUp = new ArrayList<>();
        Iterator<Map.Entry<Long, Asked>> all = underWay.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<Long, Asked> one = all.next();
            if (which.test(one.getValue())) {
                givenUp.add(Map.entry(one.getKey(), one.getValue().question));
                countPeek(one.getValue(), -1);
                all.remove();
            }
        }
        givenUp.sort(Map.Entry.comparingByKey());
        return givenUp.stream().map(Map.Entry::getValue).toList();
    }
}
