package io.topgun.persistence.rocksdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.RocksDBException;
import org.rocksdb.WalProcessingOption;
import org.rocksdb.WriteBatch;

/**
 * Notes which sequence numbers the write-ahead logs have, in place of their replay. RocksDB goes on over a gap between its tables and a
 * log, or between two logs, and its latest number is then the same as without one.
 */
final class LogScan extends AbstractWalFilter {
    /** Numbers without a gap, both ends included. */
    private record Run(long first, long last) {}

    private final List<Run> runs = new ArrayList<>();

    /** How far the logs go on without a gap from the latest number that the tables have. */
    long reach(long inTables) {
        long reach = inTables;
        for (Run run : runs) if (run.first() <= reach + 1) reach = Math.max(reach, run.last());
        return reach;
    }

    @Override
    public LogRecordFoundResult logRecordFound(long logNumber, String file, WriteBatch batch, WriteBatch changed) {
        try {
            // A batch begins with it; Java's API has no method for that.
            long first =
                    ByteBuffer.wrap(batch.data()).order(ByteOrder.LITTLE_ENDIAN).getLong();
            boolean goesOn = !runs.isEmpty() && runs.getLast().last() + 1 == first;
            runs.add(new Run(goesOn ? runs.removeLast().first() : first, first + batch.count() - 1));
            return new LogRecordFoundResult(WalProcessingOption.IGNORE_CURRENT_RECORD, false);
        } catch (RocksDBException e) {
            return new LogRecordFoundResult(WalProcessingOption.CORRUPTED_RECORD, false);
        }
    }

    @Override
    public void columnFamilyLogNumberMap(Map<Integer, Long> logNumbers, Map<String, Integer> families) {}

    @Override
    public String name() {
        return "LogScan";
    }
}
