package io.kvasir.routing;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.internal.v1.BulkScanRequest;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.CutRequest;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.bulk.LeadingPartRun;
import io.kvasir.routing.execute.bulk.LeadingPartRun.Call;
import io.kvasir.routing.execute.bulk.LeadingPartRun.Part;
import io.kvasir.routing.execute.bulk.LoadRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.PartitionCalls;
import io.kvasir.routing.execute.call.RetrySchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The `BulkStorage` that calls the partitions' leaders.
final class RoutedBulkStorage implements BulkStorage {
    private final Execution execution;

    RoutedBulkStorage(Execution execution) {
        this.execution = execution;
    }

    @Override
    public List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
        var call =
                new Call<>(
                        StorageGrpc.getCutMethod(),
                        part ->
                                CutRequest.newBuilder()
                                        .setRange(part)
                                        .setVersionMin(closedMin)
                                        .setRulesVersionMin(rulesVersionMin)
                                        .build(),
                        CutResponse::getError,
                        Duration.ZERO);
        List<Cut> cuts = new ArrayList<>();
        for (Cut first : cutOnce(call, range, deadline)) {
            // Earlier locks are released by their coordinators, or else by transaction recovery.
            RetrySchedule retries = execution.newRetrySchedule();
            List<Cut> latest = List.of(first);
            while (latest.stream().anyMatch(cut -> cut.closed() < first.present())) {
                awaitLocks(retries, deadline);
                latest = cutOnce(call, first.range(), deadline);
            }
            cuts.addAll(latest);
        }
        return cuts;
    }

    private List<Cut> cutOnce(
            Call<CutRequest, CutResponse> call, KeyRange range, Deadline deadline) {
        List<Cut> cuts = new ArrayList<>();
        for (Optional<KeyRange> rest = Optional.of(range); rest.isPresent(); ) {
            Part<CutResponse> part = send(call, rest.get(), deadline);
            cuts.add(Cut.fromWire(part.range(), part.response()));
            rest = from(part.range().end(), range);
        }
        return cuts;
    }

    private void awaitLocks(RetrySchedule retries, Deadline deadline) {
        Attempt.Failed<?> locked = PartitionCalls.unresolvedLock();
        long pause = retries.next(locked, deadline);
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        if (pause == RetrySchedule.GIVE_UP || !execution.after(pause, () -> over.complete(true))) {
            throw locked.failure().toException();
        }
        BlockingWait.await(over);
    }

    @Override
    public LogPage readLog(LogRead read, Deadline deadline) {
        var call =
                new Call<>(
                        StorageGrpc.getReadLogMethod(),
                        part ->
                                ReadLogRequest.newBuilder()
                                        .setRange(part)
                                        .setAfter(read.after())
                                        .setUntil(read.until())
                                        .setLocalOnly(read.localOnly())
                                        .setWaitMs(Math.toIntExact(read.waitMax().toMillis()))
                                        .build(),
                        ReadLogResponse::getError,
                        read.waitMax());
        Part<ReadLogResponse> part = send(call, read.range(), deadline);
        ReadLogResponse page = part.response();
        return new LogPage(part.range(), page.getRecordsList(), page.getPosition(), page.getMore());
    }

    @Override
    public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
        var call =
                new Call<>(
                        StorageGrpc.getBulkScanMethod(),
                        part ->
                                BulkScanRequest.newBuilder()
                                        .setRange(part)
                                        .setAbove(above)
                                        .setTombstones(tombstones)
                                        .build(),
                        BulkScanResponse::getError,
                        Duration.ZERO);
        Part<BulkScanResponse> part = send(call, range, deadline);
        Bytes next = ItemCodec.fromWire(part.response().getNext());
        return new ScanPage(
                part.response().getRecordsList(),
                from(next.isEmpty() ? part.range().end() : next, range));
    }

    private <Q, R> Part<R> send(Call<Q, R> call, KeyRange range, Deadline deadline) {
        return BlockingWait.await(new LeadingPartRun<>(execution, call, deadline).run(range));
    }

    private static Optional<KeyRange> from(@Nullable Bytes start, KeyRange range) {
        return start == null || !range.contains(start)
                ? Optional.empty()
                : Optional.of(new KeyRange(start, range.end()));
    }

    @Override
    public void fill(List<ItemRecord> records, Deadline deadline) {
        Map<ByteString, ItemRecord> last = new LinkedHashMap<>();
        records.forEach(record -> last.put(record.getKey(), record));
        load(OptionalLong.empty(), last.values(), deadline);
    }

    /// Sends at most one request to a partition at a time. Otherwise a key's writes could overtake
    /// each other, which would count as conflicts and leave changes out of the table's stream.
    @Override
    public List<LoadOutcome> replicate(
            long generation, List<ItemRecord> records, Deadline deadline) {
        List<LoadOutcome> outcomes = new ArrayList<>(records.size());
        while (outcomes.size() < records.size()) {
            List<ItemRecord> group =
                    LoadRun.firstGroup(records.subList(outcomes.size(), records.size()));
            outcomes.addAll(load(OptionalLong.of(generation), group, deadline));
        }
        return outcomes;
    }

    private List<LoadOutcome> load(
            OptionalLong generation, Collection<ItemRecord> records, Deadline deadline) {
        return BlockingWait.await(
                LoadRun.run(
                        execution,
                        generation,
                        records.stream().map(RoutedBulkStorage::measured).toList(),
                        deadline));
    }

    /// Nodes store items without parsing them, so a malformed one must be rejected here.
    private static ItemRecord measured(ItemRecord record) {
        if (!record.hasItem()) {
            return record;
        }
        try {
            long size = ItemSize.of(ItemCodec.fromBytes(record.getItem()));
            return record.toBuilder()
                    .setItem(StoredForm.shortened(record.getItem()))
                    .setSizeBytes((int) size)
                    .build();
        } catch (InvalidArgumentException e) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }
}
