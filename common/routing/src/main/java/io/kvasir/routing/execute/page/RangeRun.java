package io.kvasir.routing.execute.page;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.routing.execute.Execution;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The read of one page in key order, partition by partition, up to the item limit, the size limit
/// or the end of the range. An unresponsive partition fails the whole page, because a partition
/// boundary gives no key from which the next page could resume.
final class RangeRun {
    private final Execution execution;
    private final RangeScan scan;
    private final Deadline deadline;
    private final PageBuilder page;
    private final CompletableFuture<RangePage> result = new CompletableFuture<>();

    /// The unread part of the range; null if none is left.
    private @Nullable KeyRange rest;

    RangeRun(Execution execution, RangeScan scan, Deadline deadline) {
        this.execution = execution;
        this.scan = scan;
        this.deadline = deadline;
        this.page = new PageBuilder(scan);
        this.rest = scan.range();
    }

    /// @return completes with a page or a `RequestFailedException`
    CompletableFuture<RangePage> run() {
        step();
        return result;
    }

    private void step() {
        KeyRange range = rest;
        if (range == null) {
            result.complete(page.end(Optional.empty()));
            return;
        }
        var unused =
                new PartRead(
                                execution,
                                scan.options(),
                                range,
                                scan.backward(),
                                part -> scan.read(part, page.limitLeft(), page.bytesLeft()),
                                deadline)
                        .run(!range.equals(scan.range()))
                        .thenAccept(this::onResponse)
                        .exceptionally(failure -> {
                            result.completeExceptionally(execution.failure(failure));
                            return null;
                        });
    }

    private void onResponse(PartRead.Response response) {
        page.take(response.partition(), response.reply());
        @Nullable Bytes lastKey =
                response.reply().getLastKey().isEmpty()
                        ? null
                        : ItemCodec.fromWire(response.reply().getLastKey());
        rest = scan.rest(response.part(), lastKey);
        if (page.isFull() && lastKey != null) {
            result.complete(page.end(Optional.of(lastKey)));
        } else if (page.isFull()) {
            throw new IllegalStateException(
                    "a full page of " + response.partition().id() + " names no last key");
        } else {
            step();
        }
    }
}
