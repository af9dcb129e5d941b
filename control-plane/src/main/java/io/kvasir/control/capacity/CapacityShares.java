package io.kvasir.control.capacity;

import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.proto.ThroughputCodec;
import io.kvasir.proto.internal.v1.CapacityShare;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.KeyspaceUse;
import io.kvasir.proto.internal.v1.UnitRates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// The allocator of throughput limits. It turns the use that a node reports into that node's shares
/// of the limits of tables and global indexes.
public final class CapacityShares {
    /// Every node gets at least this fraction of an even share, so that a node that was idle can
    /// serve its first requests before it is granted more.
    static final double SHARE_MIN = 0.05;

    /// The share of a node that has not reported a keyspace for this long goes to the others.
    static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

    private final Supplier<Enforcement> setting;
    private Enforcement enforcement = Enforcement.OFF;
    private final Map<Integer, Claims> claims = new HashMap<>();

    /// The names and limits of all keyspaces as of `loaded`, without rates.
    private final Map<Integer, KeyspaceShares> limits = new HashMap<>();

    private ClusterState loaded = ClusterState.EMPTY;
    private long expiredNanos;

    private record Claims(LimitShares reads, LimitShares writes) {
        Claims() {
            this(new LimitShares(), new LimitShares());
        }
    }

    /// @param enforcement the default for tables without a tag
    public CapacityShares(Enforcement enforcement) {
        this(() -> enforcement);
    }

    public CapacityShares(Supplier<Enforcement> setting) {
        this.setting = setting;
    }

    /// Records a heartbeat's use, and returns the shares for its response.
    public synchronized List<KeyspaceShares> allocate(
            ClusterState state, NodeId node, List<KeyspaceUse> uses, long nowNanos) {
        if (uses.isEmpty()) {
            return List.of();
        }
        load(state);
        expire(nowNanos);
        double partMin = SHARE_MIN / Math.max(1, state.nodes().size());
        List<KeyspaceShares> response = new ArrayList<>();
        for (KeyspaceUse use : withIndexes(uses).values()) {
            KeyspaceShares limit = limit(use.getKeyspace());
            if (!limit.hasRead() && !limit.hasWrite()) {
                response.add(limit);
                continue;
            }
            Claims known = claims.computeIfAbsent(use.getKeyspace(), _ -> new Claims());
            Grant grant = new Grant(node, partMin, nowNanos);
            KeyspaceShares.Builder shares = limit.toBuilder();
            if (limit.hasRead()) {
                shares.setRead(grant.of(limit.getRead(), known.reads, use.getRead()));
            }
            if (limit.hasWrite()) {
                shares.setWrite(grant.of(limit.getWrite(), known.writes, use.getWrite()));
            }
            response.add(shares.build());
        }
        return response;
    }

    /// Returns a table as clients see it. Under auto scaling, the provisioned units of the table
    /// and its indexes are computed: the consumed units divided by the target utilization, limited
    /// to the minimum and maximum.
    public synchronized Table scaled(Table table, long nowNanos) {
        expire(nowNanos);
        TableSettings settings = table.settings();
        Capacity own = scaled(table.keyspace(), settings.capacity(), settings.throughput());
        return table.with(settings.withCapacity(own))
                .with(
                        table.indexes().stream()
                                .map(index ->
                                        index.with(
                                                scaled(
                                                        index.keyspace(),
                                                        index.capacity(),
                                                        index.throughput())))
                                .toList());
    }

    private Capacity scaled(KeyspaceId keyspace, Capacity capacity, ThroughputSettings settings) {
        if (!(capacity instanceof Capacity.Provisioned units) || !settings.hasAutoScaling()) {
            return capacity;
        }
        Claims known = claims.getOrDefault(keyspace.value(), new Claims());
        return new Capacity.Provisioned(
                scaled(units.readUnits(), settings.readScaling(), known.reads.consumed()),
                scaled(units.writeUnits(), settings.writeScaling(), known.writes.consumed()));
    }

    private static long scaled(long provisioned, AutoScaling scaling, double consumed) {
        if (!scaling.isEnabled()) {
            return provisioned;
        }
        long wanted = (long) Math.ceil(consumed * 100 / scaling.targetPercent());
        return Math.clamp(wanted, scaling.unitsMin(), scaling.unitsMax());
    }

    private record Grant(NodeId node, double partMin, long nowNanos) {
        CapacityShare of(CapacityShare limit, LimitShares shares, UnitRates rates) {
            double part = shares.grant(node, rates, limit.getLimit(), nowNanos);
            return limit.toBuilder().setRate(limit.getLimit() * Math.max(partMin, part)).build();
        }
    }

