package io.kvasir.jobs.backup;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.format.Heartbeats.Beat;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The periodic work of routers on an encrypted bucket, each at its own second of the interval.
final class IdleRouters {
    private static final long CLUSTER = 7;
    private static final int INTERVAL_SECONDS = 30;

    /// The routers without a leader.
    final Set<String> cutOff = new HashSet<>();

    private final BackupContext context;
    private final BackupStore store;
    private final List<Router> routers = new ArrayList<>();
    private ClusterMap source = ClusterMap.EMPTY;
    private ClusterMap map = ClusterMap.EMPTY;
    private long seconds;

    IdleRouters(BackupContext context, ObjectStore bucket, int count) {
        this.context = context;
        this.store = new BackupStore(bucket, ArchiveKeys.of(List.of(ArchiveKeys.generate())));
        ArchiveMarks marks = new ArchiveMarks(store, CLUSTER);
        var _ = marks.claim(marks.identify(marks.list()));
        for (int i = 0; i < count; i++) {
            routers.add(new Router("router" + i, i * 7 % INTERVAL_SECONDS));
        }
    }

    /// Runs one second.
    void tick(ClusterMap tables) {
        if (!tables.equals(source)) {
            source = tables;
            MapUpdate.Builder update =
                    tables.toUpdate().toBuilder().setCluster(CLUSTER).setVersion(1).setFull(true);
            update.addPartitionsBuilder().setId(1).setEpoch(1);
            update.addTables(
                    update.getTables(0).toBuilder()
                            .clearManaged()
                            .setName(SystemTableNames.JOBS.value())
                            .setId("jobs")
                            .setKeyspace(100_000));
            map = ClusterMap.EMPTY.updated(update.build());
        }
        seconds++;
        routers.forEach(Router::tick);
    }

    void stop(String id) {
        routers.removeIf(router -> router.id.equals(id));
    }

    List<Beat> heartbeats() {
        return Heartbeats.in(new ArchiveMarks(store, CLUSTER).list());
    }

    void claimAnotherKey() {
        ArchiveMarks marks =
                new ArchiveMarks(
                        store.withKeys(ArchiveKeys.of(List.of(ArchiveKeys.generate()))), CLUSTER);
        var _ = marks.claim(marks.list());
    }

    /// The number of routers that would write to the archive.
    long usable() {
        return routers.stream().filter(router -> router.checked.allowsJobs()).count();
    }

    private final class Router implements CheckedArchive.Writer {
        private final String id;
        private final int startSecond;
        private final CheckedArchive checked =
                new CheckedArchive(
                        "main",
                        store,
                        Optional.of(BackupSetup.getDefaultInstance()),
                        true,
                        () -> CLUSTER,
                        Optional.of(new ArchiveTurns(context.jobs(), "main", Runnable::run)),
                        () -> TimeUnit.SECONDS.toNanos(seconds));
        private final StateCopier copier =
                new StateCopier(
                        context,
                        _ -> MarkStateResponse.newBuilder().setMarker(5).setMapVersion(1).build(),
                        checked::latest);
        private final BackupAges ages =
                new BackupAges(context, () -> map, new SimpleMeterRegistry());

        Router(String id, int startSecond) {
            this.id = id;
            this.startSecond = startSecond;
        }

        void tick() {
            if (seconds >= startSecond) {
                checked.poll(this);
            }
            if (seconds % INTERVAL_SECONDS == startSecond) {
                copier.copy(map, ClusterConfig.getDefaultInstance(), () -> store);
                ages.refreshOnDemand();
            }
        }

        @Override
        public Beat beat() {
            return new Beat(id, context.nowMs(), !cutOff.contains(id));
        }

        @Override
        public Optional<List<String>> sharedNames() {
            return Optional.of(List.of());
        }

        @Override
        public boolean reliesOnHeartbeats() {
            return true;
        }
    }
}
