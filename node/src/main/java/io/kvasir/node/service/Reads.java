package io.kvasir.node.service;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.LastDeletes;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.v1.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/// The handler of read requests. It admits a request, reads its items and their locks from memory
/// or disk, and checks that the partition has not changed meanwhile.
final class Reads {
    private static final int KEYS_MAX = 1000;

    private final Replicas replicas;
    private final Access access;
    private final Reader reader;
    private final CapacityGate capacity;
    private final DiskReads disk;
    private final ReadAhead ahead;
    private final ResponseMemory memory;

    Reads(
            Replicas replicas,
            Access access,
            Reader reader,
            CapacityGate capacity,
            DiskReads disk,
            ResponseMemory memory) {
        this.memory = memory;
        this.replicas = replicas;
        this.access = access;
        this.reader = reader;
        this.capacity = capacity;
        this.disk = disk;
        this.ahead = new ReadAhead(disk);
    }

    /// Call it on the caller's thread.
    CompletableFuture<ReadResponse> read(ReadRequest request, IncomingCall caller) {
        List<KeyRange> ranges = ranges(request);
        var admission = loaded(request, access.admit(request, ranges, caller), caller);
        return admission.state() == Future.State.SUCCESS
                ? read(request, ranges, admission.resultNow(), caller)
                : admission.thenComposeAsync(
                        admitted -> read(request, ranges, admitted, caller), caller.thread());
    }

    private CompletableFuture<ReadResponse> read(
            ReadRequest request,
            List<KeyRange> ranges,
            Access.Admitted admitted,
            IncomingCall caller) {
        return capacity.read(
                request,
                rest ->
                        read(
                                rest,
                                rest.equals(request) ? ranges : ranges(rest),
                                admitted.replica(),
                                admitted.stalenessMs(),
                                caller));
    }

    /// Prefetches from disk while the read awaits admission.
    private CompletableFuture<Access.Admitted> loaded(
            ReadRequest request,
            CompletableFuture<Access.Admitted> admission,
            IncomingCall caller) {
        Replica replica =
                admission.isDone() || !ReadAhead.isWorthwhile(request.getKeys())
                        ? null
                        : replicas.get(new PartitionId(request.getPartition().getId()));
        if (replica == null) {
            return admission;
        }
        CompletableFuture<Boolean> loaded = ahead.load(replica.store(), request.getKeys(), caller);
        return admission.thenCompose(admitted -> loaded.thenApply(_ -> admitted));
    }

    private CompletableFuture<ReadResponse> read(
            ReadRequest request,
            List<KeyRange> ranges,
            Replica replica,
            long stalenessMs,
            IncomingCall caller) {
        LastDeletes before = replica.state().lastDeletes();
        int items = request.hasKeys() ? request.getKeys().getKeysCount() : DiskReads.PAGE;
        return disk.run(
                        RequestKeyspaces.of(request),
                        items,
                        caller,
                        tier -> read(request, ranges, replica, tier))
                .thenApply(read -> {
                    ReadResponse.Builder response =
                            request.hasRange() ? Reader.limited(read, request.getRange()) : read;
                    access.requireUnchanged(replica, request.getPartition(), ranges);
                    DeletedTables.report(replica.state(), request, ranges, response);
                    Metering.read(replica, request, ranges, response);
                    LastDeletes after = replica.visibleDeletes();
                    if (request.getConsistency() == Consistency.STRONG) {
                        Reader.reportLastDeletes(request.getKeys(), response, before, after);
                    }
                    return response.setLastDeleteBefore(before.latest())
                            .setLastDeleteAfter(after.latest())
                            .setAppliedIndex(replica.visibleIndex())
                            .setStalenessMs(stalenessMs)
                            .build();
                });
    }

