package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.index.FeedRound;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The index updates that one turn of a feed has read from the store, and the progress that their
/// delivery makes. Reading blocks on disk I/O.
final class FeedBatch {
    static final int RECORDS_MAX = 4000;

    private final FedIndex fed;
    private final int recordsMax;
    private final FeedRound round;
    private FeedProgress progress;
    private int records;
    private long coveredVersion;
    private long behindSinceMs;

    /// The store key of the last record or item that was read.
    private @Nullable Bytes last;

    /// Whether the batch filled up before the end of the change log.
    private boolean isCutShort;

    private FeedBatch(FedIndex fed, FeedProgress from, int recordsMax) {
        this.recordsMax = recordsMax;
        this.fed = fed;
        this.round = fed.newRound();
        this.progress = from;
    }

    /// Reads the next change records, and the current state of their items.
    static FeedBatch ofChanges(FedIndex fed, FeedProgress from, int recordsMax) {
        FeedBatch batch = new FeedBatch(fed, from, recordsMax);
        fed.changeLog().scan(from.changes(), Tier.DISK, batch::addChange);
        batch.progress = from.withChanges(batch.nextPosition());
        batch.coveredVersion =
                batch.isCutShort ? batch.newestVersion() - 1 : fed.state().hybridTime();
        return batch;
    }

    private boolean addChange(Bytes key, Bytes value) {
        if (isFull()) {
            isCutShort = true;
            return false;
        }
        last = key;
        records++;
        // Other records belong to partitions split from this one, or to be merged into it.
        if (ChangeRecord.isOf(fed.state().range(), key)) {
            ChangeRecord record = ChangeRecord.decode(key, value);
            if (behindSinceMs == 0 && !record.indexChanges().isEmpty()) {
                behindSinceMs = HybridTime.millis(record.version());
            }
            round.add(record);
        }
        return true;
    }

    /// The position after this batch. At the end of the log, that is the partition's version and
    /// not just the last record read. Other replicas may still have later records that were
    /// delivered and deleted here, and can delete them only once the position has passed them.
    private Bytes nextPosition() {
        Bytes read = last == null ? progress.changes() : ChangeRecord.position(last).successor();
        Bytes present = ChangeRecord.position(fed.state().hybridTime());
        return isCutShort || read.compareTo(present) > 0 ? read : present;
    }

    /// Reads the next items of a backfill that is in progress.
    ///
    /// @param stepScale see [FeedRound#isFullForBackfill]
    static FeedBatch ofBackfill(FedIndex fed, FeedProgress from, int stepScale) {
        FeedBatch batch = new FeedBatch(fed, from, RECORDS_MAX);
        KeyRange owned = fed.state().range().intersection(GlobalKey.keyspaceRange(fed.table()));
        KeyRange unread = new KeyRange(from.backfillFrom().orElseThrow(), null);
        KeyRange rest = owned == null ? null : owned.intersection(unread);
        if (rest != null) {
            fed.replica()
                    .store()
                    .scan(
                            Space.ITEM.range(rest),
                            Direction.FORWARD,
                            Tier.ONCE,
                            (key, value) -> batch.addItem(key, value, stepScale));
        }
        Optional<Bytes> next =
                batch.round.isFullForBackfill(stepScale)
                        ? Optional.of(Space.inner(Objects.requireNonNull(batch.last)).successor())
                        : Optional.empty();
        batch.progress = from.withBackfill(next);
        return batch;
    }

    private boolean addItem(Bytes key, Bytes value, int stepScale) {
        round.add(key, value);
        last = key;
        return !round.isFullForBackfill(stepScale);
    }

    FeedRound round() {
        return round;
    }

    /// The feed's progress once the batch is delivered.
    FeedProgress progress() {
        return progress;
    }

    /// The number of change records that were read.
    int records() {
        return records;
    }

    boolean isFull() {
        return records >= recordsMax || round.isFull();
    }

    /// All changes up to this version are in this batch or an earlier one; 0 for a backfill.
    long coveredVersion() {
        return coveredVersion;
    }

    /// The time of the first change that concerns an index, in milliseconds; 0 if there is none.
    long behindSinceMs() {
        return behindSinceMs;
    }

    /// The version of the last change record. The batch must have one.
    long newestVersion() {
        return ChangeRecord.version(Objects.requireNonNull(last));
    }
}
