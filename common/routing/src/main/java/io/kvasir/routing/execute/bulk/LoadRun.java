package io.kvasir.routing.execute.bulk;

import com.google.common.primitives.Longs;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.LoadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyedRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.retry.RetryRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// A run of restored, imported, rewound or replicated writes. All are safe to resend, also when
/// throttled.
public final class LoadRun extends KeyedRun<LoadRun.Load, LoadResponse> {
    private static final long GROUP_BYTES_MAX = 512 << 10;
    private static final int GROUP_RECORDS_MAX = 512;

    /// @param outcomes one for each record
    /// @param versions one for each record; see `LoadResponse`
    /// @param stepScale the lowest of the nodes that reported clients; 0 if none did
    public record Result(List<LoadOutcome> outcomes, List<Long> versions, int stepScale) {}

    record Load(int index, Bytes key, ItemRecord record) implements KeyedRun.Pending {
        @Override
        public long wireBytes() {
            return weight(record);
        }
    }

    private final Execution execution;
    private final LoadRequest kind;
    private final LoadOutcome[] outcomes;
    private final long[] versions;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final AtomicInteger stepScale = new AtomicInteger();

    private LoadRun(Execution execution, LoadRequest kind, int records, Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.kind = kind;
        this.versions = new long[records];
        this.outcomes = new LoadOutcome[records];
    }

    /// @param kind a request with only the fields that say what kind of writes these are
    /// @return fails as soon as one record does; others may have been written
    public static CompletableFuture<Result> run(
            Execution execution, LoadRequest kind, List<ItemRecord> records, Deadline deadline) {
        List<Load> loads = new ArrayList<>(records.size());
        records.forEach(record ->
                loads.add(new Load(loads.size(), ItemCodec.fromWire(record.getKey()), record)));
        LoadRun run = new LoadRun(execution, kind, loads.size(), deadline);
        run.start(loads);
        return run.result;
    }

    /// Returns the leading records that fit one request, and at least one.
    public static List<ItemRecord> firstGroup(List<ItemRecord> records) {
        long bytes = 0;
        for (int i = 0; i < records.size(); i++) {
            bytes += weight(records.get(i));
            if (i > 0 && bytes > GROUP_BYTES_MAX) {
                return records.subList(0, i);
            }
        }
        return records;
    }

    private static long weight(ItemRecord record) {
        return Math.max(record.getSerializedSize(), GROUP_BYTES_MAX / GROUP_RECORDS_MAX);
    }

    @Override
    protected long groupBytesMax() {
        return GROUP_BYTES_MAX;
    }

    @Override
    protected CompletableFuture<Attempt<LoadResponse>> attempt(
            Partition partition, List<Load> loads, Deadline deadline, int failures) {
        LoadRequest.Builder request =
                kind.toBuilder().setPartition(execution.calls().ref(partition));
        loads.forEach(load -> request.addRecords(load.record));
        return execution
                .calls()
                .bulk(
                        partition,
                        StorageGrpc.getLoadMethod(),
                        request.build(),
                        true,
                        reply ->
                                reply.getOutcomesCount() == 0
                                        ? reply.getError()
                                        : StorageError.getDefaultInstance(),
                        AttemptTimeouts.of(execution.timeouts().range(), failures, deadline),
                        failures);
    }

    @Override
    protected Optional<Retry<Load>> settle(
            Partition partition, LoadResponse reply, List<Load> loads) {
        if (reply.getHasClients()) {
            int scale = Math.max(1, reply.getStepScale());
            stepScale.updateAndGet(lowest -> lowest == 0 ? scale : Math.min(lowest, scale));
        }
        List<Load> again = new ArrayList<>();
        for (int i = 0; i < loads.size(); i++) {
            if (reply.getOutcomes(i) == LoadOutcome.LOAD_OUTCOME_UNSPECIFIED) {
                again.add(loads.get(i));
            } else {
                outcomes[loads.get(i).index] = reply.getOutcomes(i);
                versions[loads.get(i).index] = kind.hasRewind() ? reply.getVersions(i) : 0;
                ended();
            }
        }
        return again.isEmpty()
                ? Optional.empty()
                : Optional.of(new Retry<>(again, execution.calls().failure(reply.getError())));
    }

    @Override
    protected boolean mayRetry(Load load, RequestFailure failure) {
        return !result.isDone() && RetryRules.mayRetry(failure, RetryRules.Idempotency.SAFE);
    }

    @Override
    protected void fail(Load load, RequestFailure failure) {
        result.completeExceptionally(failure.toException());
    }

    @Override
    protected void finish() {
        result.complete(new Result(List.of(outcomes), Longs.asList(versions), stepScale.get()));
    }
}
