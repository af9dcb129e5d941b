package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.Cuts;
import io.kvasir.node.partition.bulk.IdleLogs;
import io.kvasir.node.partition.bulk.LogPages;
import io.kvasir.node.partition.bulk.ScanPages;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BulkScanRequest;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.CutRequest;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.LoadResponse;
import io.kvasir.proto.internal.v1.PartitionRange;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.WatchLogsRequest;
import io.kvasir.proto.internal.v1.WatchLogsResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The handler of cuts, change log reads, bulk scans and loads. Throughput limits do not apply to
/// them, but they take turns with other tables at the disk and the proposer.
final class BulkRequests {
    private static final int RECORDS_MAX = 1000;

    private final Access access;
    private final DiskReads reads;
    private final BackgroundPacer pacer;

    BulkRequests(Access access, DiskReads reads, BackgroundPacer pacer) {
        this.pacer = pacer;
        this.access = access;
        this.reads = reads;
    }

    /// The leader of a key range.
    ///
    /// @param isOneTable false for a watch, whose keys are of many tables
    private record Target(
            Replica replica, PartitionRef partition, KeyRange keys, boolean isOneTable) {
        KeyspaceId table() {
            return GlobalKey.keyspaceOf(keys.start());
        }
    }

    private CompletableFuture<Target> leader(PartitionRange range, IncomingCall caller) {
        KeyRange keys = ClusterCodec.range(range.getStart(), range.getEnd());
        if (keys.start().length() < GlobalKey.KEYSPACE_BYTES
                || !GlobalKey.keyspaceRange(GlobalKey.keyspaceOf(keys.start())).contains(keys)) {
            throw new InvalidArgumentException("the range " + keys + " is not within one table");
        }
        return leader(range, keys, true, caller);
    }

    private CompletableFuture<Target> leader(
            PartitionRange range, KeyRange keys, boolean isOneTable, IncomingCall caller) {
        return access.leader(range.getPartition(), List.of(keys), caller)
                .thenCompose(Access::afterBarrier)
                .thenApply(replica -> new Target(replica, range.getPartition(), keys, isOneTable));
    }

    /// Returns the partition's state, provided that it still holds the keys.
    private PartitionState state(Target target) {
        PartitionState state = target.replica.state();
        access.requireUnchanged(target.replica, target.partition, List.of(target.keys));
        if (!state.range().contains(target.keys)) {
            throw access.moved(List.of(target.keys));
        }
        if (target.isOneTable && state.isDropped(target.table())) {
            throw new RejectedException(ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
        }
        return state;
    }

    private record Paced<T>(BackgroundPacer.Task task, T result) {}

    /// Reads the store on the disk pool, and then pauses as the pacer demands. It also waits until
    /// the replica's state includes every entry that the read may have seen. The store changes
    /// before the state does, so only then can the state show whether the table was dropped during
    /// the read.
    private <T> CompletableFuture<T> read(
            Target target, Priority priority, IncomingCall caller, Supplier<T> read) {
        Replica replica = target.replica;
        Supplier<Paced<T>> paced =
                () -> new Paced<>(pacer.begin(priority), DiskReads.of(replica, read));
        return reads.<Paced<T>>run(
                        target.isOneTable ? target.table().value() : 0,
                        DiskReads.PAGE,
                        caller,
                        tier -> tier == Tier.CACHE ? Optional.empty() : Optional.of(paced.get()))
                .thenCompose(done -> done.task.end(done.result))
                .thenCompose(result ->
                        replica.applies(replica.visibleIndex(), caller.timeLeftNanos())
                                .thenApplyAsync(
                                        applied -> {
                                            if (!applied) {
                                                throw new RejectedException(
                                                        ErrorCode.NOT_CAUGHT_UP,
                                                        "the replica is stalled");
                                            }
                                            state(target);
                                            return result;
                                        },
                                        caller.thread()));
    }

    CompletableFuture<CutResponse> cut(CutRequest request, IncomingCall caller) {
        return leader(request.getRange(), caller)
                .thenCompose(target -> cut(request, target, caller));
    }

    private CompletableFuture<CutResponse> cut(
            CutRequest request, Target target, IncomingCall caller) {
        requireReady(target);
        long leadMs =
                HybridTime.millis(request.getVersionMin()) - target.replica.proposer().wallMillis();
        if (request.getVersionMin() > state(target).hybridTime()
                && leadMs > HybridTime.LEAD_MS_MAX) {
            throw new RejectedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the cut is %d ms ahead of the cluster time; the limit is %d ms: check the clocks"
                            .formatted(leadMs, HybridTime.LEAD_MS_MAX));
        }
        CutCommand command = new CutCommand(request, target);
        return target.replica
                .proposer()
                .submit(command, caller.deadlineNanos())
                .thenApply(done -> {
                    state(target);
                    CutResponse cut = command.cut;
                    if (!done || cut == null) {
                        throw new RejectedException(
                                ErrorCode.REJECTED,
                                done
                                        ? "the partition does not have the table's change log rule yet"
                                        : "the cut was not committed");
                    }
                    return cut;
                });
    }

