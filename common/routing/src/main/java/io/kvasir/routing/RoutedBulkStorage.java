package io.kvasir.routing;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.internal.v1.BulkScanRequest;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.CutRequest;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.RewindFence;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.Rewound;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.bulk.LeadingPartRun;
import io.kvasir.routing.execute.bulk.LeadingPartRun.Call;
import io.kvasir.routing.execute.bulk.LeadingPartRun.Part;
import io.kvasir.routing.execute.bulk.LoadRun;
import io.kvasir.routing.execute.bulk.LogWatchRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.PartitionCalls;
import io.kvasir.routing.execute.call.RetrySchedule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The `BulkStorage` that calls the partitions' leaders.
final class RoutedBulkStorage implements BulkStorage {
    private static final int CUTS_IN_FLIGHT_MAX = 64;

    private final Execution execution;

    RoutedBulkStorage(Execution execution) {
        this.execution = execution;
    }

    @Override
    public List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
        var request =
                CutRequest.newBuilder()
                        .setVersionMin(closedMin)
                        .setRulesVersionMin(rulesVersionMin);
        return cut(range, request.build(), deadline);
    }

    @Override
    public List<Cut> mark(KeyRange range, long version, long confirmed, Deadline deadline) {
        var request =
                CutRequest.newBuilder()
                        .setVersionMin(version)
                        .setMark(true)
                        .setConfirmed(confirmed);
        return cut(range, request.build(), deadline);
    }

    private List<Cut> cut(KeyRange range, CutRequest request, Deadline deadline) {
        var call =
                new Call<>(
                        StorageGrpc.getCutMethod(),
                        part -> request.toBuilder().setRange(part).build(),
                        CutResponse::getError,
                        Duration.ZERO);
        List<Cut> cuts = new ArrayList<>();
        RetrySchedule retries = execution.newRetrySchedule();
        List<Pending> locked = cutAll(call, List.of(new Pending(range, 0)), cuts, deadline);
        while (!locked.isEmpty()) {
            // Earlier locks are released by their coordinators, or else by transaction recovery.
            awaitLocks(retries, deadline);
            locked = cutAll(call, locked, cuts, deadline);
        }
        cuts.sort(Comparator.comparing(cut -> cut.range().start()));
        return cuts;
    }

    /// Keys that have no final cut yet.
    ///
    /// @param first the version of their first cut, which must be closed; 0 before that cut
    private record Pending(KeyRange range, long first) {}

    /// Cuts the partitions of some ranges concurrently.
    ///
    /// @param done receives the final cuts
    /// @return the ranges in which a lock is older than their first cut
    private List<Pending> cutAll(
            Call<CutRequest, CutResponse> call,
            List<Pending> ranges,
            List<Cut> done,
            Deadline deadline) {
        record Sent(Pending keys, CompletableFuture<Part<CutResponse>> response) {}
        Deque<Pending> waiting = new ArrayDeque<>(ranges);
        Deque<Sent> inFlight = new ArrayDeque<>();
        List<Pending> locked = new ArrayList<>();
        while (!waiting.isEmpty() || !inFlight.isEmpty()) {
            if (!waiting.isEmpty() && inFlight.size() < CUTS_IN_FLIGHT_MAX) {
                Pending next = waiting.remove();
                KeyRange owned =
                        execution
                                .cache()
                                .map()
                                .at(next.range.start())
                                .map(partition -> partition.range().intersection(next.range))
                                .orElse(next.range);
                from(owned.end(), next.range)
                        .ifPresent(rest -> waiting.add(new Pending(rest, next.first)));
                inFlight.add(
                        new Sent(
                                new Pending(owned, next.first),
                                new LeadingPartRun<>(execution, call, owned, deadline).run()));
                continue;
            }
            Sent sent = inFlight.remove();
            Part<CutResponse> part = execution.network().await(sent.response);
            from(part.range().end(), sent.keys.range)
                    .ifPresent(rest -> waiting.add(new Pending(rest, sent.keys.first)));
            Cut cut = Cut.fromWire(part.range(), part.response());
            long first = sent.keys.first == 0 ? cut.present() : sent.keys.first;
            if (cut.closed() >= first) {
                done.add(cut);
            } else {
                locked.add(new Pending(cut.range(), first));
            }
        }
        return locked;
    }

    private void awaitLocks(RetrySchedule retries, Deadline deadline) {
        Attempt.Failed<?> locked = PartitionCalls.unresolvedLock();
        long pause = retries.next(locked, deadline);
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        if (pause == RetrySchedule.GIVE_UP || !execution.after(pause, () -> over.complete(true))) {
            throw locked.failure().toException();
        }
        execution.network().await(over);
    }

    @Override
    public Map<KeyspaceId, Long> cutIdle(
            Map<KeyspaceId, Long> positions, boolean areMarkers, Deadline deadline) {
        return execution
                .network()
                .await(LogWatchRun.cut(execution, positions, areMarkers, deadline));
    }

    @Override
    public Set<KeyspaceId> awaitChanges(
            Map<KeyspaceId, Long> positions, Duration waitMax, Deadline deadline) {
        return execution.network().await(LogWatchRun.poll(execution, positions, waitMax, deadline));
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
        return execution
                .network()
                .await(new LeadingPartRun<>(execution, call, range, deadline).run());
    }

    private static Optional<KeyRange> from(@Nullable Bytes start, KeyRange range) {
        return start == null || !range.contains(start)
                ? Optional.empty()
                : Optional.of(new KeyRange(start, range.end()));
    }

    @Override
    public int fill(List<ItemRecord> records, Deadline deadline) {
        Map<ByteString, ItemRecord> last = new LinkedHashMap<>();
        records.forEach(record -> last.put(record.getKey(), record));
        return load(LoadRequest.getDefaultInstance(), last.values(), deadline).stepScale();
    }

    @Override
    public Rewound rewind(RewindFence fence, List<ItemRecord> records, Deadline deadline) {
        LoadRun.Result result =
                load(LoadRequest.newBuilder().setRewind(fence).build(), records, deadline);
        return new Rewound(result.versions(), result.stepScale());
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
            outcomes.addAll(
                    load(
                                    LoadRequest.newBuilder().setGeneration(generation).build(),
                                    group,
                                    deadline)
                            .outcomes());
        }
        return outcomes;
    }

    private LoadRun.Result load(
            LoadRequest kind, Collection<ItemRecord> records, Deadline deadline) {
        return execution
                .network()
                .await(
                        LoadRun.run(
                                execution,
                                kind,
                                records.stream().map(RoutedBulkStorage::measured).toList(),
                                deadline));
    }

    /// Nodes store items without parsing them, so a malformed one must be rejected here, and
    /// another encoder's must be normalized.
    private static ItemRecord measured(ItemRecord record) {
        if (!record.hasItem()) {
            return record;
        }
        try {
            Item item = ItemCodec.fromBytes(record.getItem());
            return record.toBuilder()
                    .setItem(StoredForm.of(item))
                    .setSizeBytes((int) ItemSize.of(item))
                    .build();
        } catch (InvalidArgumentException e) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }
}
