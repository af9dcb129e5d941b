package org.apache.ratis.server.raftlog.segmented;

import io.kvasir.files.DiskProbe;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.Invariant;
import io.kvasir.replication.internals.PrivateMember;
import io.kvasir.replication.log.LogBatch;
import io.kvasir.replication.log.LogFile;
import io.kvasir.replication.log.LogWriter;
import io.kvasir.replication.probe.Probe;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog.Task;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.SegmentFileInfo;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.TruncationSegments;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.DataBlockingQueue;
import org.jspecify.annotations.Nullable;

/// A log worker that writes Ratis's file format on the server's shared writer thread, so that one
/// sync covers many logs (decision 26). Ratis's own code reads the files.
public final class SharedLogWorker extends SegmentedRaftLogWorker implements LogWriter.Log {
    private static final long CLOSE_SECONDS_MAX = 30;

    private final RaftServer.Division server;
    private final RaftStorage storage;
    private final Runnable indexFlushed;
    private final LogWriter writer;
    private final LogWriter.Turn turns;

    /// Pending tasks, in order. Bounded: an append blocks while it is full.
    private final DataBlockingQueue<Task> waiting;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile long flushIndex;
    private volatile long evictIndex;
    private volatile boolean closing;

    /// Once set, nothing more is written.
    private volatile @Nullable IOException failure;

    /// The latest deletion of segments.
    private volatile CompletableFuture<?> purged = CompletableFuture.completedFuture(null);

    /// Guarded by the log's lock.
    private boolean discarding;

    // Confined to the writer thread once the log is open.
    private final CRC32C checksum = new CRC32C();

    /// Entries that are written but not yet durable.
    private final Queue<Entry> written = new ArrayDeque<>();

    private long lastWritten;
    private @Nullable LogFile file;

    private SharedLogWorker(
            RaftGroupMemberId member,
            RaftServer.Division server,
            RaftStorage storage,
            RaftProperties properties,
            SegmentedRaftLogMetrics metrics,
            Runnable indexFlushed,
            LogWriter writer) {
        super(member, server.getStateMachine(), indexFlushed, server, storage, properties, metrics);
        // Releases the superclass's buffer and thread.
        super.close();
        this.server = server;
        this.storage = storage;
        this.indexFlushed = indexFlushed;
        this.writer = writer;
        this.turns = writer.turns(this);
        this.waiting =
                new DataBlockingQueue<>(
                        member,
                        RaftServerConfigKeys.Log.queueByteLimit(properties),
                        RaftServerConfigKeys.Log.queueElementLimit(properties),
                        Task::getSerializedSize);
    }

    /// Makes `writer` write the log. Call before the log is opened.
    ///
    /// @param indexFlushed runs whenever the flush index advances
    static SharedLogWorker install(
            SegmentedRaftLog log,
            RaftServer.Division server,
            Runnable indexFlushed,
            LogWriter writer) {
        ((SegmentedRaftLogWorker) PrivateMember.LOG_WORKER.get(log)).close();
        SharedLogWorker worker =
                new SharedLogWorker(
                        server.getMemberId(),
                        server,
                        server.getRaftStorage(),
                        server.getRaftServer().getProperties(),
                        log.getRaftLogMetrics(),
                        indexFlushed,
                        writer);
        PrivateMember.LOG_WORKER.set(log, worker);
        SharedEviction.install(log, writer);
        return worker;
    }

    @Override
    void start(long latestIndex, long latestEvictable, @Nullable File openSegment)
            throws IOException {
        lastWritten = latestIndex;
        flushIndex = latestIndex;
        evictIndex = latestEvictable;
        if (openSegment != null) {
            file = writer.open(openSegment.toPath());
        }
    }

    @Override
    long getFlushIndex() {
        return flushIndex;
    }

    @Override
    long getSafeCacheEvictIndex() {
        return evictIndex;
    }

    @Override
    boolean isAlive() {
        return !closing && failure == null;
    }

    boolean isHalfEmpty() {
        int tasks = waiting.getNumElements();
        return tasks == 0
                || (tasks <= waiting.getElementLimit() / 2
                        && waiting.getNumBytes() <= waiting.getByteLimit() / 2);
    }

    /// @return a future that completes when everything now in the log is durable
    CompletableFuture<Long> flush() {
        return add(new FileChange(flushIndex, () -> {})).getFuture();
    }

    // --- called under the log's lock

    @Override
    Task writeLogEntry(LogEntryProto entry, @Nullable TransactionContext context) {
        return add(new Entry(entry));
    }

