package io.kvasir.node.app;

import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.node.app.StorageNode.Hooks;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.replica.ChangeLogQuota;
import io.kvasir.node.replica.ForkedItems;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.Salvager;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.cache.CachedNodeStore;
import io.kvasir.node.store.cache.ItemCache;
import io.kvasir.node.store.rocksdb.Eraser;
import io.kvasir.node.store.rocksdb.Reclaimer;
import io.kvasir.node.store.rocksdb.RocksMetrics;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.replication.ratis.storage.SegmentSalvage;
import io.kvasir.runtime.http.DiskSpace;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;

/// A node's RocksDB, with the monitoring, budgeting and reclaiming of its disk space.
final class NodeDisk {
    private static final Duration STRAY_SWEEPS = Duration.ofSeconds(10);
    private static final Duration ERASURE_CHECKS_MAX = Duration.ofMinutes(10);

    /// The changes that indexes still need may use a tenth of the disk.
    private static final int INDEX_BACKLOG_PART = 10;

    private final NodeRuntime runtime;
    private final DiskSpace space;
    private final DiskMonitor monitor;
    private final RocksNodeStore rocks;
    private final NodeStore store;

    NodeDisk(NodeRuntime runtime, DiskSpace space, DelayProbes probes, Hooks hooks) {
        this.runtime = runtime;
        this.space = space;
        NodeConfig config = runtime.config();
        // The monitor comes first: on a full disk it releases ballast, so that the store can open.
        monitor = new DiskMonitor(space, config.data(), probes);
        var options =
                new RocksNodeStore.Config(
                        config.memory().blockCacheBytes(),
                        config.memory().writeBufferBytes(),
                        !hooks.losesMemory());
        rocks = runtime.own(RocksNodeStore.open(runtime.directory().store(), options, space));
        RocksMetrics.bind(runtime.registry(), rocks);
        ItemCache items = new ItemCache(config.memory().itemCacheBytes());
        NodeMetrics.bind(runtime.registry(), items);
        store = new CachedNodeStore(rocks, items);
    }

    /// Paces compactions, and starts the loops that measure and free space.
    void startReclaiming(Replicas replicas) {
        rocks.paceCompactions(() -> replicas.pacer().share(Priority.COMPACTION));
        space.bind(runtime.registry());
        monitor.bind(runtime.registry());
        monitor.start(runtime, new Reclaimer(rocks), replicas.pacer()::hasClients);
        Reclaimer strays = new Reclaimer(rocks);
        Compactor compactor =
                (partition, range) -> monitor.mayFlush() && strays.compact(partition, range);
        NodeThreads threads = runtime.threads();
        threads.every(
                threads.loop("stray-sweep-"),
                STRAY_SWEEPS,
                () -> replicas.sweeps().sweepStrays(compactor));
        // Registered after the loop, so that it closes first and cancels its compaction. Stopping
        // the loop would otherwise wait for that compaction.
        runtime.own(strays);
        startErasing();
    }

    /// The first round begins at a random time, so that the nodes do not all compact at once.
    private void startErasing() {
        Duration period = runtime.config().timing().erasePeriod();
        Reclaimer reclaimer = new Reclaimer(rocks);
        Eraser eraser =
                new Eraser(
                        runtime.directory().store().resolve("erasure"),
                        period,
                        Instant.now()
                                .plusMillis(
                                        ThreadLocalRandom.current().nextLong(period.toMillis())),
                        rocks::partitions,
                        partition -> monitor.mayFlush() && reclaimer.erase(partition));
        Duration pause =
                Duration.ofMillis(Math.min(period.toMillis() / 8, ERASURE_CHECKS_MAX.toMillis()));
        runtime.threads()
                .every(runtime.threads().loop("erase-"), pause, () -> eraser.run(Instant.now()));
        runtime.own(reclaimer);
    }

    Salvager newSalvager(Replicas replicas) {
        return new Salvager(
                replicas,
                rocks::salvage,
                new SegmentSalvage(runtime.directory().raft()),
                new ForkedItems(runtime.directory().forkedItems(), monitor::spareBytes));
    }

    long indexBacklogBytesMax() {
        return space.totalBytes() / INDEX_BACKLOG_PART;
    }

    long changeLogBytesMax(long changeBytes) {
        long free = space.freeBytes() - DiskReserve.of(space.totalBytes()).resumeBytes();
        return runtime.config().changeLogBytesMax() > 0
                ? runtime.config().changeLogBytesMax()
                : ChangeLogQuota.defaultLimit(space.totalBytes(), free, changeBytes);
    }

    NodeStore store() {
        return store;
    }

    DiskMonitor monitor() {
        return monitor;
    }
}
