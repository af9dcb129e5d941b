package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.jobs.schedule.ScheduleHealth;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.map.ClusterMap;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// A deterministic cluster for tests of schedules. Its routers run the real jobs and leases on one
/// thread, over a job table and an archive in memory. Each table has one item.
///
/// A router can crash or freeze before and after each call to the job table, the archive or the
/// control plane. While it is frozen, the others run within its call.
final class ScheduledCluster {
    private static final long STEP_MS_MAX = Duration.ofMinutes(10).toMillis();
    private static final long JOB_MS = 50;

    final MemoryObjectStore objects = new MemoryObjectStore();
    final BackupStore archive = new BackupStore(objects, ArchiveKeys.NONE);
    final MemoryJobStore store = new MemoryJobStore();
    final List<Router> routers = new ArrayList<>();
    final Set<String> restoring = new HashSet<>();
    final Set<String> unavailableTables = new HashSet<>();

    /// The true time, and how far the cluster time is ahead of it.
    long nowMs;

    long jumpMs;
    Optional<Schedule> schedule = Optional.empty();
    double faultRate;
    boolean isArchiveDown;
    boolean isArchiveFull;
    boolean isControlPlaneDown;
    int faults;
    int archiveListings;

    /// Receives each job that is written, after its previous version.
    BiConsumer<Optional<Job>, Job> onWrite = (_, _) -> {};

    private final Random random;
    private final SortedMap<String, io.kvasir.model.table.Table> tables = new TreeMap<>();
    private int keyspaces;
    private long checkedMs;

    private static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    /// The last of its three routers is of release 0.5.0, and runs only the backups themselves.
    ScheduledCluster(long seed, String start) {
        random = new Random(seed);
        nowMs = Instant.parse(start).toEpochMilli();
        for (int i = 0; i < 3; i++) {
            routers.add(new Router(i < 2));
        }
    }

