package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.feed.IndexBarriers;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A read barrier for global indexes. It delays a reader until the index reflects the writes to one
/// range of its table.
final class FeedBarrier {
    /// A caller that must wait longer retries, and so notices a leader change.
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Replicas replicas;
    private final Access access;
    private final DiskReads reads;
    private final IndexBarriers indexes;

    FeedBarrier(Replicas replicas, Access access, DiskReads reads, IndexBarriers indexes) {
        this.replicas = replicas;
        this.access = access;
        this.reads = reads;
        this.indexes = indexes;
    }

    CompletableFuture<PassFeedResponse> pass(PassFeedRequest request, IncomingCall caller) {
        List<KeyRange> items = List.of(ClusterCodec.range(request.getStart(), request.getEnd()));
        Replica hosted = replicas.get(new PartitionId(request.getPartition().getId()));
        if (hosted != null && !hosted.state().range().overlaps(items.getFirst())) {
            // A caller's session also names partitions of other tables. If the epoch matches, this
            // partition holds none of the requested items, so there is nothing to wait for.
            return access.replica(request.getPartition(), List.of(), caller)
                    .thenApply(_ -> PassFeedResponse.newBuilder().setPassed(true).build());
        }
        CompletableFuture<Replica> leader = access.leader(request.getPartition(), items, caller);
        return request.getVersion() == 0
                ? leader.thenCompose(Access::afterBarrier)
                        .thenComposeAsync(
                                replica -> begin(request, items, replica, caller), caller.thread())
                : leader.thenCompose(
                        replica -> await(request, items, replica, request.getVersion(), caller));
    }

    private CompletableFuture<PassFeedResponse> begin(
            PassFeedRequest request, List<KeyRange> items, Replica replica, IncomingCall caller) {
        return reads.run(
                        RequestKeyspaces.of(request),
                        1,
                        caller,
                        tier -> DiskReads.of(replica, () -> Locks.within(replica, items, tier)))
                .thenCompose(locks -> {
                    // Read after the lock scan, so it covers the writes of locks released earlier.
                    long version = replica.state().hybridTime();
                    return locks.isEmpty()
                            ? await(request, items, replica, version, caller)
                            : CompletableFuture.completedFuture(locked(version, locks));
                });
    }

    private static PassFeedResponse locked(long version, List<Lock> locks) {
        return PassFeedResponse.newBuilder().setVersion(version).addAllLocks(locks).build();
    }

    private CompletableFuture<PassFeedResponse> await(
            PassFeedRequest request,
            List<KeyRange> items,
            Replica replica,
            long requested,
            IncomingCall caller) {
        PartitionState state = replica.state();
        access.requireUnchanged(replica, request.getPartition(), items);
        KeyspaceId table = GlobalKey.keyspaceOf(items.getFirst().start());
        KeyspaceId index = new KeyspaceId(request.getIndex());
        if (state.tables()
                .rules(table)
                .filter(rules ->
                        rules.globalIndexes().stream()
                                .anyMatch(each -> each.keyspace().equals(index)))
                .isEmpty()) {
            throw new RejectedException(ErrorCode.TABLE_NOT_FOUND, "the index was deleted");
        }
        // A version above this partition's was assigned by another partition. This feed might never
        // reach it, so wait only for what was written here.
        long version = Math.min(requested, state.hybridTime());
        return indexes.pass(
                        replica,
                        new IndexBarriers.Requirement(table, index, state.epoch(), version),
                        Math.min(WAIT_NANOS_MAX, caller.timeLeftNanos() / 2))
                .thenApplyAsync(
                        shown -> {
                            // After a split, the feed may have missed records that were deleted
                            // here.
                            access.requireUnchanged(replica, request.getPartition(), items);
                            if (!shown && !replica.leadership().ready()) {
                                throw new RejectedException(StorageErrors.notLeader(replica));
                            }
                            return PassFeedResponse.newBuilder()
                                    .setPassed(shown)
                                    .setVersion(requested)
                                    .build();
                        },
                        caller.thread());
    }
}
