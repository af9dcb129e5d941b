package io.kvasir.jobs.backup;

import com.google.protobuf.Empty;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.IdleSpans;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The gauges of the time since each table's latest restorable state. Every router reports them,
/// and they keep growing while a refresh fails. Stalled archiving is also a health problem.
final class BackupAges {
    /// Several failures in a row, or ten missed segments.
    private static final int STALLED_ATTEMPTS = 4;

    private static final Duration STALLED_AFTER = Duration.ofMinutes(5);

    private static final String CHANGE_NOTE = "backups-changed";

    /// The pause after a listing of the backups, for each thousand names.
    private static final Duration LISTING_PAUSE = Duration.ofSeconds(10);

    private record Taken(String tableId, long timeMs) {}

    private final BackupContext context;
    private final Supplier<ClusterMap> maps;
    private final MultiGauge continuous;
    private final MultiGauge onDemand;
    private final Map<String, Long> archivedMs = new ConcurrentHashMap<>();
    private final Map<String, Long> backedUpMs = new ConcurrentHashMap<>();
    private final Map<String, Taken> backups = new ConcurrentHashMap<>();
    private List<?> shown = List.of();
    private List<?> listedFor = List.of();
    private long listedAtMs;
    private long listingPauseMs;
    private Map<String, Long> newestByTableId = Map.of();
    private ClusterMap examined = ClusterMap.EMPTY;
    private List<Table> recovered = List.of();
    private volatile List<HealthProblem> problems = List.of();

    BackupAges(BackupContext context, Supplier<ClusterMap> maps, MeterRegistry registry) {
        this.context = context;
        this.maps = maps;
        this.continuous =
                MultiGauge.builder("kvasir.backup.age")
                        .baseUnit("seconds")
                        .description(
                                "Time since the latest restorable time of a table with point-in-time recovery")
                        .register(registry);
        this.onDemand =
                MultiGauge.builder("kvasir.backup.on.demand.age")
                        .baseUnit("seconds")
                        .description("Age of a table's newest on-demand backup")
                        .register(registry);
    }

    void refreshContinuous() {
        ClusterMap map = maps.get();
        if (!map.equals(examined)) {
            recovered =
                    map.tables().stream()
                            .filter(table -> table.managed().recovery().isPresent())
                            .toList();
            examined = map;
        }
        Map<Job.Key, Job> jobs = recovered.isEmpty() ? Map.of() : context.jobs().upcoming();
        // Archiving can stall without a change of any job, so time is an input too.
        List<?> inputs =
                List.of(
                        recovered,
                        jobs.values().stream()
                                .filter(job ->
                                        job.kind().equals(RecoveryJob.KIND)
                                                || job.kind().equals(IdleRecoveryJob.KIND))
                                .toList(),
                        context.nowMs() / context.interval().toMillis());
        if (!inputs.equals(shown)) {
            show(jobs);
            shown = inputs;
        }
    }

    private void show(Map<Job.Key, Job> jobs) {
        Map<String, IdleSpans> spans = new HashMap<>();
        Map<String, Long> latest = new HashMap<>();
        List<String> unconfigured = new ArrayList<>();
        List<String> stalled = new ArrayList<>();
        List<RecoveryJobState> states = new ArrayList<>();
        for (Table table : recovered) {
            var recovery = table.managed().recovery().orElseThrow();
            Optional<Job> own = BackupWatcher.job(jobs, table);
            Optional<Job> shared =
                    Optional.ofNullable(
                            jobs.get(new Job.Key(IdleRecoveryJob.KIND, recovery.archive())));
            RecoveryJobState state =
                    own.map(RecoveryJob::state).orElse(RecoveryJobState.getDefaultInstance());
            long idleToMs =
                    spans.computeIfAbsent(recovery.archive(), _ -> IdleRecoveryJob.spans(shared))
                            .of(table.id())
                            .map(span -> Versions.millis(span.to()))
                            .orElse(0L);
            long latestMs =
                    state.getStatus().getWindowsList().stream()
                            .mapToLong(RecoveryWindow::getToMs)
                            .reduce(
                                    Math.max(recovery.enabledAt().toEpochMilli(), idleToMs),
                                    Math::max);
            latest.put(table.id(), latestMs);
            states.add(state);
            if (!context.stores().containsKey(recovery.archive())) {
                unconfigured.add(table.name().value());
            } else if (context.nowMs() - Math.max(latestMs, state.getArchivedAtMs())
                            > STALLED_AFTER.toMillis()
                    || keepsFailing(own)
                    || (state.hasIdle() && keepsFailing(shared))) {
                stalled.add(table.name().value());
            }
        }
        problems = problems(unconfigured, stalled, states, jobs.values());
        publish(continuous, archivedMs, recovered, latest);
    }

    List<HealthProblem> problems() {
        return problems;
    }

