package io.kvasir.node.scrub;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.StoreScrub;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ScrubRecord;
import io.kvasir.proto.internal.v1.ScrubReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One replica's reading of a slice. It verifies all records, but hashes only the [RangeData] of
/// the partition's range, because others rightly differ (decision 49). Builds must hash alike, so a
/// change needs a cluster level.
final class Slice {
    private final ScrubRecord record;
    private final List<KeyRange> compared;
    private final HashStream64 hash = Hashing.xxh3_64().hashStream();
    private long bytes;
    private @Nullable Bytes next;

    Slice(ScrubRecord record, KeyRange range) {
        this.record = record;
        this.compared = RangeData.places(range);
    }

    /// Blocks on disk I/O.
    ///
    /// @throws io.kvasir.node.store.CorruptionException if a record or a file is corrupt
    ScrubReport read(StoreScrub store, BackgroundPacer.Task task) {
        Bytes from = ItemCodec.fromWire(record.getFrom());
        store.scan(from, (key, value) -> add(key, Checksum.verified(key, value)) && task.pause());
        store.verifyFiles(new KeyRange(from, next), task::pause);
        Bytes end = next == null ? Bytes.EMPTY : next;
        return ScrubReport.newBuilder()
                .setState(task.pause() ? ScrubReport.State.INTACT : ScrubReport.State.SKIPPED)
                .setDigest(hash.putByteArray(end.array()).getAsLong())
                .setNext(ItemCodec.toWire(end))
                .build();
    }

    private boolean add(Bytes key, Bytes value) {
        if (compared.stream().anyMatch(place -> place.contains(key))) {
            if (bytes >= record.getBytes()) {
                next = key;
                return false;
            }
            hash.putByteArray(key.array()).putByteArray(value.array());
            bytes += key.length() + value.length();
        }
        return true;
    }
}
