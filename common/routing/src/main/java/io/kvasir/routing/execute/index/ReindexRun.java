package io.kvasir.routing.execute.index;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReindexRequest;
import io.kvasir.proto.internal.v1.ReindexResponse;
import io.kvasir.proto.internal.v1.ReindexedItem;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyedRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.retry.RetryRules;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A run that has a table's partitions send some items to a global index again. Its requests are
/// safe to repeat.
public final class ReindexRun extends KeyedRun<ReindexRun.Repair, ReindexResponse> {
    /// @param entry the global key of an index entry of the item; empty if none is named
    record Repair(Bytes key, Bytes entry) implements KeyedRun.Pending {
        @Override
        public long wireBytes() {
            return (long) key.length() + entry.length();
        }
    }

    private final Execution execution;
    private final Table table;
    private final Index index;
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    private ReindexRun(Execution execution, Table table, Index index, Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.table = table;
        this.index = index;
    }

    /// @param keys each with an item's key attributes, and optionally those of an index entry of it
    ///   that may be obsolete
    /// @return fails as soon as one partition does; others may have logged their part
    public static CompletableFuture<Void> run(
            Execution execution, Table table, Index index, List<Item> keys, Deadline deadline) {
        ReindexRun run = new ReindexRun(execution, table, index, deadline);
        run.start(keys.stream().map(run::repair).toList());
        return run.result;
    }

    private Repair repair(Item attributes) {
        Bytes key = ItemKeys.ofItem(table, attributes);
        return new Repair(key, IndexKeys.entry(index, attributes::get, key).orElse(Bytes.EMPTY));
    }

    @Override
    protected CompletableFuture<Attempt<ReindexResponse>> attempt(
            Partition partition, List<Repair> repairs, Deadline deadline, int failures) {
        ReindexRequest.Builder request =
                ReindexRequest.newBuilder()
                        .setPartition(execution.calls().ref(partition))
                        .setKeyspace(table.keyspace().value())
                        .setIndex(index.keyspace().value());
        for (Repair repair : repairs) {
            request.addItems(
                    ReindexedItem.newBuilder()
                            .setKey(ItemCodec.toWire(repair.key))
                            .setEntry(ItemCodec.toWire(repair.entry)));
        }
        return execution
                .calls()
                .bulk(
                        partition,
                        StorageGrpc.getReindexMethod(),
                        request.build(),
                        true,
                        ReindexResponse::getError,
                        AttemptTimeouts.of(execution.timeouts().range(), failures, deadline),
                        failures);
    }

    @Override
    protected Optional<Retry<Repair>> settle(
            Partition partition, ReindexResponse reply, List<Repair> repairs) {
        repairs.forEach(repair -> ended());
        return Optional.empty();
    }

    @Override
    protected boolean mayRetry(Repair repair, RequestFailure failure) {
        return !result.isDone() && RetryRules.mayRetry(failure, RetryRules.Idempotency.SAFE);
    }

    @Override
    protected void fail(Repair repair, RequestFailure failure) {
        result.completeExceptionally(failure.toException());
    }

    @Override
    protected void finish() {
        result.complete(null);
    }
}
