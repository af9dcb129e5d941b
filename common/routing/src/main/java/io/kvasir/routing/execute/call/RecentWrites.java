package io.kvasir.routing.execute.call;

import com.google.protobuf.ByteString;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.LockedKey;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReindexRequest;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.routing.map.ClusterMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// A record of what this process has written in the last two seconds, which decides whether an
/// eventual read goes to the leader.
///
/// A follower applies a write later than its leader. A client that writes an item and at once reads
/// it from a follower would therefore wait for that, and miss its write if the follower is slow.
/// Sending all reads of a written partition to the leader would prevent that, but a few writes per
/// second would then leave the followers idle. So only the reads that a recent write can affect go
/// to the leader.
///
/// A write sets three *marks*: one for its item collection, one for its table in its partition, and
/// one for the whole partition. A read checks the marks of the partition that it reads:
///
/// - A get, or a query of a table or local index, goes to the leader if the marks of both its item
///   collection and its table are set. The table's mark filters out hash collisions.
/// - A scan, a read of a global index and a stream read can show any item of the table, so the
///   table's mark is enough.
/// - A session read goes to the leader if the partition's mark is set. On a follower it would wait
///   for the session's last write, whichever item that changed.
///
/// A mark is an expiry time in a fixed array, at the position of a hash. Memory is therefore
/// constant, and no mark is lost before it expires. Marks that share a position only send more
/// reads to the leader. With so many writes that all positions for item collections are set, the
/// table's mark alone decides: all reads of that table in that partition go to the leader.
///
/// Marks need not follow a split or a merge. A read names the epoch of its partition, and a replica
/// that has reached that epoch has applied all writes of the earlier ones.
///
/// Example: a client puts an order of customer 7. For two seconds, the leader serves gets and
/// queries of that customer, and scans of the orders. Any replica serves those of customer 8.
public final class RecentWrites {
    public static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// At 1,000 writes per second, 6% of the unwritten item collections share a mark that is set.
    private static final int COLLECTION_MARKS = 1 << 15;

    private static final int TABLE_MARKS = 1 << 13;
    private static final int COLLECTION_BYTES = GlobalKey.KEYSPACE_BYTES + GlobalKey.HASH_BYTES;

    /// 2^64 divided by the golden ratio. The high bits of a product with it depend on all bits of
    /// the other factor.
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final AtomicLongArray collections = new AtomicLongArray(COLLECTION_MARKS);
    private final AtomicLongArray tables = new AtomicLongArray(TABLE_MARKS);
    private final Supplier<ClusterMap> map;
    private final LongSupplier nanoTime;
    private final long originNanos;

    RecentWrites(Supplier<ClusterMap> map, LongSupplier nanoTime) {
        this.map = map;
        this.nanoTime = nanoTime;
        this.originNanos = nanoTime.getAsLong();
    }

    /// Marks the items of a request to which a partition's leader has responded.
    void add(PartitionId partition, Object request) {
        long until = now() + RECENT_NANOS;
        tables.set(partitionMark(partition.value()), until);
        forEachKey(
                request,
                key -> {
                    collections.set(collectionMark(key), until);
                    tables.set(tableMark(partition.value(), RequestKeyspaces.ofKey(key)), until);
                });
    }

    boolean affect(ReadRequest read) {
        long partition = read.getPartition().getId();
        long now = now();
        if (read.getAppliedIndexMin() > 0) {
            return tables.get(partitionMark(partition)) > now;
        }
        if (read.hasRange()) {
            return affect(partition, read.getRange(), now);
        }
        for (int i = 0; i < read.getKeys().getKeysCount(); i++) {
            ByteString key = read.getKeys().getKeys(i);
            if (collections.get(collectionMark(key)) > now
                    && tables.get(tableMark(partition, RequestKeyspaces.ofKey(key))) > now) {
                return true;
            }
        }
        return false;
    }

    boolean affect(ReadChangesRequest read) {
        return tables.get(tableMark(read.getPartition().getId(), read.getKeyspace())) > now();
    }

    private boolean affect(long partition, RangeRead range, long now) {
        int keyspace = RequestKeyspaces.ofKey(range.getStart());
        int table =
                map.get()
                        .owner(new KeyspaceId(keyspace))
                        .map(owner -> owner.keyspace().value())
                        .orElse(keyspace);
        return tables.get(tableMark(partition, table)) > now
                && (table != keyspace
                        || !isOneCollection(range)
                        || collections.get(collectionMark(range.getStart())) > now);
    }

    private static boolean isOneCollection(RangeRead range) {
        return range.getStart().size() >= COLLECTION_BYTES
                && range.getEnd().startsWith(range.getStart().substring(0, COLLECTION_BYTES));
    }

    /// Never negative, so that a mark of 0 has expired.
    private long now() {
        return nanoTime.getAsLong() - originNanos;
    }

    private static int collectionMark(ByteString key) {
        long hash = 0;
        for (int i = 0; i < Math.min(key.size(), COLLECTION_BYTES); i++) {
            hash = (hash + key.byteAt(i)) * SPREAD;
        }
        return position(hash, COLLECTION_MARKS);
    }

    private static int tableMark(long partition, int keyspace) {
        return position((partition * SPREAD + keyspace) * SPREAD, TABLE_MARKS);
    }

    private static int partitionMark(long partition) {
        return tableMark(partition, RequestKeyspaces.NONE);
    }

    private static int position(long hash, int marks) {
        return (int) Math.unsignedMultiplyHigh(hash, marks);
    }

    private static void forEachKey(Object request, Consumer<ByteString> key) {
        switch (request) {
            case WriteRequest write -> {
                for (int i = 0; i < write.getOperationsCount(); i++) {
                    key.accept(write.getOperations(i).getKey());
                }
            }
            case LoadRequest load ->
                    load.getRecordsList().forEach(each -> key.accept(each.getKey()));
            case ReindexRequest repair ->
                    repair.getItemsList().forEach(each -> key.accept(each.getKey()));
            case TransactRequest step -> {
                // Only one kind of step is present. The lists of the others are empty.
                step.getBegin().getKeysList().forEach(key);
                forEachAction(step.getExecute().getActionsList(), key);
                forEachAction(step.getPrepare().getActionsList(), key);
                forEachAction(step.getCommit().getActionsList(), key);
                forEachLock(step.getDecide().getLocksList(), key);
                forEachLock(step.getResolve().getLocksList(), key);
            }
            default -> {}
        }
    }

    private static void forEachAction(List<TransactAction> actions, Consumer<ByteString> key) {
        actions.forEach(action -> key.accept(action.getOperation().getKey()));
    }

    private static void forEachLock(List<LockedKey> locks, Consumer<ByteString> key) {
        locks.forEach(lock -> key.accept(lock.getKey()));
    }
}
