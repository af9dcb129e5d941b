package io.kvasir.replication.search;

import io.kvasir.files.DiskProbe;
import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The disk of one server, which sees each step of each durable write.
///
/// A crash fails that step and all later ones, so the directory stays as the crash found it. A
/// power cut also undoes part of what the [PageCache] has not synced.
final class FaultyDisk implements LocalDisk {
    /// Stands for the node's store, which is not on this disk but fails with it.
    static final String STORE = "store";

    private final Path directory;
    private final Runnable crash;
    private volatile PageCache cache;

    /// The steps until a planned crash; negative if none is planned.
    private final AtomicInteger countdown = new AtomicInteger(-1);

    /// Part of the path whose next write starts the countdown.
    private volatile String trigger = "";

    /// The thread whose steps count; null until it has written to that path.
    private volatile Thread counted;

    private volatile boolean crashed;
    volatile DiskPressure pressure = DiskPressure.NONE;
    volatile boolean rejectsWrites;
    volatile int syncMillisMax;

    FaultyDisk(Path directory, Runnable crash) {
        this.directory = directory;
        this.crash = crash;
    }

    /// Plans a crash some steps after the next write to a path that contains `part`.
    void crashAfter(String part, int steps) {
        trigger = part;
        counted = null;
        countdown.set(steps);
    }

    /// Plans a crash after some steps of a thread.
    void crashAfter(Thread thread, int steps) {
        counted = thread;
        countdown.set(steps);
    }

    private boolean isCrashDue(Path file) {
        if (countdown.get() >= 0 && counted == null && file.toString().contains(trigger)) {
            counted = Thread.currentThread();
        }
        return Thread.currentThread().equals(counted) && countdown.getAndDecrement() == 0;
    }

    /// Begins with the directory as it is. Call while the server is down.
    void mount(PageCache empty) throws IOException {
        empty.syncAll(Files.createDirectories(directory));
        cache = empty;
    }

    /// The text that a file has at least after a power cut.
    Optional<String> synced(String name) {
        try {
            Optional<Path> file = cache.synced(directory.resolve(name));
            return file.isEmpty() ? Optional.empty() : Optional.of(Files.readString(file.get()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void heal() {
        countdown.set(-1);
        pressure = DiskPressure.NONE;
        rejectsWrites = false;
        syncMillisMax = 0;
    }

    void setCrashed(boolean now) {
        crashed = now;
    }

    void reached(DiskProbe step, Path file) throws IOException {
        if (step == DiskProbe.SYNCING && syncMillisMax > 0) {
            int millis = ThreadLocalRandom.current().nextInt(syncMillisMax);
            LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
        }
        if (isCrashDue(file)) {
            Journal.count("crashes at a write");
            crash.run();
        }
        if (step == DiskProbe.CHANGING && rejectsWrites && !crashed) {
            // A server exits when a write fails. Until it does, it must acknowledge nothing more.
            Journal.count("writes to a full disk");
            throw new Injected("No space left on device");
        }
        if (crashed) {
            throw new Injected("the server has crashed");
        }
        if (!file.endsWith(STORE)) {
            cache.reached(step, file);
        }
    }

    /// Call while the server is down. A full disk may have space again afterwards.
    ///
    /// @param power whether the crash was a power cut
    void recover(boolean power) throws IOException {
        if (power) {
            Journal.count("power cuts");
            cache.cutPower(directory);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                if (file.endsWith("in_use.lock")) {
                    // The end of a process releases its locks, also those of a failed start.
                    Files.delete(file);
                }
            }
        }
        if (ThreadLocalRandom.current().nextInt(3) > 0) {
            rejectsWrites = false;
        }
    }

    @Override
    public DiskPressure pressure() {
        return pressure;
    }

    @Override
    public long freeBytes() {
        return pressure == DiskPressure.NONE ? Long.MAX_VALUE : 1 << 20;
    }

    /// A failure that the trial caused.
    static final class Injected extends IOException {
        private static final long serialVersionUID = 1;

        Injected(String message) {
            super(message);
        }

        static boolean caused(Throwable failure) {
            return failure != null && (failure instanceof Injected || caused(failure.getCause()));
        }
    }
}
