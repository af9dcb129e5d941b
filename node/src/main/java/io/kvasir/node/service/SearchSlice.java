package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.Projection;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.Nearest;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.Scorer;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.VectorEntry;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.PathSelection;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.VectorCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.VectorSearch;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One slice of a vector search: a bounded scan of index entries that keeps the best matches. An
/// entry's attributes are decoded only if its score would make it one of them.
final class SearchSlice {
    /// Together these keep a slice's turn at the disk queue about as long as a page's.
    private static final int ENTRIES_MAX = 8192;

    private static final int BYTES_MAX = 8 * 1024 * 1024;

    private final ReadResponse.Builder response = ReadResponse.newBuilder();
    private final VectorSearch search;
    private final DistanceFunction distance;
    private final Scorer scorer;
    private final Nearest<VectorEntry> nearest;
    private final Predicate<StoredItem> filter;
    private final @Nullable Projection projection;
    private final Reader.Hidden hidden;
    private final int limit;
    private OptionalDouble threshold;
    private int scanned;
    private long scannedBytes;
    private long matchBytes;

    SearchSlice(RangeRead read, ExpressionBinder expressions, Reader.Hidden hidden) {
        this.search = read.getSearch();
        PackedVector vector = new PackedVector(ItemCodec.fromWire(search.getVector()));
        if (vector.dimensions() < 1) {
            throw new InvalidArgumentException("the search has no vector");
        }
        this.distance = VectorCodec.fromWire(search.getDistance());
        this.scorer = new Scorer(distance, vector);
        this.nearest =
                new Nearest<>(distance, Math.clamp(search.getTopK(), 1, Limits.SEARCH_RESULTS_MAX));
        this.filter =
                read.hasFilter() ? Reader.matcher(expressions.filter(read.getFilter())) : _ -> true;
        this.projection =
                read.hasProjection() ? expressions.projection(read.getProjection()) : null;
        this.hidden = hidden;
        this.limit = read.getLimit() > 0 ? Math.min(read.getLimit(), ENTRIES_MAX) : ENTRIES_MAX;
        this.threshold =
                search.hasThreshold()
                        ? OptionalDouble.of(search.getThreshold())
                        : OptionalDouble.empty();
    }

    /// @param tier one that may use the disk
    ReadResponse.Builder read(StoreReader store, KeyRange range, StoreReader.Tier tier) {
        StoreReader.BorrowingVisitor take = this::take;
        var _ = store.scan(Space.ITEM.range(range), StoreReader.Direction.FORWARD, tier, take);
        for (Nearest.Match<VectorEntry> match : nearest.matches()) {
            response.addMatchesBuilder()
                    .setKey(ItemCodec.toWire(match.key()))
                    .setScore(match.score())
                    .setItem(shown(match.item()));
        }
        return response.setScannedCount(scanned).setScannedBytes(scannedBytes);
    }

    private boolean take(Bytes key, Bytes value) {
        double score = VectorEntry.score(Checksum.verified(key, value), scorer);
        scanned++;
        scannedBytes += StoredItem.sizeBytes(value);
        if (threshold.isEmpty() || distance.compare(score, threshold.getAsDouble()) <= 0) {
            StoredItem stored = StoredItem.decode(key, value);
            VectorEntry entry = new VectorEntry(stored.attributes());
            if (passes(key, stored.withAttributes(entry.attributes()))) {
                keep(new Nearest.Match<>(Space.inner(key), score, entry));
            }
        }
        if (scanned < limit && scannedBytes < BYTES_MAX && matchBytes < Limits.PAGE_BYTES_MAX) {
            return true;
        }
        response.setLastKey(ItemCodec.toWire(Space.inner(key)));
        return false;
    }

    private boolean passes(Bytes key, StoredItem item) {
        return !hidden.is(key, () -> item) && filter.test(item);
    }

    private void keep(Nearest.Match<VectorEntry> match) {
        matchBytes += match.item().stored().length();
        nearest.add(match).ifPresent(dropped -> matchBytes -= dropped.item().stored().length());
        if (nearest.threshold().isPresent()) {
            threshold = nearest.threshold();
        }
    }

    private ByteString shown(VectorEntry entry) {
        if (projection == null) {
            return Reader.bytes(entry.attributes());
        }
        Item item = PathSelection.of(projection.paths()).decode(entry.attributes());
        if (Path.heads(projection.paths()).contains(search.getAttribute())) {
            item =
                    item.with(
                            search.getAttribute(),
                            AttributeValue.ofVector(entry.vector().components()));
        }
        return StoredForm.of(projection.project(item));
    }
}
