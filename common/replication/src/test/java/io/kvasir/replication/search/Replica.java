package io.kvasir.replication.search;

import io.kvasir.files.DiskProbe;
import io.kvasir.model.Bytes;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.SnapshotMembers;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.ratis.Divisions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;

/// One replica in one incarnation of a server. Its state is a hash of all entries, and it shows
/// everything that it sees to the group's [Ledger] and [Rules].
final class Replica implements StateMachine {
    record State(LogPosition position, long hash) {
        static final State EMPTY = new State(LogPosition.NONE, 0);
    }

    private final Group group;
    private final Server.Incarnation process;
    private final ReplicaId id;

    /// The state that survives a crash.
    private final AtomicReference<State> durable;

    private volatile State state;
    private volatile SnapshotProgress progress = SnapshotProgress.WAITING;
    private volatile long wantedIndex;

    /// Null until the replica has started.
    volatile ReplicatedLog log;

    volatile boolean removed;

    Replica(Group group, Server.Incarnation process, AtomicReference<State> durable) {
        this.group = group;
        this.process = process;
        this.id = process.id();
        this.durable = durable;
        this.state = durable.get();
    }

    ReplicaId id() {
        return id;
    }

    boolean isAlive() {
        return process.isAlive() && !removed && !process.isReverted();
    }

    long appliedIndex() {
        return state.position().index();
    }

    Optional<RaftServer.Division> division() {
        return Divisions.of(process.raft(), group.id);
    }

    @Override
    public LogPosition durablePosition() {
        return durable.get().position();
    }

    @Override
    public Outcome apply(LogPosition position, Bytes entry) {
        advance(position, ByteBuffer.wrap(entry.array()).getLong());
        return Outcome.Applied.WITHOUT_RESULT;
    }

    @Override
    public void skip(LogPosition position) {
        advance(position, 0);
    }

    private void advance(LogPosition position, long write) {
        State before = state;
        state =
                new State(
                        position, (before.hash() + write + position.term()) * 0x9e3779b97f4a7c15L);
        if (isAlive()) {
            group.ledger.applied(id, position, write, state.hash());
            group.rules.relies(id.toString(), position);
            division()
                    .ifPresent(own -> group.rules.uses(id.toString(), position, own.getRaftConf()));
        }
    }

    @Override
    public CompletableFuture<LogPosition> flush() {
        State flushed = state;
        int millis = ThreadLocalRandom.current().nextInt(30);
        return CompletableFuture.supplyAsync(
                () -> {
                    store(flushed);
                    return flushed.position();
                },
                CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
    }

    /// Like a real store, it ends the process if a write fails.
    private void store(State next) {
        try {
            process.reached(DiskProbe.CHANGING);
            durable.updateAndGet(
                    last -> last.position().compareTo(next.position()) < 0 ? next : last);
            group.rules.at(id.toString(), own -> own.synced(next.position()));
            process.reached(DiskProbe.SYNCED);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public LogPosition install(Member source, LogPosition atLeast, SnapshotMembers members)
            throws IOException {
        wantedIndex = 0;
        try {
            transfer(source);
            Replica sender = group.replica(source.replica());
            State snapshot = sender == null ? State.EMPTY : sender.state;
            if (sender == null
                    || snapshot.position().compareTo(atLeast) < 0
                    || snapshot.position().index() == 0) {
                throw new IOException(source + " has no snapshot at " + atLeast);
            }
            Bytes membership = sender.log.membershipAt(snapshot.position().index());
            progress = new SnapshotProgress(snapshot.position().index(), 1);
            transfer(source);
            if (snapshot.position().index() < wantedIndex) {
                throw new IOException("the snapshot is outdated");
            }
            members.save(snapshot.position(), membership);
            store(snapshot);
            state = snapshot;
            group.journal.event("snapshots", group.id + " " + id + " at " + snapshot.position());
            return snapshot.position();
        } finally {
            progress = SnapshotProgress.WAITING;
        }
    }

    /// Takes as long as the server's transfers do at the moment, and may fail. It continues if this
    /// replica is removed, as on a node when the removal comes after the last record.
    private void transfer(Member source) throws IOException {
        try {
            Thread.sleep(
                    Duration.ofMillis(
                            ThreadLocalRandom.current().nextInt(process.transferMillisMax())));
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        if (!process.isAlive()
                || process.transfersFail()
                || group.replica(source.replica()) == null) {
            throw new IOException("the transfer from " + source + " has failed");
        }
    }

    @Override
    public SnapshotProgress installProgress() {
        return progress;
    }

    @Override
    public void cancelInstallBefore(long index) {
        wantedIndex = index;
    }

    @Override
    public void onLeadership(Leadership leadership) {
        if (isAlive() && leadership.leader().equals(Optional.of(id))) {
            group.ledger.leads(leadership.term(), id);
            if (leadership.ready()) {
                group.ledger.ready(id, leadership.term(), appliedIndex());
            }
        }
    }

    @Override
    public String toString() {
        return id
                + " "
                + log.status()
                + division()
                        .filter(each -> each.getRaftLog().isOpened())
                        .map(each ->
                                ", log %d to %s, %s"
                                        .formatted(
                                                each.getRaftLog().getStartIndex(),
                                                each.getRaftLog().getLastEntryTermIndex(),
                                                each.getRaftConf()))
                        .orElse("");
    }
}
