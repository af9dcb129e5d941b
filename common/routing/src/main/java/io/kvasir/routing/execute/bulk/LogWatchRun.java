package io.kvasir.routing.execute.bulk;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.PartitionRange;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.WatchLogsRequest;
import io.kvasir.proto.internal.v1.WatchLogsResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// A run of `WatchLogs` on all partitions of some tables. A partition that fails counts as a change
/// of its tables.
public final class LogWatchRun {
    private final Execution execution;
    private final Map<KeyspaceId, Long> positions;
    private final WatchLogsRequest options;
    private final Deadline deadline;
    private final Set<KeyspaceId> changed = ConcurrentHashMap.newKeySet();
    private final Map<KeyspaceId, Long> closed = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> firstChange = new CompletableFuture<>();

    private LogWatchRun(
            Execution execution,
            Map<KeyspaceId, Long> positions,
            WatchLogsRequest.Builder options,
            Deadline deadline) {
        this.execution = execution;
        this.positions = positions;
        this.options = options.build();
        this.deadline = deadline;
    }

    /// See `BulkStorage.cutIdle`.
    public static CompletableFuture<Map<KeyspaceId, Long>> cut(
            Execution execution,
            Map<KeyspaceId, Long> positions,
            boolean areMarkers,
            Deadline deadline) {
        var run =
                new LogWatchRun(
                        execution,
                        positions,
                        WatchLogsRequest.newBuilder().setCut(true).setMarkers(areMarkers),
                        deadline);
        return run.sendAll()
                .thenApply(unused -> {
                    run.closed.keySet().removeAll(run.changed);
                    return run.closed;
                });
    }

    /// See `BulkStorage.awaitChanges`.
    public static CompletableFuture<Set<KeyspaceId>> poll(
            Execution execution,
            Map<KeyspaceId, Long> positions,
            Duration waitMax,
            Deadline deadline) {
        var options = WatchLogsRequest.newBuilder().setWaitMs(Math.toIntExact(waitMax.toMillis()));
        var run = new LogWatchRun(execution, positions, options, deadline);
        return CompletableFuture.anyOf(run.sendAll(), run.firstChange)
                .thenApply(unused -> Set.copyOf(run.changed));
    }

    private CompletableFuture<?> sendAll() {
        ClusterMap map = execution.cache().map();
        if (!map.isComplete()) {
            report(List.copyOf(positions.keySet()));
        }
        Map<KeyRange, List<KeyspaceId>> byPartition = new LinkedHashMap<>();
        for (KeyspaceId table : positions.keySet()) {
            for (Partition partition : map.overlapping(GlobalKey.keyspaceRange(table))) {
                byPartition
                        .computeIfAbsent(partition.range(), unused -> new ArrayList<>())
                        .add(table);
            }
        }
        return CompletableFuture.allOf(
                byPartition.entrySet().stream()
                        .map(each -> send(each.getKey(), each.getValue()))
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Boolean> send(KeyRange range, List<KeyspaceId> tables) {
        var call =
                new LeadingPartRun.Call<>(
                        StorageGrpc.getWatchLogsMethod(),
                        part -> request(part, range, tables),
                        WatchLogsResponse::getError,
                        Duration.ofMillis(options.getWaitMs()));
        return new LeadingPartRun<>(execution, call, range, deadline)
                .run()
                .thenCompose(part -> {
                    report(part.response().getChangedList().stream().map(KeyspaceId::new).toList());
                    within(part.range(), tables)
                            .forEach(table ->
                                    closed.merge(table, part.response().getClosed(), Math::min));
                    Bytes end = part.range().end();
                    if (end == null || !range.contains(end)) {
                        return CompletableFuture.completedFuture(true);
                    }
                    // A partition has split. A poll ends, so that the next one covers both halves.
                    firstChange.complete(true);
                    KeyRange rest = new KeyRange(end, range.end());
                    return options.getCut() ? send(rest, within(rest, tables)) : firstChange;
                })
                .exceptionally(unused -> {
                    report(tables);
                    return false;
                });
    }

    private WatchLogsRequest request(
            PartitionRange part, KeyRange wanted, List<KeyspaceId> tables) {
        KeyRange keys = ClusterCodec.range(part.getStart(), part.getEnd());
        WatchLogsRequest.Builder request = options.toBuilder().setRange(part);
        within(keys, tables)
                .forEach(table ->
                        request.putPositions(
                                table.value(), Objects.requireNonNull(positions.get(table))));
        return (keys.equals(wanted) ? request : request.clearWaitMs()).build();
    }

    private static List<KeyspaceId> within(KeyRange range, List<KeyspaceId> tables) {
        return tables.stream()
                .filter(table -> range.overlaps(GlobalKey.keyspaceRange(table)))
                .toList();
    }

    private void report(List<KeyspaceId> tables) {
        if (changed.addAll(tables)) {
            firstChange.complete(true);
        }
    }
}
