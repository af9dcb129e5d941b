package io.kvasir.replication.log;

import io.kvasir.model.batch.BatchScope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The single thread that writes all logs of a server, with group commit: writes that queue up
/// during one sync share the next. It never delays a sync to collect more writes, which would save
/// a few syncs but add latency to every write.
public final class LogWriter implements Closeable {
    /// One log. All methods are called on the writer thread and may block only on the disk.
    public interface Log {
        /// Appends the pending data to the batch.
        ///
        /// @return whether more data is to be written once this batch is durable
        boolean write(LogBatch batch) throws IOException;

        /// Reports that all written data is durable.
        void synced();

        /// Reports that writing has stopped and that unsynced data may be lost.
        void failed(Throwable cause);
    }

    /// A listener for events that concern more than one log.
    public interface Listener {
        /// @param logs the number of logs that shared one sync
        /// @param nanos the duration of the sync
        void synced(int logs, long nanos);

        /// Reports that a background sync failed, or that the writer thread died.
        void failed(IOException cause);

        /// Reports a corrupt journal: any log may lack data that was synced before the server
        /// stopped. Called before any log can be opened, and again at the next start if it does not
        /// return.
        void doubted();
    }

    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    /// Larger batches bypass the journal, and each log is synced separately.
    private static final int JOURNALED_BYTES_MAX = 256 << 10;

    private static final int JOURNALED_BYTES_OF_LOG = 16 << 10;

    /// The journal limit for a batch of one log. Syncing a file that does not grow is faster, which
    /// is worth writing this much twice.
    private static final int SMALL_BYTES_MAX = 16 << 10;

    /// The size limit of each of the journal's two files.
    private static final int JOURNAL_BYTES_MAX = 16 << 20;

    private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(30);

