package io.kvasir.control.log;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.StateCodec;
import io.kvasir.model.Bytes;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.SnapshotMembers;
import io.kvasir.replication.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// The state machine of the control plane's Raft group. The state is immutable, so readers need no
/// lock and a flush can write it while entries keep being applied.
public final class ControlStateMachine implements StateMachine, AutoCloseable {
    private final SnapshotStore file;
    private final StateSource source;
    private final Executor writer;
    private volatile Runnable onChange = () -> {};
    private volatile Consumer<Leadership> onLeadership = leadership -> {};
    private volatile Applied applied;
    private volatile LogPosition durable;

    /// @param writer writes the snapshots one at a time; closed with the state machine
    public ControlStateMachine(SnapshotStore file, StateSource source, Executor writer)
            throws IOException {
        Applied start = file.read();
        this.writer = writer;
        this.file = file;
        this.source = source;
        this.applied = start;
        this.durable = start.position();
    }

    /// Opens the state machine from the snapshot in `directory`, if there is one.
    ///
    /// @throws CorruptSnapshotException if the snapshot is corrupt
    public static ControlStateMachine open(Path directory, StateSource source) throws IOException {
        return new ControlStateMachine(
                new SnapshotFile(directory),
                source,
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name("control-snapshot").factory()));
    }

    /// Registers listeners, which run on the apply thread after each change and must not block.
    /// Call this before opening the log.
    public void listen(Runnable changed, Consumer<Leadership> leadership) {
        this.onChange = changed;
        this.onLeadership = leadership;
    }

    public Applied applied() {
        return applied;
    }

    public ClusterState state() {
        return applied.state();
    }

    /// The state as a checksummed snapshot, which other members fetch through `StateSource`.
    ///
    /// @param membershipAt the group's members at an index
    public StateSource.Copy copy(LongFunction<Bytes> membershipAt) {
        Applied now = applied;
        Bytes membership = membershipAt.apply(now.position().index());
        return new StateSource.Copy(Bytes.ofOwned(SnapshotFile.encode(now)), membership);
    }

    @Override
    public LogPosition durablePosition() {
        return durable;
    }

    @Override
    public Outcome apply(LogPosition position, Bytes bytes) {
        ClusterState state = applied.state();
        StateCodec.Entry entry = StateCodec.entry(bytes);
        EntryStamp due = state.lastEntry().next(position.term());
        if (!entry.stamp().equals(due)) {
            applied = new Applied(position, state);
            return new Outcome.Ignored(
                    "the entry has stamp " + entry.stamp() + "; expected " + due);
        }
        applied = new Applied(position, state.apply(entry.stamp(), entry.records()));
        onChange.run();
        return Outcome.Applied.WITHOUT_RESULT;
    }

    @Override
    public void skip(LogPosition position) {
        applied = new Applied(position, applied.state());
    }

    @Override
    public CompletableFuture<LogPosition> flush() {
        Applied now = applied;
        return CompletableFuture.supplyAsync(() -> write(now), writer);
    }

    private LogPosition write(Applied snapshot) {
        try {
            if (snapshot.position().compareTo(durable) > 0) {
                file.write(snapshot);
                durable = snapshot.position();
            }
            return durable;
        } catch (IOException e) {
            throw new UncheckedIOException("The control plane's snapshot cannot be written", e);
        }
    }

    @Override
    public LogPosition install(Member from, LogPosition atLeast, SnapshotMembers members)
            throws IOException {
        StateSource.Copy pulled = source.pull(from, atLeast);
        Applied copy = SnapshotFile.decode(pulled.state().array());
        if (copy.position().compareTo(atLeast) < 0) {
            throw new IOException(
                    from.replica()
                            + " sent a snapshot at index "
                            + copy.position().index()
                            + "; at least "
                            + atLeast.index()
                            + " is needed");
        }
        members.save(copy.position(), pulled.membership());
        CompletableFuture.supplyAsync(() -> write(copy), writer).join();
        applied = copy;
        onChange.run();
        return copy.position();
    }

    @Override
    public void onLeadership(Leadership leadership) {
        onLeadership.accept(leadership);
    }

    @Override
    public void close() {
        if (writer instanceof ExecutorService thread) {
            thread.close();
        }
    }
}