    @Override
    void startLogSegment(long first) {
        add(new FileChange(first, () -> begin(first)));
    }

    @Override
    void rollLogSegment(LogSegment full) {
        closeLogSegment(full);
        startLogSegment(full.getEndIndex() + 1);
    }

    @Override
    void closeLogSegment(LogSegment full) {
        long first = full.getStartIndex();
        long last = full.getEndIndex();
        add(new FileChange(last, () -> finish(first, last)));
    }

    /// Runs a truncation that may remove committed entries, because a snapshot has replaced them.
    void discard(Supplier<CompletableFuture<Long>> truncation) {
        discarding = true;
        try {
            var _ = truncation.get();
        } finally {
            discarding = false;
        }
    }

    @Override
    Task truncate(TruncationSegments segments, long index) {
        long committed =
                discarding
                        ? RaftLog.INVALID_LOG_INDEX
                        : server.getRaftLog().getLastCommittedIndex();
        // The writer thread throws, which fails the log and all later writes.
        Change change =
                () -> {
                    if (index <= committed) {
                        throw Invariant.LOG_TRUNCATION.violated(
                                "truncating from " + index + ", with " + committed + " committed");
                    }
                    truncate(segments);
                };
        return add(new FileChange(index, change));
    }

    @Override
    Task purge(TruncationSegments segments) {
        return add(new Purge(segments));
    }

    /// Continues the log after a snapshot that ends at this index.
    @Override
    void syncWithSnapshot(long lastIndex) {
        add(new FileChange(lastIndex, () -> flushed(Math.max(lastWritten, lastIndex))));
    }

    private Task add(Task task) {
        if (!waiting.offer(task)) {
            turns.requestNow();
            awaitCapacity(task);
        }
        turns.request();
        return task;
    }

