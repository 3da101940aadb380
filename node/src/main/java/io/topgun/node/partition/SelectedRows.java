package io.topgun.node.partition;

import io.topgun.crdt.DigestTree;
import io.topgun.crdt.Murmur3;
import io.topgun.crdt.Partitions;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Selection;
import java.util.Set;

/** The entries of a map's share that are selected. */
final class SelectedRows implements Rows {
    private final Selection selection;
    private final Slice share;

    SelectedRows(Selection selection, Slice share) {
        this.selection = selection;
        this.share = share;
    }

    @Override
    public Slice.Walk changedBehind(long fromSeq) {
        return share.changedBehind(fromSeq, selection);
    }

    @Override
    public boolean mayHaveLost(long fromSeq) {
        return share.hasOthersBehind(fromSeq, selection);
    }

    @Override
    public long[] digests(int depth) {
        return DigestTree.of(0, this::hashes).digests(depth, this::hashes);
    }

    private void hashes(DigestTree.Sink sink) {
        for (Slice.Walk all = changedBehind(0); all.hasNext(); ) {
            long digest = share.digestOfNext(all);
            sink.accept(bucketBits(all.next()), digest);
        }
    }

    @Override
    public void inBuckets(Set<Integer> buckets, int depth, Slice.BucketVisitor visitor) {
        for (Slice.Walk all = changedBehind(0); all.hasNext(); ) {
            long digest = share.digestOfNext(all);
            Entry entry = all.next();
            int bucket = Partitions.bucket(bucketBits(entry), depth);
            if (buckets.contains(bucket)) {
                visitor.visit(bucket, entry, digest);
            }
        }
    }

    private static int bucketBits(Entry entry) {
        return Partitions.bucketBits(Murmur3.hash(entry.key()));
    }
}
