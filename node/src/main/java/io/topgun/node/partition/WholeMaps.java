package io.topgun.node.partition;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of a {@link Repair} that is about maps of which next to nothing is here: they are read together, as a new client reads them. With a
 * map for each user that is all of them, and a {@link MapRepair} would take a round trip and a sync for every entry or two.
 *
 * <p>What changes meanwhile moves to the end of the sibling's log, which may so never be reached. The reading stops behind the number at which
 * the digests were told, and leaves the maps that differ from these to be compared.
 */
final class WholeMaps implements Repair.Part {
    /** Each question names all of them. */
    static final int MAPS_MAX = 256;

    private final List<Roots.Root> told;
    private final long toldSeq;
    private Cursor from = Cursor.START;
    private boolean isReading = true;
    private boolean isWhole;

    /** The repair of maps whose digests the sibling has told behind the change with this number. */
    WholeMaps(List<Roots.Root> told, long toldSeq) {
        this.told = List.copyOf(told);
        this.toldSeq = toldSeq;
    }

    @Override
    public Optional<PartitionReplica.Command> question(long tag, Repair.Asker asker) {
        if (!isReading) {
            return Optional.empty();
        }
        Set<String> maps = told.stream().map(Roots.Root::map).collect(Collectors.toSet());
        return Optional.of(new PartitionReplica.Read(tag, maps, from, asker.bytesMax(), asker.replyTo()));
    }

    @Override
    public Repair.Changes on(ReadReply answer, PartitionState own) {
        if (!(answer instanceof ReadReply.Chunk chunk)) {
            isReading = false; // the cursor is not good any more
            return Repair.Changes.NONE;
        }
        from = chunk.next();
        isWhole = !chunk.more();
        isReading = chunk.more() && from.seq() <= toldSeq;
        return new Repair.Changes(0, List.of(), chunk.entries());
    }

    @Override
    public List<Roots.Root> rest(PartitionState own) {
        return isWhole
                ? List.of()
                : told.stream()
                        .filter(root ->
                                root.digest() != Roots.root(own, root.map()).digest())
                        .toList();
    }
}
