package io.kvasir.node.app;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.node.store.rocksdb.Reclaimer;
import io.kvasir.replication.LocalDisk;
import io.kvasir.runtime.http.DiskSpace;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The monitor of a node's disk pressure. Under pressure it frees space.
final class DiskMonitor implements LocalDisk {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final Duration SAMPLES = Duration.ofMillis(100);
    private static final Duration ACTIONS = Duration.ofSeconds(1);

    /// With so much space above the reserve and no clients, one sample per second is enough.
    private static final long AMPLE_BYTES = 8L << 30;

    private final DiskSpace disk;
    private final Ballast ballast;
    private final DelayProbes probes;
    private volatile DiskReserve reserve;
    private volatile DiskPressure pressure = DiskPressure.NONE;
    private volatile boolean mayFlush;
    private DiskPressure sampled = DiskPressure.NONE;

    DiskMonitor(DiskSpace disk, Path directory, DelayProbes probes) {
        this.probes = probes;
        this.disk = disk;
        ballast = new Ballast(directory);
        reserve = DiskReserve.of(disk.totalBytes());
        ballast.releaseForStart(disk);
        mayFlush = !measure().isAtLeast(DiskPressure.LOW);
    }

    @SuppressWarnings("EnumOrdinal")
    void bind(MeterRegistry registry) {
        Gauge.builder("kvasir.disk.pressure", () -> pressure.ordinal())
                .description("Shortage of disk space, 0 to 4; from 2 the reserve is in use")
                .register(registry);
    }

    void start(NodeRuntime runtime, Reclaimer reclaimer, BooleanSupplier hasClients) {
        NodeThreads threads = runtime.threads();
        ScheduledExecutorService sampling = threads.loop("disk-");
        var frequent =
                new OnDemandLoop(sampling, SAMPLES, threads.guarded(() -> sample(reclaimer)));
        threads.every(
                sampling,
                ACTIONS,
                () -> {
                    boolean mayFill = hasClients.getAsBoolean() || spareBytes() < AMPLE_BYTES;
                    frequent.runIf(mayFill);
                    if (!mayFill) {
                        sample(reclaimer);
                    }
                });
        threads.every(
                threads.loop("reclaim-"),
                ACTIONS,
                () -> {
                    if (pressure != DiskPressure.NONE && mayFlush) {
                        reclaimer.compactNext();
                    }
                });
        runtime.own(reclaimer);
    }

    /// Under pressure every call measures, because a burst between samples could fill the disk.
    @Override
    public DiskPressure pressure() {
        return pressure == DiskPressure.NONE ? DiskPressure.NONE : measure();
    }

    @Override
    public long freeBytes() {
        return disk.freeBytes();
    }

    @Override
    public long spareBytes() {
        return pressure.isAtLeast(DiskPressure.FULL) ? 0 : freeBytes() - reserve.bytes();
    }

    @Override
    public boolean mayFlush() {
        return mayFlush;
    }

    @Override
    public long stalledNanos() {
        return probes.stalledNanos();
    }

    private DiskPressure measure() {
        DiskPressure now = reserve.pressure(disk.freeBytes(), pressure);
        pressure = now;
        return now;
    }

    private void sample(Reclaimer reclaimer) {
        reserve = DiskReserve.of(disk.totalBytes());
        DiskPressure now = measure();
        long free = disk.freeBytes();
        mayFlush = !now.isAtLeast(DiskPressure.LOW) || reclaimer.unflushedBytes() < free / 2;
        if (now.isAtLeast(DiskPressure.FULL) != sampled.isAtLeast(DiskPressure.FULL)) {
            LOG.warn(
                    "the disk is {}: {} bytes are free, and the reserve is {}",
                    now.isAtLeast(DiskPressure.FULL) ? "nearly full" : "no longer full",
                    free,
                    reserve.bytes());
        }
        if (now == DiskPressure.EXHAUSTED && sampled == now) {
            // Release half of the ballast once the disk is exhausted in two samples in a row. By
            // then the program that filled it has probably failed, and will not take that space
            // too. The other half is kept so that the node can restart on a full disk.
            ballast.resize(Math.min(ballast.bytes(), reserve.ballastBytes() / 2));
        } else if (free > reserve.resumeBytes() + reserve.ballastBytes()) {
            ballast.resize(reserve.ballastBytes());
        }
        sampled = now;
    }
}
