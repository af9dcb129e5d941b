package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ListLocksRequest;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries for the transaction locks in this node's partitions, used to recover transactions that a
/// coordinator abandoned.
final class Locks {
    private static final Logger LOG = LoggerFactory.getLogger(Locks.class);
    private static final int LOCKS_MAX = 1000;

    /// A read must learn of every lock, so it is rejected above this limit.
    static final int LOCKS_OF_READ_MAX = 10_000;

    private final Replicas replicas;

    Locks(Replicas replicas) {
        this.replicas = replicas;
    }

    ListLocksResponse list(ListLocksRequest request) {
        int limit = request.getLimit() == 0 ? LOCKS_MAX : Math.min(request.getLimit(), LOCKS_MAX);
        List<Lock> locks = new ArrayList<>();
        ListLocksResponse.Builder response = ListLocksResponse.newBuilder();
        for (Replica replica : replicas.all()) {
            if (!replica.leadership().ready() || replica.state().isSealed()) {
                continue;
            }
            if (replica.state().locks() > 0) {
                list(replica, request.getOlderThanMs(), limit, locks);
            }
            replicas.sweeps().unfinished(replica.partition()).stream()
                    .limit(limit - response.getUnfinishedCount())
                    .forEach(id -> response.addUnfinished(Steps.wire(id)));
        }
        return response.addAllLocks(locks).build();
    }

    /// Handles failures per replica, so that an unreadable one does not hide the others' locks.
    private static void list(Replica replica, long olderThanMs, int limit, List<Lock> into) {
        try {
            var _ =
                    find(
                            replica.store(),
                            Space.TXN.range(replica.state().range()),
                            Tier.DISK,
                            replica.proposer().clock().nowMs(),
                            olderThanMs,
                            limit,
                            into);
        } catch (StoreClosedException e) {
            LOG.debug("partition {} was removed as its locks were listed", replica.partition());
        } catch (CorruptionException e) {
            replica.quarantine(e);
        }
    }

    /// The leader's locks on items in these ranges.
    ///
    /// @return empty if the tier is insufficient
    /// @throws RejectedException if there are too many locks to return
    static Optional<List<Lock>> within(Replica leader, List<KeyRange> ranges, Tier tier) {
        return leader.state().locks() > 0
                ? within(leader.store(), ranges, tier, leader.proposer().clock().nowMs())
                : Optional.of(List.of());
    }

    /// The store's locks on items in these ranges.
    ///
    /// @param nowMs the time on the leader's clock, which timestamped the locks
    /// @return empty if the tier is insufficient
    /// @throws RejectedException if there are too many locks to return
    static Optional<List<Lock>> within(
            StoreReader store, List<KeyRange> ranges, Tier tier, long nowMs) {
        List<Lock> locks = new ArrayList<>();
        for (KeyRange range : ranges) {
            ScanEnd end =
                    find(
                            store,
                            Space.TXN.range(range),
                            tier,
                            nowMs,
                            0,
                            LOCKS_OF_READ_MAX + 1,
                            locks);
            if (end == ScanEnd.NOT_CACHED) {
                return Optional.empty();
            }
            if (locks.size() > LOCKS_OF_READ_MAX) {
                throw new RejectedException(
                        ErrorCode.REJECTED,
                        "transactions hold more than "
                                + LOCKS_OF_READ_MAX
                                + " of the requested items; retry when some transactions have"
                                + " ended");
            }
        }
        return Optional.of(locks);
    }

    /// Reads a page in key order, and then the locks up to its end. Both come from one snapshot, or
    /// a transaction could change an item and release its lock in between.
    ///
    /// @return empty if the tier is insufficient
    static Optional<ReadResponse.Builder> withPage(
            PartitionStore store,
            KeyRange range,
            boolean backward,
            Tier tier,
            long nowMs,
            Function<StoreReader, Optional<ReadResponse.Builder>> read) {
        return store.atOneMoment(snapshot ->
                read.apply(snapshot)
                        .flatMap(page ->
                                within(
                                                snapshot,
                                                List.of(
                                                        covered(
                                                                range,
                                                                backward,
                                                                page.getLastKey())),
                                                tier,
                                                nowMs)
                                        .map(page::addAllLocks)));
    }

    /// @param lastKey empty if the page reaches the end of the range
    private static KeyRange covered(KeyRange range, boolean backward, ByteString lastKey) {
        if (lastKey.isEmpty()) {
            return range;
        }
        Bytes last = ItemCodec.fromWire(lastKey);
        return backward
                ? new KeyRange(last, range.end())
                : new KeyRange(range.start(), last.successor());
    }

    private static ScanEnd find(
            StoreReader store,
            KeyRange range,
            Tier tier,
            long nowMs,
            long olderThanMs,
            int limit,
            List<Lock> into) {
        return store.scan(
                range,
                Direction.FORWARD,
                tier,
                (key, value) -> {
                    if (LockRecord.isLockKey(key)) {
                        LockRecord lock = LockRecord.decode(key, value);
                        long ageMs = lock.ageMs(nowMs);
                        if (ageMs >= olderThanMs) {
                            into.add(wire(key, lock, ageMs));
                        }
                    }
                    return into.size() < limit;
                });
    }

    private static Lock wire(Bytes key, LockRecord lock, long ageMs) {
        return Lock.newBuilder()
                .setKey(ItemCodec.toWire(Space.inner(key)))
                .setTransaction(Steps.wire(lock.transaction()))
                .setAgeMs(ageMs)
                .build();
    }
}