    private void awaitCapacity(Task task) {
        boolean interrupted = false;
        while (true) {
            try {
                if (waiting.offer(task, ONE_SECOND)) {
                    break;
                }
                if (!isAlive()) {
                    throw new IllegalStateException(this + " has ended before " + task);
                }
            } catch (InterruptedException e) {
                // The in-memory log has already changed, so the task must be queued.
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    void close() {
        closing = true;
        if (writer.isOwnThread()) {
            end();
            return;
        }
        turns.requestNow();
        try {
            closed.get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            purged.get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("{} was not closed in time", this, e);
        }
    }

    // --- on the writer thread

    @Override
    public boolean write(LogBatch batch) throws IOException {
        IOException past = failure;
        if (past != null) {
            drop(past);
        }
        for (Task next = waiting.peek(); next != null; next = waiting.peek()) {
            if (next instanceof Entry entry) {
                if (!append(entry, batch)) {
                    return true;
                }
            } else if (written.isEmpty()) {
                next.execute();
            } else {
                // A file change waits until all earlier writes are durable.
                return true;
            }
            waiting.poll();
        }
        if (closing && written.isEmpty()) {
            end();
        }
        return !written.isEmpty() && closing;
    }

    /// Encodes an entry in Ratis's format: the length as a varint, the entry, and the CRC-32C of
    /// both.
    ///
    /// @return false if the batch is full
    private boolean append(Entry entry, LogBatch batch) throws IOException {
        LogFile open = file;
        if (open == null || entry.getEndIndex() != lastWritten + 1) {
            throw new IllegalStateException(this + ": " + entry + " came after " + lastWritten);
        }
        int size = entry.getSerializedSize();
        int length = CodedOutputStream.computeUInt32SizeNoTag(size) + size;
        ByteBuffer out = batch.append(open, length + Integer.BYTES);
        if (out == null) {
            return false;
        }
        int start = out.position();
        CodedOutputStream encoder = CodedOutputStream.newInstance(out);
        encoder.writeUInt32NoTag(size);
        entry.proto.writeTo(encoder);
        encoder.flush();
        checksum.reset();
        checksum.update(out.position(start).limit(start + length));
        out.limit(out.capacity()).putInt((int) checksum.getValue());
        lastWritten = entry.getEndIndex();
        written.add(entry);
        return true;
    }

    @Override
    public void synced() {
        if (!written.isEmpty()) {
            flushed(lastWritten);
            for (Entry next = written.poll(); next != null; next = written.poll()) {
                next.completeFuture();
            }
        }
    }

    private void flushed(long index) {
        lastWritten = index;
        flushIndex = index;
        indexFlushed.run();
    }

    @Override
    public void failed(Throwable cause) {
        IOException error = new IOException(this + " failed after " + flushIndex, cause);
        if (failure == null) {
            failure = error;
            // The failure of a closed, possibly deleted, log is harmless.
            if (!closing) {
                server.getStateMachine().event().notifyLogFailed(error, null);
            }
        }
        drop(error);
        if (closing) {
            // This may have been the turn that was to close the log.
            end();
        }
    }

    private void drop(IOException error) {
        for (Entry next = written.poll(); next != null; next = written.poll()) {
            next.failed(error);
        }
        for (Task next = waiting.poll(); next != null; next = waiting.poll()) {
            next.failed(error);
        }
    }

    /// Creates a segment. This also makes the renames and deletions of `finish` and `truncate`
    /// durable, before any later entry is acknowledged.
    private void begin(long first) throws IOException {
        file =
                writer.create(
                        LogSegmentStartEnd.valueOf(first).getFile(storage).toPath(),
                        SegmentedRaftLogFormat.getHeaderBytebuffer());
    }

    private void finish(long first, long last) throws IOException {
        closeFile();
        Path open = LogSegmentStartEnd.valueOf(first).getFile(storage).toPath();
        if (last < first) {
            delete(open);
        } else {
            DiskProbe.CHANGING.reached(open);
            Files.move(open, LogSegmentStartEnd.valueOf(first, last).getFile(storage).toPath());
        }
        evictIndex = Math.max(evictIndex, last);
    }

    private void truncate(TruncationSegments segments) throws IOException {
        Probe.LOG_TRUNCATED.reached();
        closeFile();
        long last = lastWritten;
        // The list is ordered newest first.
        for (SegmentFileInfo deleted : segments.getToDelete()) {
            delete(deleted.getFile(storage).toPath());
            last = deleted.getStartIndex() - 1;
        }
        SegmentFileInfo cut = segments.getToTruncate();
        if (cut != null) {
            // Rename first, and durably: a segment with more entries than its name says is valid,
            // but one with fewer is corrupt.
            Path path = cut.getNewFile(storage).toPath();
            DurableFiles.rename(cut.getFile(storage).toPath(), path);
            DiskProbe.CHANGING.reached(path);
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(cut.getTargetLength()).force(true);
            }
            last = cut.getNewEndIndex();
        }
        evictIndex = last;
        flushed(last);
    }

    private static void delete(Path segment) throws IOException {
        DiskProbe.CHANGING.reached(segment);
        Files.delete(segment);
    }

    private void closeFile() throws IOException {
        LogFile open = file;
        if (open != null) {
            file = null;
            open.close();
        }
    }

    private void end() {
        try {
            closeFile();
        } catch (IOException e) {
            LOG.warn("{}: its file could not be closed", this, e);
        }
        closed.complete(null);
    }

    private static final class Entry extends Task {
        private final LogEntryProto proto;

        Entry(LogEntryProto proto) {
            this.proto = proto;
        }

        @Override
        void execute() {
            throw new IllegalStateException(this + " is written with others");
        }

        @Override
        long getEndIndex() {
            return proto.getIndex();
        }

        @Override
        int getSerializedSize() {
            return proto.getSerializedSize();
        }
    }

    private interface Change {
        void run() throws IOException;
    }

    private static final class FileChange extends Task {
        private final long index;
        private final Change change;

        FileChange(long index, Change change) {
            this.index = index;
            this.change = change;
        }

        @Override
        void execute() throws IOException {
            change.run();
            completeFuture();
        }

        @Override
        long getEndIndex() {
            return index;
        }
    }

    /// The deletion of segment files that are no longer needed.
    private final class Purge extends Task {
        private final TruncationSegments segments;

        Purge(TruncationSegments segments) {
            this.segments = segments;
        }

        @Override
        void execute() {
            purged = getFuture().handle((_, _) -> null);
            writer.later(this::deleteSegments);
        }

        private void deleteSegments() {
            try {
                // Ratis has saved the log's configuration to a file; make that rename durable.
                DurableFiles.syncDirectory(storage.getStorageDir().getCurrentDir().toPath());
                // The list is ordered newest first; delete the oldest first.
                for (SegmentFileInfo deleted : List.of(segments.getToDelete()).reversed()) {
                    delete(deleted.getFile(storage).toPath());
                }
                completeFuture();
            } catch (IOException e) {
                failed(e);
            }
        }

        @Override
        long getEndIndex() {
            return segments.maxEndIndex();
        }
    }
}
