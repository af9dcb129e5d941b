package io.kvasir.routing.execute.page;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.LocalIndexRead;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.page.IndexParts.Found;
import io.kvasir.routing.execute.page.IndexParts.Part;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The read of one page in local index order. If an item collection spans partitions, each holds
/// the pointers of its own items, so all are read and their results merged.
final class IndexRun {
    private final Execution execution;
    private final RangeScan scan;
    private final LocalIndexRange index;
    private final Deadline deadline;
    private final PageBuilder page;
    private final IndexParts parts;
    private final CompletableFuture<RangePage> result = new CompletableFuture<>();
    private int partsRequested;

    IndexRun(Execution execution, RangeScan scan, LocalIndexRange index, Deadline deadline) {
        this.execution = execution;
        this.scan = scan;
        this.index = index;
        this.deadline = deadline;
        this.page = new PageBuilder(scan);
        this.parts =
                new IndexParts(
                        scan.range(),
                        index.pointers(),
                        scan.backward(),
                        range -> PartRead.first(execution.cache().map(), range, scan.backward()));
    }

    /// @return completes with a page or a `RequestFailedException`
    CompletableFuture<RangePage> run() {
        step();
        return result;
    }

    private void step() {
        while (true) {
            List<Part> due = parts.due();
            if (!due.isEmpty()) {
                request(due);
                return;
            }
            Found found = parts.next();
            if (found == null) {
                result.complete(page.end(Optional.empty()));
                return;
            }
            page.take(found);
            if (page.isFull()) {
                result.complete(page.end(Optional.of(found.pointer())));
                return;
            }
        }
    }

    private void request(List<Part> due) {
        List<CompletableFuture<PartRead.Response>> requested =
                due.stream().map(part -> request(part, due.size())).toList();
        var unused =
                CompletableFuture.allOf(requested.toArray(CompletableFuture[]::new))
                        .thenRun(() -> {
                            for (int i = 0; i < due.size(); i++) {
                                onResponse(due.get(i), requested.get(i).join());
                            }
                            if (!result.isDone()) {
                                step();
                            }
                        })
                        .exceptionally(failure -> {
                            result.completeExceptionally(execution.failure(failure));
                            return null;
                        });
    }

    /// @param shares the number of parts that share what is left of the page
    private CompletableFuture<PartRead.Response> request(Part part, int shares) {
        return new PartRead(
                        execution,
                        scan.options(),
                        part.keys(),
                        scan.backward(),
                        keys -> read(part, keys, shares),
                        deadline)
                .run(partsRequested++ > 0);
    }

    private RangeRead.Builder read(Part part, KeyRange keys, int shares) {
        KeyRange pointers = part.pointers();
        LocalIndexRead.Builder by =
                LocalIndexRead.newBuilder()
                        .setNumber(index.number())
                        .setStart(ItemCodec.toWire(pointers.start()))
                        .addAllEntryAttributes(index.entryAttributes())
                        .setFetchesItems(index.fetchesItems())
                        .setItemBytesMax((int) Math.ceilDiv(page.itemBytesLeft(), shares))
                        .setWithPointers(!parts.isAll(part, keys));
        if (pointers.end() != null) {
            by.setEnd(ItemCodec.toWire(pointers.end()));
        }
        long bytesMax = Math.ceilDiv(page.bytesLeft(), shares);
        return scan.read(keys, page.limitLeft(), bytesMax).setLocalIndex(by);
    }

    private void onResponse(Part part, PartRead.Response response) {
        ReadResponse reply = response.reply();
        @Nullable Bytes last =
                reply.getLastKey().isEmpty() ? null : ItemCodec.fromWire(reply.getLastKey());
        if (reply.getPointedCount() > 0) {
            page.recordFreshness(response.partition(), reply);
        } else {
            // Either all remaining keys are in this partition, or it found nothing.
            page.take(response.partition(), reply);
            if (page.isFull()) {
                result.complete(page.end(Optional.of(Objects.requireNonNull(last))));
                return;
            }
        }
        parts.onResponse(part, response.part(), reply, last);
    }
}
