package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The handler of change stream reads. The leader lists shards, and any replica serves their
/// changes. Versions increase with the log, so a lagging replica has a prefix of the stream.
final class StreamReads {
    /// The limit of concurrent long polls; further callers get an empty page immediately.
    private static final int WAITING_MAX = 10_000;

    private final AtomicInteger waiting = new AtomicInteger();
    private final Access access;
    private final DiskReads reads;

    StreamReads(Access access, DiskReads reads) {
        this.access = access;
        this.reads = reads;
    }

    CompletableFuture<ListShardsResponse> shards(ListShardsRequest request, IncomingCall caller) {
        KeyspaceId table = new KeyspaceId(request.getKeyspace());
        List<KeyRange> ranges = List.of(GlobalKey.keyspaceRange(table));
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(Access::afterBarrier)
                .thenApplyAsync(
                        replica -> {
                            access.requireUnchanged(replica, request.getPartition(), ranges);
                            PartitionState state = replica.state();
                            ListShardsResponse.Builder response =
                                    ListShardsResponse.newBuilder().setVersion(state.hybridTime());
                            streams(state, table).stream(request.getStream()).stream()
                                    .flatMap(stream -> stream.shardsOf(state.range()).stream())
                                    .forEach(shard -> response.addShards(shard.toWire()));
                            return response.build();
                        },
                        caller.thread());
    }

    private static TableStreams streams(PartitionState state, KeyspaceId table) {
        if (state.isDropped(table)) {
            throw new RejectedException(ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
        }
        return state.tables().rules(table).map(TableRules::streams).orElse(TableStreams.NONE);
    }

    CompletableFuture<ReadChangesResponse> changes(
            ReadChangesRequest request, IncomingCall caller) {
        KeyspaceId table = new KeyspaceId(request.getKeyspace());
        if (!request.getAfterKey().isEmpty()
                && !GlobalKey.keyspaceRange(table)
                        .contains(ItemCodec.fromWire(request.getAfterKey()))) {
            throw new InvalidArgumentException("after_key is not a key of the table");
        }
        List<KeyRange> ranges = List.of(GlobalKey.keyspaceRange(table));
        long wait = TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getWaitMs()));
        long until = caller.now() + Math.min(wait, caller.timeLeftNanos() * 9 / 10);
        return access.replica(request.getPartition(), ranges, caller)
                // A long poll waits for the next change anyway.
                .thenCompose(replica ->
                        wait > 0
                                ? CompletableFuture.completedFuture(replica)
                                : PendingWrites.await(replica, ranges, caller)
                                        .thenApply(_ -> replica))
                .thenCompose(replica -> changes(request, ranges, replica, until, caller))
                .thenApply(page -> limited(page, request.getResponseBytesMax()));
    }

    /// Omits a page for which the caller has no memory.
    private static ReadChangesResponse limited(ReadChangesResponse page, int bytesMax) {
        int bytes = ResponseSizes.of(page);
        return ResponseSizes.exceeds(bytes, bytesMax)
                ? ReadChangesResponse.newBuilder().setOmittedBytes(bytes).build()
                : page;
    }

    /// Long-polls until there are changes, the shard is closed, or the time is up.
    private CompletableFuture<ReadChangesResponse> changes(
            ReadChangesRequest request,
            List<KeyRange> ranges,
            Replica replica,
            long untilNanos,
            IncomingCall caller) {
        KeyspaceId table = new KeyspaceId(request.getKeyspace());
        return reads.run(
                        table.value(),
                        DiskReads.PAGE,
                        caller,
                        tier -> changes(request, ranges, replica, tier))
                .thenCompose(response -> {
                    access.requireUnchanged(replica, request.getPartition(), ranges);
                    long left = untilNanos - caller.now();
                    if (left <= 0 || response.getChangesCount() > 0 || isClosed(response)) {
                        return CompletableFuture.completedFuture(response);
                    }
                    if (waiting.incrementAndGet() > WAITING_MAX) {
                        waiting.decrementAndGet();
                        return CompletableFuture.completedFuture(response);
                    }
                    long seen = response.getCompleteTo();
                    return replica.changes(table, seen, left)
                            .whenComplete((_, _) -> waiting.decrementAndGet())
                            .thenComposeAsync(
                                    _ ->
                                            changes(
                                                    behind(request, seen),
                                                    ranges,
                                                    replica,
                                                    untilNanos,
                                                    caller),
                                    caller.thread());
                });
    }

    private static boolean isClosed(ReadChangesResponse response) {
        return response.getShard().getClosed() != 0;
    }

    /// Advances the request past the versions already scanned.
    private static ReadChangesRequest behind(ReadChangesRequest request, long seen) {
        return seen < request.getFrom()
                ? request
                : request.toBuilder().setFrom(seen + 1).clearAfterKey().build();
    }

    private Optional<ReadChangesResponse> changes(
            ReadChangesRequest request, List<KeyRange> ranges, Replica replica, Tier tier) {
        KeyspaceId table = new KeyspaceId(request.getKeyspace());
        if (replica.quarantine().isPresent()) {
            throw new RejectedException(ErrorCode.NOT_CAUGHT_UP, "the replica is damaged");
        }
        // Read the state first: the store then contains at least everything in it.
        PartitionState state = replica.state();
        // After a concurrent split, another partition may hold the shard's keys.
        access.requireUnchanged(replica, request.getPartition(), ranges);
        TableStreams streams = streams(state, table);
        ShardSpan shard =
                streams.stream(request.getStream())
                        .flatMap(stream -> stream.shard(request.getShard()))
                        .orElseThrow(() -> unknown(request, replica));
        KeyRange owned = shard.range().intersection(state.range());
        if (owned == null) {
            throw new InvalidArgumentException(
                    "the partition has no keys of shard " + request.getShard());
        }
        ShardPage page = new ShardPage(request, shard, owned, streams.trimmed(), tier);
        return DiskReads.of(replica, () -> page.read(replica.store(), tier, state.hybridTime()))
                // Read the trim point last: records are deleted only after the state shows it.
                .map(response -> {
                    TableStreams latest = streams(replica.state(), table);
                    return response.setShard(shard.toWire())
                            .setTrimmedTo(latest.trimmed())
                            .setLastTrimmedChanges(latest.lastTrimmedChanges())
                            .build();
                });
    }

    /// An unknown shard is either new, with the replica lagging, or older than the retention
    /// period.
    private static RejectedException unknown(ReadChangesRequest request, Replica replica) {
        String shard = "shard " + request.getShard() + " of stream " + request.getStream();
        return replica.leadership().ready()
                ? new RejectedException(ErrorCode.TRIMMED, shard + " has been trimmed")
                : new RejectedException(
                        ErrorCode.NOT_CAUGHT_UP, shard + " is not known to this replica");
    }
}
