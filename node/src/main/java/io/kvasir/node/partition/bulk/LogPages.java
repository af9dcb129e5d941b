package io.kvasir.node.partition.bulk;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.LoggedChange;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.internal.v1.ReadLogResponse;

/// The reader of change log pages. A page never ends among the changes of one version, so a version
/// is enough to say where the next page begins.
public final class LogPages {
    private static final int BYTES_MAX = 1 << 20;

    /// The limit of bytes examined, which include the records of other keys and regions.
    private static final int PASSED_BYTES_MAX = 4 << 20;

    private final KeyRange range;
    private final boolean localOnly;
    private final ReadLogResponse.Builder page = ReadLogResponse.newBuilder();
    private long bytes;
    private long passedBytes;

    private LogPages(KeyRange range, boolean localOnly) {
        this.range = range;
        this.localOnly = localOnly;
    }

    /// Whether the log has every change after a position. Check it before and after a read.
    public static boolean covers(PartitionState state, KeyspaceId table, long after) {
        return state.tables().bulk(table).log().filter(log -> log.getSince() <= after).isPresent();
    }

    /// Reads the changes with positions above `after` and up to `until`.
    ///
    /// @param state a state that the store has reached
    /// @param range keys of one table, within the partition
    /// @param localOnly whether to skip replicated writes, except TTL deletions
    public static ReadLogResponse read(
            PartitionState state,
            StoreReader store,
            KeyRange range,
            long after,
            long until,
            boolean localOnly) {
        LogPages reader = new LogPages(range, localOnly);
        ChangeLogReader log =
                new ChangeLogReader(store, GlobalKey.keyspaceOf(range.start()), state.hybridTime())
                        .upTo(until);
        if (after < log.version()) {
            log.scan(ChangeRecord.position(after + 1), Tier.ONCE, reader::visit);
        }
        if (!reader.page.getMore()) {
            reader.page.setPosition(Math.max(after, log.version()));
        }
        return reader.page.build();
    }

    private boolean visit(Bytes key, Bytes value) {
        long version = ChangeRecord.version(key);
        if (version != page.getPosition()
                && (bytes >= BYTES_MAX || passedBytes >= PASSED_BYTES_MAX)) {
            page.setMore(true);
            return false;
        }
        page.setPosition(version);
        int size = key.length() + value.length();
        passedBytes += size;
        Bytes globalKey = ChangeRecord.globalKey(key);
        if (range.contains(globalKey)) {
            ChangeRecord.decode(key, value)
                    .logged()
                    .filter(this::isWanted)
                    .ifPresent(change -> {
                        page.addRecords(change.toWire(globalKey));
                        bytes += size;
                    });
        }
        return true;
    }

    private boolean isWanted(LoggedChange change) {
        Stamp stamp = change.state().stamp();
        return !localOnly || stamp.origin() == Stamp.LOCAL || stamp.expired();
    }
}
