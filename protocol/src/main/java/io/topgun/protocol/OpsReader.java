package io.topgun.protocol;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Reads the OPS of one frame: blocks whose cells get their ids from runs. */
final class OpsReader implements BlockReader.Sink {
    /**
     * How many greatest frames the field names of all cells may fill, each with its own. A frame has every name once; but its cells go to
     * many partitions, each of which stores and ships those of its own; and to put them in order takes as long as they are.
     */
    private static final int NAMES_FRAMES_MAX = 4;

    private final Limits limits;
    private long nameCharsLeft;
    private List<Op> ops = List.of();
    private List<Rejection> rejections = List.of();
    private List<Run> runs = List.of();
    private int run;
    private long used;

    OpsReader(Limits limits) {
        this.limits = limits;
        this.nameCharsLeft = (long) NAMES_FRAMES_MAX * limits.frameBytesMax();
    }

    Message read(CborReader in, Level level, List<Run> ids) {
        long count = 0;
        for (Run some : ids) {
            count = Math.min(count + some.count(), CborReader.NATURAL_MAX);
        }
        if (count > limits.opsPerFrameMax()) {
            return new Message.Refused(ErrorCode.TOO_MANY, count + " operations", OptionalLong.empty());
        }
        ops = new ArrayList<>();
        rejections = new ArrayList<>();
        runs = ids;
        run = 0;
        BlockReader.read(in, limits, this);
        if (hasMore()) {
            throw ProtocolException.malformed("Fewer operations than ids");
        }
        return nameCharsLeft < 0
                ? new Message.Refused(
                        ErrorCode.TOO_MANY,
                        "Too many characters of field names, counted for each entry",
                        OptionalLong.empty())
                : new Message.Ops(level, ops, rejections);
    }

    @Override
    public boolean takesName(String name) {
        nameCharsLeft -= name.length();
        return nameCharsLeft >= 0;
    }

    @Override
    public boolean takes(String map) {
        return MapNames.isValid(map, limits);
    }

    @Override
    public void cell(String map, String key, Cell cell) {
        if (cell instanceof CounterCell counter && counter.folded().isPresent()) {
            // Only the frontier folds: one made up by a client would drop the shares of everyone.
            rejected(ErrorCode.INVALID_VALUE, "An operation with a folded part");
        } else {
            ops.add(new Op(nextId(), map, key, cell));
        }
    }

    @Override
    public void rejected(ErrorCode code, String text) {
        rejections.add(new Rejection(nextId(), code, text));
    }

    private boolean hasMore() {
        return run < runs.size();
    }

    private long nextId() {
        if (!hasMore()) {
            throw ProtocolException.malformed("More operations than ids");
        }
        long id = runs.get(run).first() + used++;
        if (used == runs.get(run).count()) {
            run++;
            used = 0;
        }
        return id;
    }
}
