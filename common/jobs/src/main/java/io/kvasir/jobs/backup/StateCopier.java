package io.kvasir.jobs.backup;

import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.HistoryMarks;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.MarkStateRequest;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// A router's loop that copies the control plane's state to the default archive: the partition map,
/// and the users and settings (decision 62). One thread runs it.
///
/// A round runs when something has changed, and at least once in an interval:
///
/// 1. It takes the router's map and configuration.
/// 2. It lists the archive's markers, and has the control plane check them. The response names the
///    history, which is a new one if the control plane has gone back, and a marker for its state.
/// 3. It stores that marker, and then the copies, under the number of the history.
///
/// Invariant: each copy in the archive is covered by a marker that was committed after it was
/// taken. A router that is merely behind therefore stores an old copy, and begins no history. Below
/// level 12 there are no markers. If the archive has some, the copies go into the next history.
///
/// Once the map of a new history is archived, it looks after the [AbandonedTables].
final class StateCopier {
    /// The longest recovery period.
    private static final long ABANDONED_MS = Duration.ofDays(35).toMillis();

    private final BackupContext context;
    private final Function<MarkStateRequest, MarkStateResponse> controlPlane;
    private final Supplier<Optional<ArchiveMarks.Listing>> checkedMarks;
    private Optional<HistoryMarks> settled = Optional.empty();
    private List<?> settledFor = List.of();
    private long expiredHistory;
    private List<?> compared = List.of();
    private List<?> copiedMap = List.of();
    private List<?> copiedConfig = List.of();

    /// The last copy that was written. After a rotation, the archive's no longer vouches for
    /// itself.
    private ClusterConfig carried = ClusterConfig.getDefaultInstance();

    /// Its history and location. Another archive may belong to a former administrator.
    private List<?> carriedFor = List.of();

    private long adoptedHistory;
    private Optional<AbandonedTables> abandoned = Optional.empty();
    private long archivedHistory;
    private volatile Optional<HealthProblem> problem = Optional.empty();

    StateCopier(BackupContext context, Function<MarkStateRequest, MarkStateResponse> controlPlane) {
        this(context, controlPlane, Optional::empty);
    }

    /// @param checkedMarks a recent listing of the default archive's marks, if there is one
    StateCopier(
            BackupContext context,
            Function<MarkStateRequest, MarkStateResponse> controlPlane,
            Supplier<Optional<ArchiveMarks.Listing>> checkedMarks) {
        this.checkedMarks = checkedMarks;
        this.context = context;
        this.controlPlane = controlPlane;
    }

    /// @param config empty if the cluster holds none
    /// @param configStore the default archive, with the key that may encrypt secrets
    void copy(ClusterMap map, ClusterConfig config, Supplier<BackupStore> configStore) {
        Map<String, BackupStore> stores = context.stores();
        if (stores.isEmpty() || !map.isComplete() || map.cluster() == 0) {
            return;
        }
        List<?> inputs =
                List.of(stores, map, config, context.nowMs() / context.interval().toMillis());
        if (!inputs.equals(compared)) {
            copyChanges(stores, map, config, configStore);
            compared = inputs;
        }
        abandoned.ifPresent(tables -> tables.adoptNext(map));
    }

