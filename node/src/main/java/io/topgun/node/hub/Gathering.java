package io.topgun.node.hub;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Changes that wait to be told together: to each subscriber in one frame, in which those of a partition keep their order. */
final class Gathering {
    private static final int BYTES_MAX = 32 << 10;

    private final List<SharedDelta> deltas = new ArrayList<>();
    /** Which of them have cells of each map. */
    private Map<String, BitSet> ofMap = new HashMap<>();
    /** Which of them are for everybody. */
    private final BitSet frontiers = new BitSet();

    private int bytes;

    boolean isEmpty() {
        return deltas.isEmpty();
    }

    /** Whether enough waits that it should not wait for more. */
    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    void add(SharedDelta delta) {
        Set<String> maps = delta.change().maps();
        frontiers.set(deltas.size(), maps.isEmpty());
        for (String map : maps) {
            ofMap.computeIfAbsent(map, none -> new BitSet()).set(deltas.size());
        }
        deltas.add(delta);
        bytes += delta.message().length;
    }

    /** Tells what waited; returns whom. */
    List<Interests.Audience> tell(Interests interests) {
        List<Interests.Audience> audiences = interests.audiences(ofMap.keySet(), !frontiers.isEmpty());
        for (Interests.Audience audience : audiences) {
            SharedFrame frame = frameFor(audience);
            audience.subscribers().forEach(one -> one.onChanges(frame));
        }
        deltas.clear();
        ofMap = new HashMap<>();
        frontiers.clear();
        bytes = 0;
        return audiences;
    }

    private SharedFrame frameFor(Interests.Audience audience) {
        BitSet wanted = (BitSet) frontiers.clone();
        audience.maps().forEach(map -> wanted.or(Objects.requireNonNull(ofMap.get(map))));
        List<SharedDelta> some = new ArrayList<>(wanted.cardinality());
        for (int i = wanted.nextSetBit(0); i >= 0; i = wanted.nextSetBit(i + 1)) {
            some.add(deltas.get(i));
        }
        return new SharedFrame(some, audience.maps(), audience.subscribers().size());
    }
}
