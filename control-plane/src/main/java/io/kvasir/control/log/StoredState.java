package io.kvasir.control.log;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.StateRecord;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Bytes;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ratis.storage.StoredLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A reader of a stopped control plane's snapshot and log, for disaster recovery. It changes no
/// file.
public final class StoredState {
    private ClusterState state;

    /// The state before the last entry. A leader evaluates an entry on committed state, so only the
    /// last can be uncommitted.
    private ClusterState committed;

    StoredState(ClusterState snapshot) {
        state = snapshot;
        committed = snapshot;
    }

    /// Returns the data directory for a path that names either the directory itself or the snapshot
    /// file in it.
    public static Optional<Path> directory(Path path) {
        return path.endsWith(SnapshotFile.NAME)
                ? Optional.ofNullable(path.toAbsolutePath().getParent())
                : Optional.of(path).filter(Files::isDirectory);
    }

    /// @param warnings receives the corruption that makes the result older than it could be
    /// @return an empty state if the directory holds none
    public static ClusterState read(Path directory, Consumer<String> warnings) throws IOException {
        Applied snapshot = snapshot(directory.resolve(SnapshotFile.NAME), warnings);
        StoredState stored = new StoredState(snapshot.state());
        if (!StoredLog.read(
                directory.resolve("raft"),
                GroupId.CONTROL_PLANE,
                snapshot.position().index(),
                stored::apply)) {
            warnings.accept("the log in " + directory + " has a gap; later changes are missing");
        }
        return stored.result();
    }

    private static Applied snapshot(Path file, Consumer<String> warnings) throws IOException {
        try {
            return SnapshotFile.decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return Applied.NOTHING;
        } catch (CorruptSnapshotException e) {
            warnings.accept(file + ": " + e.getMessage() + "; using the log alone");
            return Applied.NOTHING;
        }
    }

    void apply(LogPosition position, Bytes bytes) {
        StateCodec.Entry entry = StateCodec.entry(bytes);
        if (entry.stamp().equals(state.lastEntry().next(position.term()))) {
            committed = state;
            state = state.apply(entry.stamp(), entry.records());
        }
    }

    /// Returns the state, but without the last entry's deletions of tables and changes of their
    /// rules, such as TTL. That entry may never have committed, so applying those could destroy the
    /// items of a table that stayed in use. If they did take effect, the nodes report them during
    /// the recovery.
    ClusterState result() {
        List<StateRecord> kept = new ArrayList<>();
        committed
                .tables()
                .forEach((name, before) -> {
                    TableEntry after = state.presentTable(name).orElse(null);
                    if (!before.isDeleted()
                            && (after == null || after.rulesVersion() != before.rulesVersion())) {
                        kept.add(new StateRecord.TablePut(before));
                    }
                });
        return kept.isEmpty() ? state : state.apply(state.lastEntry(), kept);
    }
}