    /// @return the items and their locks; empty if the tier is insufficient
    private Optional<ReadResponse.Builder> read(
            ReadRequest request, List<KeyRange> ranges, Replica replica, Tier tier) {
        if (tier == Tier.CACHE && !Reader.isBrief(request.getKeys())) {
            return Optional.empty();
        }
        return DiskReads.of(
                replica,
                () ->
                        request.getConsistency() == Consistency.STRONG
                                        && replica.state().locks() > 0
                                ? itemsAndLocks(request, ranges, replica, tier)
                                : items(request, ranges, replica, tier));
    }

    private Optional<ReadResponse.Builder> itemsAndLocks(
            ReadRequest request, List<KeyRange> ranges, Replica replica, Tier tier) {
        RangeRead read = request.getRange();
        // A page of a local index needs all locks in the range, and not just those up to its end: a
        // locked item's place in the index is unknown until its transaction ends.
        if (!request.hasRange() || read.hasLocalIndex()) {
            // Locks first: an item read after its lock was released reflects that transaction.
            return Locks.within(replica, ranges, tier)
                    .flatMap(locks ->
                            items(request, ranges, replica, tier)
                                    .map(response -> response.addAllLocks(locks)));
        }
        KeyRange owned = ownedRange(request, ranges.getFirst(), replica);
        return Locks.withPage(
                replica.store(),
                owned,
                read.getBackward(),
                tier,
                replica.proposer().clock().nowMs(),
                snapshot -> reader.range(snapshot, read, owned, tier, hidden(request, replica)));
    }

    private static Reader.Hidden hidden(ReadRequest request, Replica replica) {
        if (request.getWithExpired()) {
            return Reader.Hidden.NONE;
        }
        return request.getExpiryAttribute().isEmpty()
                ? Reader.Hidden.of(replica.state().tables(), replica.ttlSeconds())
                : Reader.Hidden.by(request.getExpiryAttribute(), replica.ttlSeconds());
    }

    private Optional<ReadResponse.Builder> items(
            ReadRequest request, List<KeyRange> ranges, Replica replica, Tier tier) {
        Reader.Hidden hidden = hidden(request, replica);
        return switch (request.getReadCase()) {
            case KEYS ->
                    memory.whileBuilding(added ->
                            reader.keys(replica.store(), request.getKeys(), tier, hidden, added));
            case RANGE -> {
                RangeRead read = request.getRange();
                KeyRange owned = ownedRange(request, ranges.getFirst(), replica);
                yield read.hasLocalIndex()
                        ? reader.range(
                                replica.store(),
                                read,
                                owned,
                                LocalIndexes.requested(replica.state(), read, owned),
                                tier,
                                hidden)
                        : reader.range(replica.store(), read, owned, tier, hidden);
            }
            case READ_NOT_SET ->
                    throw new InvalidArgumentException(
                            "the read must specify either keys or a range");
        };
    }

    private KeyRange ownedRange(ReadRequest request, KeyRange requested, Replica replica) {
        KeyRange owned = replica.state().range().intersection(requested);
        if (owned == null) {
            access.requireUnchanged(replica, request.getPartition(), List.of(requested));
            throw new IllegalStateException(
                    "the partition no longer holds the validated key range");
        }
        return owned;
    }

    private static List<KeyRange> ranges(ReadRequest request) {
        return switch (request.getReadCase()) {
            case KEYS -> {
                int keys = request.getKeys().getKeysCount();
                if (keys > KEYS_MAX) {
                    throw new InvalidArgumentException(
                            "the read asks for " + keys + " keys; the limit is " + KEYS_MAX);
                }
                List<KeyRange> each = new ArrayList<>(keys);
                for (int i = 0; i < keys; i++) {
                    each.add(Access.only(BackingArray.of(request.getKeys().getKeys(i))));
                }
                yield each;
            }
            case RANGE ->
                    List.of(
                            ClusterCodec.range(
                                    request.getRange().getStart(), request.getRange().getEnd()));
            case READ_NOT_SET -> List.of();
        };
    }
}