    private List<HealthProblem> problems(
            List<String> unconfigured,
            List<String> stalled,
            List<RecoveryJobState> states,
            Collection<Job> jobs) {
        List<HealthProblem> found = new ArrayList<>();
        if (!unconfigured.isEmpty()) {
            found.add(
                    HealthReports.degraded(
                            "archive-not-configured",
                            "a router lacks the archive of "
                                    + HealthReports.named("table", unconfigured),
                            "give every router the same setting archives"));
        }
        if (!stalled.isEmpty()) {
            found.add(
                    HealthReports.degraded(
                            "archiving-stalled",
                            "changes of "
                                    + HealthReports.named("table", stalled)
                                    + " are not being archived",
                            "`kvasir table recovery TABLE` shows the cause; repair it before the change log is trimmed"));
        }
        List<RecoveryStatus> statuses = states.stream().map(RecoveryJobState::getStatus).toList();
        Reverts.ofTables(statuses, context.nowMs()).ifPresent(found::add);
        failingExpiry(jobs).ifPresent(found::add);
        return found;
    }

    /// Only a warning, because no data is at risk until the archive is full. It covers deleted
    /// tables too.
    private static Optional<HealthProblem> failingExpiry(Collection<Job> jobs) {
        List<RecoveryJobState> failing =
                jobs.stream()
                        .filter(job -> job.kind().equals(RecoveryJob.KIND))
                        .map(RecoveryJob::state)
                        .filter(state -> state.getFailedCollections() > 1)
                        .toList();
        if (failing.isEmpty()) {
            return Optional.empty();
        }
        List<String> tables = failing.stream().map(state -> state.getStatus().getTable()).toList();
        return Optional.of(
                HealthReports.degraded(
                                "expiry-failing",
                                "warning: expired objects of %s cannot be deleted from the archive: %s"
                                        .formatted(
                                                HealthReports.named("table", tables),
                                                failing.getFirst().getCollectionError()),
                                "let the routers delete objects; they retry every hour")
                        .toBuilder()
                        .setVerdict(HealthReport.Verdict.HEALTHY)
                        .build());
    }

    private static boolean keepsFailing(Optional<Job> job) {
        return job.filter(each -> each.stored().getFailedAttempts() >= STALLED_ATTEMPTS)
                .isPresent();
    }

    /// Makes all routers list the backups again, after one was completed or deleted.
    static void announceChange(Jobs jobs) {
        if (jobs.supports(Level.REVERTED_DISKS)) {
            jobs.writeNote(CHANGE_NOTE, Empty.getDefaultInstance());
        }
    }

    /// Accesses the archives only after a change, once all routers announce their changes.
    void refreshOnDemand() {
        ClusterMap map = maps.get();
        if (map.table(SystemTableNames.JOBS).isEmpty()) {
            return;
        }
        List<?> inputs = List.of(context.stores(), context.jobs().note(CHANGE_NOTE));
        boolean mayHaveChanged =
                !inputs.equals(listedFor) || !context.jobs().supports(Level.REVERTED_DISKS);
        if (mayHaveChanged && Math.abs(context.nowMs() - listedAtMs) >= listingPauseMs) {
            listBackups(map.tables());
            listedFor = inputs;
        }
        publish(onDemand, backedUpMs, map.tables(), newestByTableId);
    }

    private void listBackups(Collection<Table> tables) {
        Set<String> listed = new HashSet<>();
        Map<String, Long> newest = new HashMap<>();
        int names = 0;
        for (String archive : context.archives("")) {
            BackupCatalog.Listing listing = context.catalog(archive).listing();
            names += listing.names().size();
            listed.addAll(listing.ids("", ""));
            Iterator<Optional<Taken>> found =
                    context.store(archive)
                            .readAhead()
                            .map(
                                    listing.names().isEmpty() ? List.of() : tables,
                                    table -> newest(archive, listing, table));
            found.forEachRemaining(each ->
                    each.ifPresent(
                            taken -> newest.merge(taken.tableId(), taken.timeMs(), Math::max)));
        }
        backups.keySet().retainAll(listed);
        newestByTableId = newest;
        listedAtMs = context.nowMs();
        listingPauseMs = LISTING_PAUSE.multipliedBy(names / 1000).toMillis();
    }

    private Optional<Taken> newest(String archive, BackupCatalog.Listing listing, Table table) {
        return listing.ids(table.name().value(), "").reversed().stream()
                .flatMap(id -> taken(archive, id).stream())
                .filter(each -> each.tableId().equals(table.id()))
                .findFirst();
    }

    private Optional<Taken> taken(String archive, String id) {
        Optional<Taken> taken =
                Optional.ofNullable(backups.get(id))
                        .or(() ->
                                new OnDemandBackups(context)
                                        .listed(archive, id)
                                        .map(backup ->
                                                new Taken(
                                                        backup.getTable().getId(),
                                                        backup.getTimeMs())));
        taken.ifPresent(found -> backups.put(id, found));
        return taken;
    }

    private void publish(
            MultiGauge gauge,
            Map<String, Long> byName,
            Collection<Table> tables,
            Map<String, Long> byId) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        Set<String> names = new HashSet<>();
        boolean hasNewName = false;
        for (Table table : tables) {
            Long timeMs = byId.get(table.id());
            String name = table.name().value();
            if (timeMs != null) {
                names.add(name);
                hasNewName |= byName.put(name, timeMs) == null;
                rows.add(
                        MultiGauge.Row.of(
                                Tags.of("table", name),
                                () ->
                                        Math.max(
                                                        0,
                                                        context.nowMs()
                                                                - byName.getOrDefault(name, timeMs))
                                                / 1000.0));
            }
        }
        if (hasNewName || names.size() < byName.size()) {
            gauge.register(rows);
        }
        byName.keySet().retainAll(names);
    }
}