    void createTable(String name) {
        Table.Builder table =
                Table.newBuilder()
                        .setName(name)
                        .setId("id-" + ++keyspaces)
                        .setKeyspace(keyspaces)
                        .setState(TableState.ACTIVE)
                        .setCreatedAtMs(nowMs + jumpMs)
                        .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)));
        tables.put(name, ClusterCodec.fromWire(table.build()));
    }

    void setState(String name, TableState state) {
        Table.Builder table = ClusterCodec.toWire(tables.get(name)).toBuilder();
        tables.put(name, ClusterCodec.fromWire(table.setState(state).build()));
    }

    void enableRecovery(String name) {
        Table.Builder table = ClusterCodec.toWire(tables.get(name)).toBuilder();
        table.getManagedBuilder().getRecoveryBuilder().setDays(1).setArchive("main");
        tables.put(name, ClusterCodec.fromWire(table.build()));
    }

    void deleteTable(String name) {
        tables.remove(name);
    }

    List<io.kvasir.model.table.Table> tables() {
        return List.copyOf(tables.values());
    }

    /// The complete backups in the archive, in the order of their ids.
    List<Backup> backups(String table) {
        BackupCatalog catalog = new BackupCatalog(archive);
        return catalog.ids(table, "").stream()
                .flatMap(id -> catalog.describe(id).stream())
                .toList();
    }

    void corrupt(String backupId) {
        objects.list("backup-data/" + backupId + "/")
                .forEach(object -> objects.put(object.key(), new byte[1]));
    }

    /// A user's request.
    String backUp(String table, String name) {
        Router router = routers.getLast();
        Caller caller = Caller.anonymous("test", Deadline.after(1, TimeUnit.MINUTES));
        return new OnDemandBackups(router.context)
                .start(List.of(router.context.existing(table, caller)), name, "", caller)
                .getFirst()
                .getId();
    }

    /// The codes that the first router reports to health.
    List<String> health() {
        return ScheduleHealth.of(routers.getFirst().watcher.describe(), false).stream()
                .map(HealthProblem::getCode)
                .toList();
    }

    void run(Duration time) {
        long endMs = nowMs + time.toMillis();
        checkedMs = 0;
        while (nowMs < endMs) {
            List<Router> awake = new ArrayList<>(routers);
            awake.removeIf(router -> router.isFrozen);
            Collections.shuffle(awake, random);
            if (nowMs - checkedMs >= 3000) {
                checkedMs = nowMs;
                awake.forEach(Router::check);
            }
            long waitMs = awake.stream().mapToLong(Router::work).min().orElse(STEP_MS_MAX);
            nowMs += Math.max(JOB_MS, Math.min(waitMs, endMs - nowMs));
        }
    }

    final class Router implements SourceTables {
        /// How far its clock is ahead of the cluster time, and whether it takes it for that time.
        long offsetMs;

        boolean hasClusterTime = true;
        final BackupContext context;
        final ScheduleWatcher watcher;

        private final Map<String, JobHandler> handlers = new TreeMap<>();
        private boolean isFrozen;
        private boolean isWorking;
        private long searchedMs;

        private Router(boolean hasSchedules) {
            var stores = new TreeMap<String, BackupStore>();
            stores.put(
                    "main",
                    new BackupStore(faulty(ObjectStore.class, archive()), ArchiveKeys.NONE));
            context =
                    new BackupContext(
                            this,
                            faulty(BulkStorage.class, storage()),
                            new Jobs(
                                    faulty(JobStore.class, jobTable()),
                                    () -> Instant.ofEpochMilli(nowMs + jumpMs + offsetMs)),
                            stores,
                            random,
                            Duration.ofSeconds(30),
                            _ -> 1);
            watcher = new ScheduleWatcher(context, () -> schedule, ScheduledCluster.this::tables);
            handlers.put(BackupJob.KIND, new BackupJob(context));
            if (hasSchedules) {
                handlers.put(
                        ScheduleJob.KIND,
                        new ScheduleJob(context, () -> schedule, ScheduledCluster.this::tables));
                handlers.put(
                        HistoryJob.KIND,
                        new HistoryJob(context, () -> schedule, restoring::contains));
            }
        }

        private void check() {
            if (handlers.containsKey(ScheduleJob.KIND)) {
                watcher.check();
                if (nowMs - searchedMs >= BackupWatcher.STRANDED_PAUSE.toMillis()) {
                    searchedMs = nowMs;
                    new BackupWatcher(context, () -> ClusterMap.EMPTY)
                            .resumeStrandedJobs(isControlPlaneDown ? 0 : nowMs + jumpMs);
                }
            }
        }

        /// Runs the jobs that are due, and returns how long it could have waited for one.
        private long work() {
            long waitMs = STEP_MS_MAX;
            for (Job job : store.upcoming(Instant.EPOCH).values()) {
                JobHandler handler = handlers.get(job.kind());
                if (handler != null) {
                    waitMs = Math.min(waitMs, job.stored().getDueMillis() - context.nowMs());
                    if (job.isDueAt(context.jobs().now())) {
                        run(job, handler);
                    }
                }
            }
            return waitMs;
        }

        private void run(Job job, JobHandler handler) {
            isWorking = true;
            try {
                context.jobs().acquire(job).ifPresent(lease -> lease.run(handler));
            } catch (Crash _) {
                // Its lease expires, and it starts again without any memory.
            } finally {
                isWorking = false;
            }
        }

        private void mayFail() {
            if (!isWorking || random.nextDouble() >= faultRate) {
                return;
            }
            faults++;
            if (random.nextBoolean()) {
                throw new Crash();
            }
            isFrozen = true;
            isWorking = false;
            ScheduledCluster.this.run(Duration.ofSeconds(random.nextInt(5, 90)));
            isWorking = true;
            isFrozen = false;
        }

        private <T> T faulty(Class<T> port, InvocationHandler calls) {
            InvocationHandler withFaults =
                    (proxy, method, arguments) -> {
                        mayFail();
                        try {
                            Object result = calls.invoke(proxy, method, arguments);
                            mayFail();
                            return result;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    };
            return port.cast(
                    Proxy.newProxyInstance(
                            port.getClassLoader(), new Class<?>[] {port}, withFaults));
        }

        @Override
        public Optional<LiveTable> find(String name) {
            return Optional.ofNullable(tables.get(name)).map(ClusterTables::live);
        }

        @Override
        public Optional<LiveTable> describe(String name, Caller caller) {
            mayFail();
            if (isControlPlaneDown) {
                throw new RequestFailedException(ErrorCode.UNAVAILABLE, "no control plane");
            }
            return find(name);
        }

        @Override
        public LiveTable hold(Table table, String backupId, Caller caller) {
            return describe(table.getName(), caller)
                    .filter(_ -> !unavailableTables.contains(table.getName()))
                    .orElseThrow(
                            () -> new RequestFailedException(ErrorCode.UNAVAILABLE, "no leader"));
        }

        @Override
        public void releaseHold(Table table, String backupId, Caller caller) {}

        @Override
        public void releaseDeleted(Table table, Caller caller) {
            throw new AssertionError();
        }

        @Override
        public OptionalLong clockSkewMs() {
            return hasClusterTime ? OptionalLong.of(0) : OptionalLong.empty();
        }
    }

    private InvocationHandler jobTable() {
        return (_, method, arguments) -> {
            if (!method.getName().equals("put")) {
                return method.invoke(store, arguments);
            }
            Job job = (Job) arguments[0];
            Optional<Job> before = store.get(job.kind(), job.id());
            boolean isWritten = store.put(job, (String) arguments[1]);
            if (isWritten) {
                onWrite.accept(before, job);
            }
            return isWritten;
        };
    }

    private InvocationHandler archive() {
        return (_, method, arguments) -> {
            if (isArchiveDown || (isArchiveFull && method.getName().equals("put"))) {
                throw new IOException(isArchiveDown ? "no response" : "no space left");
            }
            if (arguments[0].equals("backups/")) {
                archiveListings++;
            }
            return method.invoke(objects, arguments);
        };
    }

    private InvocationHandler storage() {
        return (_, method, arguments) -> {
            long version = Versions.endOf(nowMs + jumpMs);
            return switch (method.getName()) {
                case "cut", "mark" ->
                        List.of(
                                new Cut(
                                        (KeyRange) arguments[0],
                                        version,
                                        version,
                                        0,
                                        false,
                                        new Markers(Long.MAX_VALUE, List.of())));
                case "readLog" ->
                        new LogPage(((LogRead) arguments[0]).range(), List.of(), version, false);
                case "scan" -> {
                    Bytes key = ((KeyRange) arguments[0]).start().concat(Bytes.utf8("12345678key"));
                    ItemRecord item = ItemRecord.newBuilder().setKey(ItemCodec.toWire(key)).build();
                    yield new ScanPage(List.of(item), Optional.empty());
                }
                default -> throw new AssertionError(method);
            };
        };
    }
}