    private static void requireReady(Target target) {
        if (!target.replica.proposer().acceptsCommands()) {
            throw new RejectedException(ErrorCode.REJECTED, "the leader is not ready for a cut");
        }
    }

    /// An exclusive entry, so the state matches the store while the locks are read.
    private static final class CutCommand implements SystemCommand {
        private final CutRequest request;
        private final Target target;
        private volatile @Nullable CutResponse cut;

        CutCommand(CutRequest request, Target target) {
            this.request = request;
            this.target = target;
        }

        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
            if (state.tables()
                    .rules(target.table())
                    .filter(rules -> rules.version() >= request.getRulesVersionMin())
                    .flatMap(rules -> rules.bulk().log())
                    .isEmpty()) {
                return List.of();
            }
            CutResponse taken = Cuts.cut(state, target.replica.store(), target.keys);
            cut = taken;
            return Cuts.entry(state, target.table(), request, taken);
        }

        @Override
        public boolean isExclusive() {
            return true;
        }

        @Override
        public long hybridTimeMin() {
            return request.getVersionMin();
        }
    }

    CompletableFuture<ReadLogResponse> readLog(ReadLogRequest request, IncomingCall caller) {
        long wait = TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getWaitMs()));
        long untilNanos = caller.now() + Math.min(wait, caller.timeLeftNanos() * 9 / 10);
        return leader(request.getRange(), caller)
                .thenCompose(
                        target -> poll(request, target, request.getAfter(), untilNanos, caller));
    }

    /// Long-polls until there are records or the time is up.
    private CompletableFuture<ReadLogResponse> poll(
            ReadLogRequest request,
            Target target,
            long after,
            long untilNanos,
            IncomingCall caller) {
        return read(
                        target,
                        Priority.HIGH,
                        caller,
                        () ->
                                LogPages.read(
                                        covering(target, after),
                                        target.replica.store(),
                                        target.keys,
                                        after,
                                        request.getUntil(),
                                        request.getLocalOnly()))
                .thenCompose(page -> {
                    covering(target, after);
                    long left = untilNanos - caller.now();
                    if (left <= 0
                            || page.getRecordsCount() > 0
                            || page.getMore()
                            || page.getPosition() >= request.getUntil()) {
                        return CompletableFuture.completedFuture(page);
                    }
                    return target.replica
                            .changes(target.table(), page.getPosition(), left)
                            .thenCompose(_ ->
                                    poll(request, target, page.getPosition(), untilNanos, caller));
                });
    }

    /// Returns the partition's state, provided that its log has all changes after a position.
    private PartitionState covering(Target target, long after) {
        PartitionState state = state(target);
        if (!LogPages.covers(state, target.table(), after)) {
            throw new RejectedException(
                    ErrorCode.TRIMMED,
                    "the change log was trimmed or disabled after version " + after);
        }
        return state;
    }

    CompletableFuture<WatchLogsResponse> watchLogs(WatchLogsRequest request, IncomingCall caller) {
        PartitionRange range = request.getRange();
        Map<KeyspaceId, Long> positions = new LinkedHashMap<>();
        request.getPositionsMap()
                .forEach((table, position) -> positions.put(new KeyspaceId(table), position));
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getWaitMs()));
        return leader(range, ClusterCodec.range(range.getStart(), range.getEnd()), false, caller)
                .thenCompose(target ->
                        request.getCut()
                                ? cutIdle(target, positions, request.getMarkers(), caller)
                                : awaitChanges(target, positions, waitNanos, caller))
                .thenApply(WatchLogsResponse.Builder::build);
    }

    /// Takes a cut with one exclusive entry, and then checks which tables' logs are idle. The logs
    /// are read after that entry, and not during its evaluation, which blocks all writes.
    private CompletableFuture<WatchLogsResponse.Builder> cutIdle(
            Target target,
            Map<KeyspaceId, Long> positions,
            boolean areMarkers,
            IncomingCall caller) {
        requireReady(target);
        AtomicReference<PartitionState> atCut = new AtomicReference<>();
        SystemCommand command =
                SystemCommand.exclusive((state, _, _) -> {
                    atCut.set(state);
                    return Cuts.ENTRY;
                });
        return target.replica
                .proposer()
                .submit(command, caller.deadlineNanos())
                .thenCompose(done -> {
                    PartitionState state = atCut.get();
                    if (!done || state == null) {
                        throw new RejectedException(
                                ErrorCode.REJECTED, "the cut was not committed");
                    }
                    List<Integer> reverted =
                            areMarkers ? IdleLogs.lackingMarkers(state, positions) : List.of();
                    return changed(target, positions, state.locks() > 0, caller)
                            .thenApply(response ->
                                    response.addAllChanged(reverted).setClosed(state.hybridTime()));
                });
    }

    private CompletableFuture<WatchLogsResponse.Builder> awaitChanges(
            Target target, Map<KeyspaceId, Long> positions, long waitNanos, IncomingCall caller) {
        return changed(target, positions, false, caller)
                .thenCompose(first -> {
                    long left =
                            first.getChangedCount() > 0 || positions.isEmpty()
                                    ? 0
                                    : Math.min(waitNanos, caller.timeLeftNanos() * 9 / 10);
                    return left <= 0
                            ? CompletableFuture.completedFuture(first)
                            : anyChange(target.replica, positions, left)
                                    .thenCompose(isWoken ->
                                            isWoken
                                                    ? changed(target, positions, false, caller)
                                                    : CompletableFuture.completedFuture(first));
                });
    }

    private static CompletableFuture<Boolean> anyChange(
            Replica replica, Map<KeyspaceId, Long> positions, long nanosMax) {
        List<CompletableFuture<Boolean>> waits =
                positions.entrySet().stream()
                        .map(log -> replica.changes(log.getKey(), log.getValue(), nanosMax))
                        .toList();
        return CompletableFuture.anyOf(waits.toArray(CompletableFuture[]::new))
                .thenApply(first -> {
                    waits.forEach(wait -> wait.complete(false));
                    return first.equals(true);
                });
    }

    private CompletableFuture<WatchLogsResponse.Builder> changed(
            Target target, Map<KeyspaceId, Long> positions, boolean orLocked, IncomingCall caller) {
        Supplier<Set<KeyspaceId>> read =
                () ->
                        positions.entrySet().stream()
                                .filter(log ->
                                        IdleLogs.hasChange(
                                                target.replica.store(),
                                                log.getKey(),
                                                log.getValue(),
                                                orLocked))
                                .map(Map.Entry::getKey)
                                .collect(Collectors.toSet());
        return read(target, Priority.HIGH, caller, read)
                .thenApply(written -> {
                    PartitionState state = state(target);
                    WatchLogsResponse.Builder response = WatchLogsResponse.newBuilder();
                    positions.forEach((table, position) -> {
                        if (written.contains(table)
                                || !IdleLogs.isRecording(state, table, position)) {
                            response.addChanged(table.value());
                        }
                    });
                    return response;
                });
    }

    CompletableFuture<BulkScanResponse> scan(BulkScanRequest request, IncomingCall caller) {
        return leader(request.getRange(), caller)
                .thenCompose(target ->
                        read(
                                target,
                                Priority.NORMAL,
                                caller,
                                () ->
                                        target.replica
                                                .store()
                                                .atOneMoment(snapshot ->
                                                        ScanPages.read(
                                                                snapshot,
                                                                target.keys,
                                                                request.getAbove(),
                                                                request.getTombstones()))));
    }

    CompletableFuture<LoadResponse> load(LoadRequest request, IncomingCall caller) {
        if (request.getRecordsCount() > RECORDS_MAX) {
            throw new InvalidArgumentException(
                    "the request has "
                            + request.getRecordsCount()
                            + " records; the limit is "
                            + RECORDS_MAX);
        }
        OptionalLong generation =
                request.hasGeneration()
                        ? OptionalLong.of(request.getGeneration())
                        : OptionalLong.empty();
        List<LoadCommand> commands =
                request.getRecordsList().stream()
                        .map(record ->
                                request.hasRewind()
                                        ? LoadCommand.fromWire(record, request.getRewind())
                                        : LoadCommand.fromWire(record, generation))
                        .toList();
        List<KeyRange> ranges = commands.stream().map(load -> Access.only(load.key())).toList();
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica -> {
                    BackgroundPacer.Task task = pacer.begin(Priority.FILL);
                    var loaded =
                            replica.proposer()
                                    .load(commands, caller.deadlineNanos(), caller.lockWait());
                    // Replicated writes are those of another region's clients, and do not yield.
                    return (generation.isPresent() ? loaded : loaded.thenCompose(task::end))
                            .thenApplyAsync(
                                    outcomes -> response(replica, commands, outcomes),
                                    caller.thread());
                });
    }

    private LoadResponse response(
            Replica replica, List<LoadCommand> commands, List<CommandOutcome> outcomes) {
        LoadResponse.Builder response =
                LoadResponse.newBuilder()
                        .setHasClients(pacer.hasClients())
                        .setStepScale(pacer.stepScale());
        for (int i = 0; i < outcomes.size(); i++) {
            if (commands.get(i).rewind().isPresent()) {
                response.addVersions(
                        outcomes.get(i) instanceof LoadCommand.Loaded loaded
                                ? loaded.version()
                                : 0);
            }
            if (outcomes.get(i) instanceof WriteOutcome.Failed failed) {
                response.addOutcomes(LoadOutcome.LOAD_OUTCOME_UNSPECIFIED);
                // An unknown outcome must not be hidden behind another record's rejection.
                if (!response.hasError() || failed.code() == ErrorCode.OUTCOME_UNKNOWN) {
                    response.setError(StorageErrors.of(failed));
                }
            } else {
                response.addOutcomes(((LoadCommand.Loaded) outcomes.get(i)).outcome());
                LoadCommand load = commands.get(i);
                replica.load()
                        .wrote(
                                load.key(),
                                CapacityUnits.ofWrite(0, load.state().sizeBytes(), false));
            }
        }
        return response.build();
    }
}