    private void copyChanges(
            Map<String, BackupStore> stores,
            ClusterMap map,
            ClusterConfig config,
            Supplier<BackupStore> configStore) {
        BackupStore store = context.store("");
        HistoryMarks marks = marks(store, map.cluster(), List.of(stores, map, config));
        MarkStateResponse state = mark(marks);
        settled =
                Optional.of(marks).filter(_ -> marks.isOnly(state.getHistory(), state.getMarker()));
        long history = state.getHistory();
        boolean isMarked = state.getMarker() != 0 || !marks.markers().isEmpty();
        List<?> mapContent = List.of(stores, history, map.version(), List.copyOf(map.tables()));
        List<?> configContent = List.of(stores, history, config);
        try {
            if (!mapContent.equals(copiedMap)
                    && (!isMarked || map.version() <= state.getMapVersion())) {
                MapCopies.write(store, history, map.toUpdate());
                copiedMap = mapContent;
            }
            if (!configContent.equals(copiedConfig) && (!isMarked || isCovered(config, state))) {
                if (config.getCluster() == 0 || write(configStore.get(), config, state)) {
                    copiedConfig = configContent;
                }
            }
            if (mapContent.equals(copiedMap) && configContent.equals(copiedConfig)) {
                archivedHistory = history;
            }
        } finally {
            problem =
                    Reverts.ofControlPlane(
                            state.getRecovered() ? 0 : state.getBeganAtMs(),
                            archivedHistory == history,
                            context.nowMs());
        }
        if (history > 0 && mapContent.equals(copiedMap)) {
            expireAbandoned(store, map, state);
        }
    }

    Optional<HealthProblem> problem() {
        return problem;
    }

    /// Lists the markers, unless the last round left them alone and nothing has changed since.
    private HistoryMarks marks(BackupStore store, long cluster, List<?> inputs) {
        Optional<HistoryMarks> known =
                settled.filter(marks ->
                        inputs.equals(settledFor)
                                && checkedMarks.get().filter(marks::agreesWith).isPresent());
        settled = Optional.empty();
        settledFor = inputs;
        return known.orElseGet(() -> new HistoryMarks(store, cluster));
    }

    private MarkStateResponse mark(HistoryMarks marks) {
        MarkStateResponse state =
                controlPlane.apply(
                        MarkStateRequest.newBuilder()
                                .setHistory(marks.history())
                                .addAllMarkers(marks.markers())
                                .build());
        if (state.getMarker() != 0) {
            marks.replaceWith(state.getHistory(), state.getMarker());
        }
        // A control plane of an earlier release reports no time.
        return state.getHistory() > marks.history() && state.getBeganAtMs() == 0
                ? state.toBuilder().setBeganAtMs(context.nowMs()).build()
                : state;
    }

    /// A recovered control plane can have older users than the archive, from which a take-over or
    /// `cluster restore-config` has yet to restore them. Its copies must not hide those.
    ///
    /// @return false if a newer copy has a retired key, and stays the newest
    private boolean write(BackupStore store, ClusterConfig config, MarkStateResponse state) {
        List<?> target = List.of(state.getHistory(), store.location());
        if (!state.getRecovered() || !carriedFor.equals(target)) {
            carried = ClusterConfig.getDefaultInstance();
            carriedFor = target;
        }
        Optional<ClusterConfig> copy =
                state.getRecovered()
                        ? ConfigCopies.withNewer(store, ConfigCopies.withNewer(carried, config))
                        : Optional.of(config);
        copy.ifPresent(newest -> {
            ConfigCopies.write(store, state.getHistory(), newest);
            carried = newest;
        });
        return copy.isPresent();
    }

    private static boolean isCovered(ClusterConfig config, MarkStateResponse state) {
        return config.getUsers().getVersion() <= state.getUsersVersion()
                && config.getSettings().getVersion() <= state.getSettingsVersion();
    }

    private void expireAbandoned(BackupStore store, ClusterMap map, MarkStateResponse state) {
        long history = state.getHistory();
        if (adoptedHistory != history) {
            abandoned =
                    Optional.of(
                            new AbandonedTables(
                                    context,
                                    MapCopies.abandoned(store, map.cluster(), history),
                                    map,
                                    state.getBeganAtMs()));
            adoptedHistory = history;
        }
        if (state.getBeganAtMs() > 0
                && expiredHistory != history
                && context.tables().clockSkewMs().isPresent()
                && context.nowMs() - state.getBeganAtMs() > ABANDONED_MS) {
            MapCopies.deleteAbandoned(store, map.cluster(), history);
            if (archivedHistory == history) {
                ConfigCopies.deleteAbandoned(store, map.cluster(), history);
                expiredHistory = history;
            }
        }
    }
}