    /// Adds an entry without use for each global index of the reported tables that has a write
    /// limit. The node needs a share of that limit too, because a write to a table consumes
    /// capacity of its indexes.
    private SequencedMap<Integer, KeyspaceUse> withIndexes(List<KeyspaceUse> uses) {
        SequencedMap<Integer, KeyspaceUse> all = new LinkedHashMap<>();
        for (KeyspaceUse use : uses) {
            all.put(use.getKeyspace(), use);
            for (int index : limit(use.getKeyspace()).getLimitedIndexesList()) {
                all.putIfAbsent(index, KeyspaceUse.newBuilder().setKeyspace(index).build());
            }
        }
        return all;
    }

    private KeyspaceShares limit(int keyspace) {
        KeyspaceShares known = limits.get(keyspace);
        return known != null ? known : KeyspaceShares.newBuilder().setKeyspace(keyspace).build();
    }

    private void expire(long nowNanos) {
        if (Math.abs(nowNanos - expiredNanos) >= EXPIRY_INTERVAL.toNanos()) {
            expiredNanos = nowNanos;
            long before = nowNanos - CLAIM_TIMEOUT.toNanos();
            claims.values()
                    .removeIf(each -> {
                        boolean noReads = each.reads.expire(before);
                        return each.writes.expire(before) && noReads;
                    });
        }
    }

    private void load(ClusterState state) {
        Enforcement wanted = setting.get();
        if (wanted != enforcement) {
            enforcement = wanted;
            loaded = ClusterState.EMPTY;
            limits.clear();
        }
        if (state.version() <= loaded.version()) {
            return;
        }
        List<TableName> changed = state.catalog().changedSince(loaded.catalog());
        for (TableName name : changed) {
            loaded.table(name)
                    .ifPresent(old ->
                            old.keyspaces().forEach(each -> limits.remove(each.id().value())));
        }
        changed.forEach(name -> state.presentTable(name).ifPresent(entry -> load(entry.table())));
        loaded = state;
    }

    private void load(Table table) {
        Enforcement mode = enforcement.overriddenBy(table.settings().tags());
        String name = table.name().value();
        KeyspaceShares.Builder own =
                limits(table.settings().capacity(), table.settings().throughput(), mode)
                        .setTable(name);
        for (Index index : table.indexes()) {
            if (index.isGlobal() && index.state() != Index.State.DELETING) {
                int keyspace = index.keyspace().value();
                KeyspaceShares.Builder limit =
                        limits(index.capacity(), index.throughput(), mode).setTable(name);
                limits.put(keyspace, limit.setKeyspace(keyspace).setIndex(index.name()).build());
                if (limit.hasWrite()) {
                    own.addLimitedIndexes(keyspace);
                }
            }
        }
        limits.put(table.keyspace().value(), own.setKeyspace(table.keyspace().value()).build());
    }

    /// Returns the limits of a table or index. With auto scaling, the limit is always the
    /// configured maximum. Unused capacity costs nothing in Kvasir, so there is no reason to raise
    /// it gradually.
    private static KeyspaceShares.Builder limits(
            Capacity capacity, ThroughputSettings settings, Enforcement mode) {
        AutoScaling reads = settings.readScaling();
        AutoScaling writes = settings.writeScaling();
        KeyspaceShares.Builder limits =
                switch (capacity) {
                    case Capacity.Provisioned units ->
                            limits(
                                    reads.isEnabled() ? reads.unitsMax() : units.readUnits(),
                                    writes.isEnabled() ? writes.unitsMax() : units.writeUnits(),
                                    true,
                                    mode);
                    case Capacity.OnDemand units ->
                            limits(units.readUnitsMax(), units.writeUnitsMax(), false, mode);
                };
        return limits.setInsights(ThroughputCodec.toWire(settings.insights()));
    }

    private static KeyspaceShares.Builder limits(
            long readUnits, long writeUnits, boolean provisioned, Enforcement mode) {
        CapacityShare.Builder limit =
                CapacityShare.newBuilder()
                        .setProvisioned(provisioned)
                        .setEnforced(mode.enforces(provisioned));
        KeyspaceShares.Builder shares = KeyspaceShares.newBuilder();
        if (readUnits > 0) {
            shares.setRead(limit.setLimit(readUnits).build());
        }
        if (writeUnits > 0) {
            shares.setWrite(limit.setLimit(writeUnits).build());
        }
        return shares;
    }
}
