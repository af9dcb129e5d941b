package io.kvasir.jobs.backup;

import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.jobs.Job;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The gauges of the time since each table's latest restorable state. Every router reports them,
/// and they keep growing while a refresh fails. Stalled archiving is also a health problem.
final class BackupAges {
    /// Several failures in a row, or ten missed segments.
    private static final int STALLED_ATTEMPTS = 4;

    private static final Duration STALLED_AFTER = Duration.ofMinutes(5);

    private record Taken(String tableId, long timeMs) {}

    private final BackupContext context;
    private final Supplier<ClusterMap> maps;
    private final MultiGauge continuous;
    private final MultiGauge onDemand;
    private final Map<String, Long> archivedMs = new ConcurrentHashMap<>();
    private final Map<String, Long> backedUpMs = new ConcurrentHashMap<>();
    private final Map<String, Taken> backups = new HashMap<>();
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
        Map<String, Long> latest = new HashMap<>();
        maps.get()
                .tables()
                .forEach(table ->
                        table.managed()
                                .recovery()
                                .ifPresent(recovery ->
                                        latest.put(
                                                table.id(), recovery.enabledAt().toEpochMilli())));
        List<Job> jobs = latest.isEmpty() ? List.of() : context.jobs().list(RecoveryJob.KIND, "");
        problems = problems(jobs);
        for (Job job : jobs) {
            RecoveryStatus status = RecoveryJob.state(job).getStatus();
            status.getWindowsList()
                    .forEach(window ->
                            latest.computeIfPresent(
                                    status.getTableId(),
                                    (_, known) -> Math.max(known, window.getToMs())));
        }
        publish(continuous, archivedMs, latest);
    }

    List<HealthProblem> problems() {
        return problems;
    }

    private List<HealthProblem> problems(List<Job> jobs) {
        Map<String, Job> byId = jobs.stream().collect(Collectors.toMap(Job::id, job -> job));
        List<String> unconfigured = new ArrayList<>();
        List<String> stalled = new ArrayList<>();
        for (Table table : maps.get().tables()) {
            table.managed()
                    .recovery()
                    .ifPresent(recovery -> {
                        Optional<Job> job =
                                Optional.ofNullable(
                                        byId.get(table.id() + "/" + recovery.archive()));
                        if (!context.stores().containsKey(recovery.archive())) {
                            unconfigured.add(table.name().value());
                        } else if (isStalled(job, recovery.enabledAt().toEpochMilli())) {
                            stalled.add(table.name().value());
                        }
                    });
        }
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
        return found;
    }

    private boolean isStalled(Optional<Job> job, long enabledAtMs) {
        RecoveryJobState state =
                job.map(RecoveryJob::state).orElse(RecoveryJobState.getDefaultInstance());
        // Routers of earlier releases record only the windows.
        long archivedAtMs =
                state.getStatus().getWindowsList().stream()
                        .mapToLong(RecoveryWindow::getToMs)
                        .reduce(Math.max(enabledAtMs, state.getArchivedAtMs()), Math::max);
        return context.nowMs() - archivedAtMs > STALLED_AFTER.toMillis()
                || job.filter(each -> each.stored().getFailedAttempts() >= STALLED_ATTEMPTS)
                        .isPresent();
    }

    void refreshOnDemand() {
        if (maps.get().table(SystemTableNames.JOBS).isEmpty()) {
            return;
        }
        Set<String> listed = new HashSet<>();
        Map<String, Long> newest = new HashMap<>();
        for (String archive : context.archives("")) {
            BackupCatalog.Listing listing = context.catalog(archive).listing();
            listed.addAll(listing.ids("", ""));
            for (Table table : maps.get().tables()) {
                for (String id : listing.ids(table.name().value(), "").reversed()) {
                    Optional<Taken> taken =
                            taken(archive, id).filter(each -> each.tableId().equals(table.id()));
                    if (taken.isPresent()) {
                        newest.merge(table.id(), taken.get().timeMs(), Math::max);
                        break;
                    }
                }
            }
        }
        backups.keySet().retainAll(listed);
        publish(onDemand, backedUpMs, newest);
    }

    private Optional<Taken> taken(String archive, String id) {
        return Optional.ofNullable(
                backups.computeIfAbsent(
                        id,
                        _ ->
                                new OnDemandBackups(context)
                                        .stored(archive, id)
                                        .map(backup ->
                                                new Taken(
                                                        backup.getTable().getId(),
                                                        backup.getTimeMs()))
                                        .orElse(null)));
    }

    private void publish(MultiGauge gauge, Map<String, Long> byName, Map<String, Long> byId) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Table table : maps.get().tables()) {
            Long timeMs = byId.get(table.id());
            String name = table.name().value();
            if (timeMs != null) {
                names.add(name);
                byName.put(name, timeMs);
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
        gauge.register(rows);
        byName.keySet().retainAll(names);
    }
}
