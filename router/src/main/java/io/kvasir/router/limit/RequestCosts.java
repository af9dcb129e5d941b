package io.kvasir.router.limit;

import io.kvasir.model.Limits;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.runtime.limit.MemoryLimit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An estimator of a request's cost in bytes: those of the items that it carries, or else those
/// that similar requests have lately read or rewritten. Thread-safe.
final class RequestCosts {
    /// Clients choose the shapes, so all are forgotten above this count.
    private static final int SHAPES_MAX = 4096;

    /// The weight of one response in the averages.
    private static final double WEIGHT = 1.0 / 8;

    /// With a smaller share of large responses, a shape counts as small, so that its small requests
    /// do not wait behind its large ones. This does not apply to scans.
    private static final double LARGE_SHARE_MIN = 0.85;

    /// Averages below this size are not stored, so that small requests never write to the shared
    /// map.
    private static final int BYTES_MIN = 4096;

    private final Map<Shape, Average> averages = new ConcurrentHashMap<>();

    private record Average(double bytes, double largeShare) {
        static final Average NONE = new Average(0, 0);

        Average with(long next) {
            return new Average(
                    bytes + WEIGHT * (next - bytes),
                    largeShare + WEIGHT * ((MemoryLimit.isLarge(next) ? 1 : 0) - largeShare));
        }
    }

    /// A class of requests that probably cost about the same.
    ///
    /// @param items the page limit or the number of keys, rounded down to a power of two
    record Shape(TableName table, Class<?> type, Optional<ByIndex> index, int items) {
        static Shape of(TableName table, DataRequest<?> request) {
            Optional<ByIndex> index =
                    switch (request) {
                        case Query query -> query.index();
                        case Scan scan -> scan.index();
                        default -> Optional.empty();
                    };
            int items =
                    switch (request) {
                        case Query query -> query.page().limit();
                        case Scan scan -> scan.page().limit();
                        case BatchGet batch -> batch.keyCount();
                        case TransactGet transaction -> transaction.items().size();
                        case TransactWrite transaction -> transaction.actions().size();
                        default -> 1;
                    };
            return new Shape(table, request.getClass(), index, Integer.highestOneBit(items));
        }
    }

    long estimate(Shape shape, DataRequest<?> request) {
        return switch (request) {
            case PutItem put -> bytes(put.item());
            case BatchWrite batch -> carriedBytes(batch);
            default -> {
                Average average = average(shape);
                yield request instanceof Scan || average.largeShare >= LARGE_SHARE_MIN
                        ? (long) average.bytes
                        : 0;
            }
        };
    }

    /// Whether each response must be recorded. For other shapes, a sample shows when they grow.
    boolean isWatched(Shape shape) {
        return shape.type == Scan.class || average(shape).bytes > 0;
    }

    /// Learns from a response, and returns the request's actual cost.
    long record(Shape shape, long estimate, @Nullable Object reply) {
        if (shape.type == PutItem.class || shape.type == BatchWrite.class) {
            return estimate;
        }
        long bytes = processedBytes(reply);
        if (average(shape).bytes > 0 || MemoryLimit.isLarge(bytes)) {
            if (averages.size() > SHAPES_MAX) {
                averages.clear();
            }
            averages.compute(
                    shape,
                    (_, old) -> {
                        Average next = (old == null ? Average.NONE : old).with(bytes);
                        return next.bytes < BYTES_MIN ? null : next;
                    });
        }
        return bytes;
    }

    private Average average(Shape shape) {
        return averages.isEmpty() ? Average.NONE : averages.getOrDefault(shape, Average.NONE);
    }

    private static long carriedBytes(BatchWrite batch) {
        long bytes = 0;
        for (BatchWrite.Entry entry : batch.entries()) {
            bytes += entry.write() instanceof BatchWrite.Write.Put put ? bytes(put.item()) : 0;
        }
        return bytes;
    }

    private static long bytes(BatchGetReply batch) {
        long bytes = 0;
        for (BatchGetReply.ItemsOfTable table : batch.tables()) {
            for (EncodedItem item : table.items()) {
                bytes += bytes(item);
            }
        }
        return bytes;
    }

    private static long processedBytes(@Nullable Object reply) {
        return switch (reply) {
            case GetReply get ->
                    Math.max(get.item().map(RequestCosts::bytes).orElse(0L), readBytes(get.info()));
            case WriteReply write -> (long) (write.units().table() * Limits.WRITE_UNIT_BYTES);
            case Page page -> page.scannedBytes();
            case SearchReply search -> search.scannedBytes();
            case BatchGetReply batch -> bytes(batch);
            case TransactGetReply read ->
                    read.items().stream().mapToLong(TransactGetReply.Found::sizeBytes).sum();
            case TransactionOutcome.Committed committed ->
                    committed.actions().stream()
                            .mapToLong(each -> Math.max(each.oldSizeBytes(), each.newSizeBytes()))
                            .sum();
            case null, default -> 0;
        };
    }

    /// A lower bound on the size of an item before its projection.
    private static long readBytes(ReplyInfo info) {
        return (long) (Math.max(0, info.capacityUnits() - 1) * Limits.READ_UNIT_BYTES);
    }

    private static long bytes(EncodedItem item) {
        return item.bytes().size();
    }
}
