package io.kvasir.routing.execute.page;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.vector.Nearest;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.VectorCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.VectorMatch;
import io.kvasir.proto.internal.v1.VectorSearch;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.session.SessionToken;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The state of a vector search: the key ranges that are left, and the best matches so far. Ranges
/// never overlap and each slice reports where it ended, so every entry is scored once, however the
/// partitions split and merge. Not thread-safe.
public final class SearchSlices {
    private final RangeScan scan;
    private final VectorSearch search;
    private final Nearest<EncodedItem> nearest;
    private final Deque<KeyRange> unread = new ArrayDeque<>();
    private ReplyInfo info = ReplyInfo.NONE;
    private long scannedCount;
    private long scannedBytes;

    /// @param scan the keys, filter and projection; its limit applies to each slice
    public SearchSlices(RangeScan scan, VectorSearch search) {
        this.scan = scan;
        this.search = search;
        this.nearest = new Nearest<>(VectorCodec.fromWire(search.getDistance()), search.getTopK());
        unread.add(scan.range());
    }

    public boolean hasNext() {
        return !unread.isEmpty();
    }

    /// Removes a range to read. Its keys beyond the first partition stay, to be read in parallel.
    ///
    /// @param partitions finds the partition that holds a key
    public KeyRange next(Function<Bytes, Optional<Partition>> partitions) {
        KeyRange range = unread.remove();
        @Nullable Bytes end =
                partitions
                        .apply(range.start())
                        .map(partition -> partition.range().end())
                        .orElse(null);
        if (end == null || !range.contains(end)) {
            return range;
        }
        unread.add(new KeyRange(end, range.end()));
        return new KeyRange(range.start(), end);
    }

    /// Builds the request for the part of a range that one partition holds.
    public RangeRead.Builder request(KeyRange part) {
        VectorSearch.Builder slice = search.toBuilder();
        nearest.threshold().ifPresent(slice::setThreshold);
        return scan.read(part, scan.limit(), 0).setSearch(slice);
    }

    /// Adds a slice's matches, and queues the rest of its range.
    ///
    /// @param range a result of `next`
    /// @param part the first part of it, for which the slice was requested
    public void take(KeyRange range, KeyRange part, ReadResponse slice) {
        for (VectorMatch match : slice.getMatchesList()) {
            // A copy, so that a kept match does not retain its whole response.
            EncodedItem item =
                    EncodedItem.of(ByteString.copyFrom(match.getItem().asReadOnlyByteBuffer()));
            nearest.add(
                    new Nearest.Match<>(
                            ItemCodec.fromWire(match.getKey()), match.getScore(), item));
        }
        scannedCount += slice.getScannedCount();
        scannedBytes += slice.getScannedBytes();
        @Nullable Bytes resume =
                slice.getLastKey().isEmpty()
                        ? part.end()
                        : ItemCodec.fromWire(slice.getLastKey()).successor();
        if (resume != null && range.contains(resume)) {
            unread.addFirst(new KeyRange(resume, range.end()));
        }
    }

    void recordFreshness(Partition partition, ReadResponse slice) {
        info =
                info.and(
                        new ReplyInfo(
                                SessionToken.of(
                                        partition.id(), partition.epoch(), slice.getAppliedIndex()),
                                slice.getStalenessMs(),
                                0));
    }

    /// @param charged the consistency by which capacity units are counted
    /// @throws InvalidArgumentException if the matches exceed the size limit of a result
    public SearchReply reply(ReadMode charged) {
        List<Nearest.Match<EncodedItem>> matches = nearest.matches();
        long bytes =
                matches.stream()
                        .mapToLong(match -> StoredForm.plainBytes(match.item().bytes()))
                        .sum();
        if (bytes > Limits.SEARCH_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the search results have %d bytes; the limit is %d. Request fewer items or attributes"
                            .formatted(bytes, Limits.SEARCH_BYTES_MAX));
        }
        return new SearchReply(
                matches,
                scannedCount,
                scannedBytes,
                new ReplyInfo(
                        info.session(),
                        info.stalenessMillis(),
                        CapacityUnits.ofPage(scannedBytes, charged)));
    }
}
