package io.kvasir.routing.execute.page;

import io.grpc.Deadline;
import io.kvasir.proto.internal.v1.VectorSearch;
import io.kvasir.routing.execute.CommittedItems;
import io.kvasir.routing.execute.Execution;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The entry point for reading a page of a key range, in key order or in local index order.
public final class RangeReads {
    private final Execution execution;

    public RangeReads(Execution execution) {
        this.execution = execution;
    }

    /// Completes with a page or a `RequestFailedException`.
    public CompletableFuture<RangePage> read(RangeScan scan, Deadline deadline) {
        CommittedItems committed = execution.committed();
        if (committed.isEmpty() || Execution.isStrong(scan.options())) {
            return page(scan, deadline);
        }
        return committed
                .inPlace(List.of(scan.range()), deadline)
                .thenCompose(inPlace -> page(scan, deadline));
    }

    /// Searches all entries of a vector index in the scan's range.
    public CompletableFuture<SearchSlices> search(
            RangeScan scan, VectorSearch search, Deadline deadline) {
        return new SearchRun(execution, new SearchSlices(scan, search), scan.options(), deadline)
                .run();
    }

    private CompletableFuture<RangePage> page(RangeScan scan, Deadline deadline) {
        return scan.localIndex()
                .map(index -> new IndexRun(execution, scan, index, deadline).run())
                .orElseGet(() -> new RangeRun(execution, scan, deadline).run());
    }
}
