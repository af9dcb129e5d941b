package io.kvasir.control.state;

import io.kvasir.model.cluster.Level;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import io.kvasir.proto.internal.v1.StateHistory;
import java.util.Collections;

/// The history that the cluster state belongs to, and the [Markers] that prove it (decision 62).
///
/// Routers copy the map, users and settings to an archive. A control plane that was restored from
/// snapshots uses the same versions again, for other contents. So before a router copies anything,
/// it presents the markers that it finds in the archive, and gets one for the present state. If the
/// state does not know one of them, it has gone back, and begins a history with a higher number.
///
/// A recovered control plane has lost its markers, so it cannot tell whether its map came from a
/// snapshot. It therefore begins a history too, which is not reported as a revert.
///
/// @param number 0 for the first
/// @param beganAtMs 0 for the first
/// @param isRecovered whether it began with a recovery
public record History(long number, long beganAtMs, boolean isRecovered, Markers markers) {
    public static final History FIRST = new History(0, 0, false, Markers.NONE);

    /// A marker is a version of the state, followed by this many random bits.
    private static final int RANDOM_BITS = 24;

    static History fromWire(StateHistory wire) {
        return new History(
                wire.getNumber(),
                wire.getBeganAtMs(),
                wire.getRecovered(),
                Markers.fromWire(wire.getMarkers()));
    }

    StateHistory toWire() {
        return StateHistory.newBuilder()
                .setNumber(number)
                .setBeganAtMs(beganAtMs)
                .setRecovered(isRecovered)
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
        return Evaluation.done(new StateRecord.HistoryPut(next.with(next.markers.with(marker))));
    }

    /// Describes the state after [#mark]. Below level 12 nothing is stored, so markers in the
    /// archive prove a revert or a recovery. The response then has no marker, and names the history
    /// that [#mark] will begin after the upgrade.
    public static MarkStateResponse response(ClusterState state, Command.MarkState archived) {
        boolean isUnmarked = !state.level().has(Level.REVERTED_DISKS) && !state.isRecoverable();
        History history =
                isUnmarked
                        ? state.history().after(archived, state.config().recoveredVersion())
                        : state.history();
        return MarkStateResponse.newBuilder()
                .setHistory(Math.max(history.number, archived.history()))
                .setBeganAtMs(history.beganAtMs)
                .setRecovered(history.isRecovered)
                .setMarker(history.markers.newest())
                .setMapVersion(isUnmarked ? state.version() : history.markedVersion())
                .setUsersVersion(state.config().users().getVersion())
                .setSettingsVersion(state.config().settings().getVersion())
                .build();
    }

    private History after(Command.MarkState archived, long recoveredVersion) {
        if (archived.history() < number || archived.markers().isEmpty()) {
            return this;
        }
        long newest = Collections.max(archived.markers());
        boolean predatesRecovery = version(newest) < recoveredVersion;
        if (archived.history() > number || !archived.markers().stream().allMatch(markers::knows)) {
            return new History(
                    archived.history() + 1,
                    archived.now().toEpochMilli(),
                    predatesRecovery,
                    Markers.NONE);
        }
        return with(markers.confirming(newest));
    }

    private History with(Markers others) {
        return new History(number, beganAtMs, isRecovered, others);
    }

    /// The version of the state that the newest marker covers.
    public long markedVersion() {
        return version(markers.newest());
    }

    private static long version(long marker) {
        return marker >>> RANDOM_BITS;
    }
}