    private final Path root;
    private final Listener listener;
    private final LogBatch batch;
    private final SyncJournal journal;
    private final BlockingQueue<List<Turn>> requested = new TurnQueue<>();
    private final Consumer<List<Turn>> requester = this::request;
    private final List<Turn> taken = new ArrayList<>();
    private final Turn last = new Turn(new Chore(() -> {}));
    private final Turn erasing;
    private final Set<String> fresh = ConcurrentHashMap.newKeySet();
    private final ExecutorService housekeeping =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("raft-log-files").factory());
    private final Thread thread;

    /// When the thread began its current batch; null while it waits for one.
    private volatile @Nullable Long busySinceNanos;

    /// @param root the directory that contains all log files
    /// @param journal a directory for the journal's exclusive use
    /// @param appendBytesMax the largest single append of a log
    public LogWriter(Path root, Path journal, int appendBytesMax, Listener listener)
            throws IOException {
        SyncJournal.replay(journal, root).ifPresentOrElse(fresh::addAll, listener::doubted);
        this.root = root.toAbsolutePath();
        this.listener = listener;
        this.batch = new LogBatch(appendBytesMax + JOURNALED_BYTES_MAX);
        this.journal = new SyncJournal(journal, JOURNAL_BYTES_MAX, housekeeping, listener::failed);
        this.erasing = new Turn(new Chore(this.journal::erase));
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("raft-log")
                        .uncaughtExceptionHandler((_, e) ->
                                listener.failed(new IOException("the log writer thread failed", e)))
                        .start(this::run);
    }

    /// A log's place in the queue.
    public final class Turn {
        private final Log log;
        private final AtomicBoolean waits = new AtomicBoolean();

        private Turn(Log log) {
            this.log = log;
        }

        /// Requests a write. In a batch scope, the writer is notified when that ends.
        public void request() {
            BatchScope.gather(requester, this);
        }

        /// Requests a write immediately, even in a batch scope. For callers that then wait for the
        /// writer.
        public void requestNow() {
            LogWriter.this.request(List.of(this));
        }
    }

    private void request(List<Turn> turns) {
        List<Turn> unqueued = new ArrayList<>(turns.size());
        for (Turn turn : turns) {
            if (turn.waits.compareAndSet(false, true)) {
                unqueued.add(turn);
            }
        }
        if (!unqueued.isEmpty()) {
            requested.add(unqueued);
        }
    }

    public Turn turns(Log log) {
        return new Turn(log);
    }

    /// The time spent on the current batch; 0 if there is none.
    public long busyNanos() {
        Long since = busySinceNanos;
        return since == null ? 0 : System.nanoTime() - since;
    }

    public boolean isOwnThread() {
        return thread.equals(Thread.currentThread());
    }

    /// Has the journal's files drop their copies of earlier appends, in the background.
    public void eraseJournal() {
        erasing.requestNow();
    }

    /// Runs slow background work, such as deleting files, one task at a time.
    public void later(Runnable work) {
        housekeeping.execute(work);
    }

    /// Creates a log file. Call on the writer thread.
    ///
    /// @param first the file's first bytes
    public LogFile create(Path file, ByteBuffer first) throws IOException {
        String name = name(file);
        if (journal.holds(name)) {
            // Data of an earlier file with this name must not be replayed into this one.
            journal.settle();
        }
        return LogFile.create(root, name, first);
    }

    /// Whether journal replay rewrote the file at startup and it has not been opened since. All its
    /// content is then durable.
    public boolean isFresh(Path file) {
        return fresh.contains(name(file));
    }

    /// Opens a log file for appending. Its content must already be durable.
    public LogFile open(Path file) throws IOException {
        fresh.remove(name(file));
        return LogFile.open(root, name(file));
    }

    private String name(Path file) {
        return root.relativize(file.toAbsolutePath()).toString();
    }

    private void run() {
        do {
            taken.clear();
            batch.clear();
            List<Turn> more = write();
            if (sync()) {
                BatchScope.run(() -> taken.forEach(turn -> attempt(turn, turn.log::synced)));
            }
            if (!more.isEmpty()) {
                request(more);
            }
        } while (!taken.contains(last));
    }

    private List<Turn> write() {
        List<Turn> more = new ArrayList<>();
        busySinceNanos = null;
        List<Turn> first = take();
        busySinceNanos = System.nanoTime();
        taken.addAll(first);
        for (int left = requested.size(); left > 0; left--) {
            taken.addAll(requested.remove());
        }
        for (Turn turn : taken) {
            turn.waits.set(false);
            attempt(
                    turn,
                    () -> {
                        if (turn.log.write(batch)) {
                            more.add(turn);
                        }
                    });
        }
        return more;
    }

    private List<Turn> take() {
        while (true) {
            try {
                return requested.take();
            } catch (InterruptedException e) {
                // Interrupts are not used to stop this thread.
                LOG.warn("the thread that writes logs was interrupted", e);
            }
        }
    }

    private boolean sync() {
        long begun = System.nanoTime();
        try {
            batch.end();
            List<LogFile> logs = batch.logs();
            if (logs.isEmpty()) {
                return true;
            }
            boolean together =
                    (logs.size() > 1 || batch.length() <= SMALL_BYTES_MAX)
                            && batch.length() <= journaledBytesMax(logs.size())
                            && journal.append(batch);
            if (!together) {
                for (LogFile log : logs) {
                    log.force();
                }
            }
            listener.synced(logs.size(), System.nanoTime() - begun);
            return true;
        } catch (IOException | RuntimeException | Error e) {
            taken.forEach(turn -> turn.log.failed(e));
            return false;
        }
    }

    /// The limit grows with the number of logs, because syncing each one separately takes longer
    /// and even more writes queue up meanwhile.
    private static int journaledBytesMax(int logs) {
        return Math.max(JOURNALED_BYTES_MAX, logs * JOURNALED_BYTES_OF_LOG);
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void attempt(Turn turn, Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException | Error e) {
            turn.log.failed(e);
        }
    }

    /// Call after all logs are closed.
    @Override
    public void close() throws IOException {
        last.requestNow();
        try {
            boolean ended = thread.join(CLOSE_TIME_MAX);
            housekeeping.shutdown();
            if (!ended
                    || !housekeeping.awaitTermination(
                            CLOSE_TIME_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("logs are still being written after " + CLOSE_TIME_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while logs were being closed", e);
        }
        journal.close();
    }

    /// A turn on the writer thread that appends nothing.
    private record Chore(Runnable work) implements Log {
        @Override
        public boolean write(LogBatch batch) {
            work.run();
            return false;
        }

        @Override
        public void synced() {}

        @Override
        public void failed(Throwable cause) {}
    }
}
