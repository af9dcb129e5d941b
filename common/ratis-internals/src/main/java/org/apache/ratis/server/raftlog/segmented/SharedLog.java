package org.apache.ratis.server.raftlog.segmented;

import io.kvasir.files.DurableFiles;
import io.kvasir.model.Invariant;
import io.kvasir.model.Safeguard;
import io.kvasir.replication.log.LogWriter;
import io.kvasir.replication.probe.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.IOUtils;

/// A wrapper of Ratis's log that is written by the server's shared writer thread (decision 26) and
/// adds two durability guarantees.
///
/// Entries that a leader resends are acknowledged only once they are durable. Ratis waits only for
/// entries that were not in the log yet.
///
/// A replica uses only a term and vote that are durable, also after a failed write or a restart.
///
/// The replica's [Configurations] follow every change of the log.
///
/// A replica that was removed from this disk before starts in the term of its [Tombstone].
public final class SharedLog implements RaftLog {
    /// The injection points at which tests check a leader's configurations, and each commit.
    public static final String CONFIGURING = "SharedLog.configure";

    public static final String COMMITTED = "SharedLog.commit";

    /// The body of an entry that begins a new segment, so that all earlier entries can be purged.
    /// Ratis takes it for a commit index that says nothing.
    public static final MetadataProto BOUNDARY =
            MetadataProto.newBuilder().setCommitIndex(RaftLog.INVALID_LOG_INDEX).build();

    /// A source of delays for a follower's acknowledgements.
    public interface Backpressure {
        /// Returns what the acknowledgement of the entries just appended must wait for.
        Optional<CompletableFuture<Long>> delay(RaftLog log);
    }

    private final SegmentedRaftLog log;
    private final Backpressure backpressure;
    private final SharedLogWorker worker;
    private final RaftServer.Division server;
    private final Tombstone tombstone;
    private final Configurations configurations;
    private final Runnable indexFlushed;

    /// Set before the last entry is read for the next tombstone.
    private volatile boolean closing;

    private volatile TermIndex lastEntryAtClose = TermIndex.INITIAL_VALUE;

    /// @param log a log that is not open yet
    /// @param indexFlushed runs whenever the flush index advances
    public SharedLog(
            SegmentedRaftLog log,
            RaftServer.Division server,
            Runnable indexFlushed,
            LogWriter writer,
            Tombstone tombstone,
            Configurations configurations,
            Backpressure backpressure) {
        this.log = log;
        this.backpressure = backpressure;
        this.tombstone = tombstone;
        this.configurations = configurations;
        this.indexFlushed = indexFlushed;
        this.worker = SharedLogWorker.install(log, server, indexFlushed, writer);
        this.server = server;
    }

    static SegmentedRaftLog segments(RaftLog log) {
        return ((SharedLog) log).log;
    }

    /// The state of the replicas that were removed here before this one.
    public Tombstone tombstone() {
        return tombstone;
    }

    /// The last entry when the log was closed. No later entry was acknowledged.
    public TermIndex lastEntryAtClose() {
        return lastEntryAtClose;
    }

    /// Whether the write queue is at most half full. Never blocks.
    public boolean isHalfEmpty() {
        return worker.isHalfEmpty();
    }

    /// Like [#getNextIndex], but usually without its two locks. It neither waits for a change that
    /// is in progress, nor checks that the log is open.
    public long peekNextIndex() {
        LogSegment open = log.getRaftLogCache().getOpenSegment();
        return open != null && open.hasEntries() ? open.getEndIndex() + 1 : log.getNextIndex();
    }

    /// The caller must exclude concurrent appends.
    public void append(long term, LogEntryProto.Builder entry) {
        try (AutoCloseableLock _ = log.writeLock()) {
            if (entry.hasMetadataEntry() && entry.getMetadataEntry().equals(BOUNDARY)) {
                rollBefore(peekNextIndex());
            }
            var _ = log.appendEntry(entry.setTerm(term).setIndex(peekNextIndex()).build());
        }
    }

