package io.kvasir.control.state;

import io.kvasir.model.cluster.Level;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.StateHistory;
import java.util.List;

/// The history that the cluster state belongs to, and the [Markers] that prove it (decision 62).
///
/// Routers copy the map, users and settings to an archive. A control plane that was restored from
/// snapshots uses the same versions again, for other contents. So before a router copies anything,
/// it presents the markers that it finds in the archive, and gets one for the present state. If the
/// state does not know one of them, it has gone back, and begins a history with a higher number.
///
/// A recovered control plane has lost its markers, but its versions continue above all earlier
/// ones. It therefore continues the archive's history.
///
/// @param number 0 for the first
/// @param beganAtMs 0 for the first, and after a recovery
public record History(long number, long beganAtMs, Markers markers) {
    public static final History FIRST = new History(0, 0, Markers.NONE);

    /// A marker is a version of the state, followed by this many random bits.
    private static final int RANDOM_BITS = 24;

    static History fromWire(StateHistory wire) {
        return new History(
                wire.getNumber(), wire.getBeganAtMs(), Markers.fromWire(wire.getMarkers()));
    }

    StateHistory toWire() {
        return StateHistory.newBuilder()
                .setNumber(number)
                .setBeganAtMs(beganAtMs)
                .setMarkers(markers.toWire())
                .build();
    }

    /// Commits nothing if the newest marker is still that of the present state.
    static Evaluation mark(ClusterState state, Command.MarkState command) {
        if (!state.level().has(Level.REVERTED_DISKS) || state.isRecoverable()) {
            return Evaluation.unchanged(new Reply.Done());
        }
        History own = state.history();
        History next = own.after(command, state.config().recoveredVersion());
        if (next.number == own.number && version(own.markers.newest()) >= state.version()) {
            return Evaluation.unchanged(new Reply.Done());
        }
        long marker =
                (state.version() + 1) << RANDOM_BITS
                        | command.random() >>> (Long.SIZE - RANDOM_BITS);
        return Evaluation.done(
                new StateRecord.HistoryPut(
                        new History(next.number, next.beganAtMs, next.markers.with(marker))));
    }

    private History after(Command.MarkState archived, long recoveredVersion) {
        if (archived.history() < number) {
            return this;
        }
        List<Long> sinceRecovery =
                archived.markers().stream()
                        .filter(marker -> version(marker) >= recoveredVersion)
                        .toList();
        if (sinceRecovery.isEmpty()) {
            return new History(archived.history(), beganAtMs, markers);
        }
        if (archived.history() > number || !sinceRecovery.stream().allMatch(markers::knows)) {
            return new History(archived.history() + 1, archived.now().toEpochMilli(), Markers.NONE);
        }
        return new History(
                number,
                beganAtMs,
                markers.confirming(sinceRecovery.stream().reduce(0L, Math::max)));
    }

    /// The version of the state that the newest marker covers.
    public long markedVersion() {
        return version(markers.newest());
    }

    private static long version(long marker) {
        return marker >>> RANDOM_BITS;
    }
}
