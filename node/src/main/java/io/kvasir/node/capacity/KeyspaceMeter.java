package io.kvasir.node.capacity;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.Throttling.Kind;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.KeyspaceUse;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The read and write meters of one table or global secondary index (GSI) on this node.
///
/// A write pays for its GSI entries here, on the table's leader, and not when they are delivered. A
/// GSI at its limit therefore throttles the table at once, and never falls behind because of it.
public final class KeyspaceMeter {
    private static final int ADMITTED_ATTEMPTS = 256;

    final int keyspace;
    final UnitMeter reads;
    final UnitMeter writes;
    final HotKeySampler hotKeys;

    final DirtyFlag dirty;
    private volatile String table = "";
    private volatile String index = "";
    private volatile List<KeyspaceMeter> limitedIndexes = List.of();

    /// The hashes of recently admitted transaction attempts; null before the first. Once one action
    /// of an attempt is admitted, its other actions on this node are never throttled. Otherwise a
    /// transaction whose first actions empty the bucket could never complete.
    private volatile @Nullable AtomicIntegerArray admittedAttempts;

    /// @param onUse called at the first use after a sample
    /// @param onHotKey called at the first sampled key after the keys were drained
    KeyspaceMeter(int keyspace, LongSupplier nanos, Runnable onUse, Runnable onHotKey) {
        this.keyspace = keyspace;
        this.dirty = new DirtyFlag(onUse);
        this.hotKeys = new HotKeySampler(keyspace, new DirtyFlag(onHotKey));
        this.reads = new UnitMeter(keyspace, Kind.READ, hotKeys, dirty, nanos);
        this.writes = new UnitMeter(keyspace, Kind.WRITE, hotKeys, dirty, nanos);
    }

    /// Admits a read, or throttles it.
    ///
    /// @param units the least that the read can cost
    /// @param force never throttle the read
    public Ticket read(double units, boolean force) {
        return Ticket.issue(reads, units, List.of(), force);
    }

    /// Admits a write, or throttles it.
    public Ticket write() {
        return Ticket.issue(writes, 1, limitedIndexes, false);
    }

    /// Admits an action of a transaction, or throttles it.
    public Ticket transact(ByteString attempt) {
        AtomicIntegerArray admitted = admittedAttempts;
        if (admitted == null) {
            admitted = new AtomicIntegerArray(ADMITTED_ATTEMPTS);
            admittedAttempts = admitted;
        }
        int hash = attempt.hashCode();
        int slot = Math.floorMod(hash, ADMITTED_ATTEMPTS);
        Ticket ticket = Ticket.issue(writes, 2, limitedIndexes, admitted.get(slot) == hash);
        if (ticket.isPaid()) {
            admitted.set(slot, hash);
        }
        return ticket;
    }

    /// Whether a put must read the item that it replaces, to determine its exact cost. Tables with
    /// a GSI read it anyway.
    public boolean needsExactCost() {
        return writes.isEnforced() || !limitedIndexes.isEmpty();
    }

    /// Counts the units of entries delivered to this GSI, which their writes have paid for.
    public void countDelivered(double units) {
        writes.consume(units);
    }

    /// Samples the key of an entry delivered to this GSI.
    public void sampleDelivered(Bytes entry) {
        KeySample sample = hotKeys.accessed();
        if (sample != null) {
            sample.addItem(ItemCodec.toWire(entry));
            hotKeys.dirty.set();
        }
    }

    /// The name of the table; empty until the control plane has sent it.
    public String table() {
        return table;
    }

    String index() {
        return index;
    }

    void update(KeyspaceShares shares, List<KeyspaceMeter> indexes) {
        table = shares.getTable();
        index = shares.getIndex();
        limitedIndexes = indexes;
        hotKeys.setMode(shares.getInsights());
        reads.setShare(shares.getRead());
        writes.setShare(shares.getWrite());
    }

    KeyspaceUse sample(double seconds) {
        dirty.clear();
        return KeyspaceUse.newBuilder()
                .setKeyspace(keyspace)
                .setRead(reads.sample(seconds))
                .setWrite(writes.sample(seconds))
                .build();
    }
}