    @Override
    public List<CompletableFuture<Long>> append(List<LogEntryProto> entries) {
        Probe.APPEND_ADMITTED.reached();
        List<CompletableFuture<Long>> appended = appendInSegments(entries);
        if (!entries.isEmpty() && !closing) {
            configurations.appended(entries, peekNextIndex());
        }
        if (closing) {
            return List.of(CompletableFuture.failedFuture(new IOException(log + " is closed")));
        }
        boolean allDuplicates = appended.isEmpty() && !entries.isEmpty();
        if (allDuplicates) {
            Probe.APPEND_REPEATED.reached();
        }
        // Do not trust the flush index: with a truncation pending it refers to the old entries.
        List<CompletableFuture<Long>> durable =
                allDuplicates && !Safeguard.REPEATED_APPEND_SYNC.isOff()
                        ? List.of(worker.flush())
                        : appended;
        CompletableFuture<Long> delay =
                entries.isEmpty() ? null : backpressure.delay(this).orElse(null);
        return delay == null ? durable : Stream.concat(durable.stream(), Stream.of(delay)).toList();
    }

    /// Appends as if each boundary had begun a request of its own.
    private List<CompletableFuture<Long>> appendInSegments(List<LogEntryProto> entries) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            LogEntryProto entry = entries.get(i);
            if (entry.hasMetadataEntry() && entry.getMetadataEntry().equals(BOUNDARY)) {
                var appended = new ArrayList<>(appendInSegments(entries.subList(0, i)));
                rollBefore(entry.getIndex());
                appended.addAll(log.append(entries.subList(i, entries.size())));
                return appended;
            }
        }
        return log.append(entries);
    }

    /// Begins a new segment, as Ratis does for a full one. If the log has that index already, the
    /// entry is a duplicate, or truncates the log, which closes the segment too.
    private void rollBefore(long index) {
        try (AutoCloseableLock _ = log.writeLock()) {
            LogSegment open = log.getRaftLogCache().getOpenSegment();
            if (open != null && open.hasEntries() && open.getEndIndex() == index - 1) {
                log.getRaftLogCache().rollOpenSegment(true);
                worker.rollLogSegment(open);
            }
        }
    }

    /// Appends a leader's configuration, which takes effect at once.
    @Override
    public long append(long term, RaftConfiguration proposed) {
        TermIndex last = log.getLastEntryTermIndex();
        boolean beginsTerm = last == null || last.getTerm() < term;
        RaftConfiguration configuration =
                beginsTerm ? configurations.repeatedAt(proposed.getLogEntryIndex()) : proposed;
        if (beginsTerm && !configuration.getPreviousPeers().isEmpty()) {
            Probe.ELECTED_DURING_CHANGE.reached();
        }
        CodeInjectionForTesting.execute(CONFIGURING, server, term, configuration);
        long index = log.append(term, configuration);
        Probe.CONFIGURATION_APPENDED.reached();
        configurations.appended(
                List.of(LogProtoUtils.toLogEntryProto(configuration, term, index)), index + 1);
        // The entry may have been synced already, and judged by the previous quorum. If the leader
        // is now the only member, no response will prompt another look.
        indexFlushed.run();
        return index;
    }

    /// Discards a log that contradicts the snapshot. Ratis would keep the segments that reach
    /// beyond it, and could later send their uncommitted entries to a follower as committed ones.
    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        try (AutoCloseableLock _ = log.writeLock()) {
            TermIndex own = log.getTermIndex(index);
            TermIndex state = server.getStateMachine().getLastAppliedTermIndex();
            // A later state has applied the log's next entry, so the log agrees with the snapshot.
            if (own != null && state.getIndex() == index && state.getTerm() != own.getTerm()) {
                Probe.SNAPSHOT_CONTRADICTS_LOG.reached();
                worker.discard(() -> log.truncate(log.getStartIndex()));
                configurations.truncated(index);
            }
            return log.onSnapshotInstalled(index);
        }
    }

    /// Blocks until the segment files have the names that the log gives them now.
    public void awaitFileChanges() throws IOException {
        var _ = IOUtils.getFromFuture(worker.flush(), () -> log + ": flush");
    }

    /// Called before a vote is requested or granted, and before responding to the leader of a new
    /// term. A failure ends the process: Ratis already has the new term in memory, and would
    /// respond to the next request of that term as if it were durable.
    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        try {
            log.persistMetadata(metadata);
        } catch (IOException e) {
            // A closed, possibly deleted, replica sends no responses.
            if (worker.isAlive()) {
                server.getStateMachine().event().notifyLogFailed(e, null);
            }
            throw e;
        }
    }

    /// Called when a replica starts. It syncs the directory, because the server may have been
    /// killed before it did, and the same term and vote are not written again before they are used.
    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        RaftStorageMetadata metadata = log.loadMetadata();
        Path directory = directory();
        DurableFiles.syncDirectory(directory);
        if (metadata.equals(RaftStorageMetadata.getDefault())) {
            // The log may be new, and so may its directories.
            DurableFiles.syncDirectory(directory.resolve(".."));
            DurableFiles.syncDirectory(directory.resolve("../.."));
        }
        if (metadata.getTerm() < tombstone.term()) {
            Probe.TERM_FROM_TOMBSTONE.reached();
            metadata = RaftStorageMetadata.valueOf(tombstone.term(), server.getId());
            persistMetadata(metadata);
        }
        return metadata;
    }

    @Override
    public CompletableFuture<Long> purge(long suggestedIndex) {
        SnapshotInfo flushed = server.getStateMachine().getLatestSnapshot();
        long durable = flushed == null ? 0 : flushed.getIndex();
        if (suggestedIndex <= durable) {
            return log.purge(suggestedIndex);
        }
        Invariant.Violation violation =
                Invariant.LOG_PURGE.violated(
                        "purging to " + suggestedIndex + ", with " + durable + " flushed");
        server.getStateMachine().event().notifyLogFailed(violation, null);
        return CompletableFuture.failedFuture(violation);
    }

    @Override
    public void close() throws IOException {
        closing = true;
        if (log.isOpened()) {
            TermIndex last = log.getLastEntryTermIndex();
            lastEntryAtClose =
                    last == null ? server.getStateMachine().getLastAppliedTermIndex() : last;
        }
        log.close();
    }

    private Path directory() {
        return server.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    // --- delegated to Ratis

    @Override
    public long append(long term, TransactionContext transaction) throws StateMachineException {
        return log.append(term, transaction);
    }

    @Override
    public long appendMetadata(long term, long commitIndex) {
        return log.appendMetadata(term, commitIndex);
    }

    @Override
    public CompletableFuture<Long> appendEntry(LogEntryProto entry) {
        return log.appendEntry(entry);
    }

    @Override
    public CompletableFuture<Long> appendEntry(LogEntryProto entry, TransactionContext context) {
        return log.appendEntry(entry, context);
    }

    @Override
    public CompletableFuture<Long> truncate(long index) {
        return log.truncate(index);
    }

    @Override
    public void open(long lastIndexInSnapshot, Consumer<LogEntryProto> consumer)
            throws IOException {
        log.open(lastIndexInSnapshot, consumer);
        CachedEntries.releaseLoaded(this);
    }

    @Override
    public boolean isOpened() {
        return log.isOpened();
    }

    @Override
    public TermIndex getTermIndex(long index) {
        return log.getTermIndex(index);
    }

    @Override
    public LogEntryProto get(long index) throws RaftLogIOException {
        return log.get(index);
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        return log.getEntryWithData(index);
    }

    @Override
    public LogEntryHeader[] getEntries(long startIndex, long endIndex) {
        return log.getEntries(startIndex, endIndex);
    }

    @Override
    public long getStartIndex() {
        return log.getStartIndex();
    }

    @Override
    public long getNextIndex() {
        return log.getNextIndex();
    }

    @Override
    public TermIndex getLastEntryTermIndex() {
        return log.getLastEntryTermIndex();
    }

    @Override
    public long getLastCommittedIndex() {
        return log.getLastCommittedIndex();
    }

    @Override
    public boolean updateCommitIndex(long majorityIndex, long currentTerm, boolean isLeader) {
        boolean raised = log.updateCommitIndex(majorityIndex, currentTerm, isLeader);
        if (raised) {
            CodeInjectionForTesting.execute(COMMITTED, server, null);
        }
        return raised;
    }

    @Override
    public long getFlushIndex() {
        return log.getFlushIndex();
    }

    @Override
    public long getSnapshotIndex() {
        return log.getSnapshotIndex();
    }

    @Override
    public void updateSnapshotIndex(long newSnapshotIndex) {
        log.updateSnapshotIndex(newSnapshotIndex);
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return log.getRaftLogMetrics();
    }

    @Override
    public String toString() {
        return log.toString();
    }
}
