package io.kvasir.jobs.backup;

import io.kvasir.jobs.Job;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The gauges of the time since each table's latest restorable state. Every router reports them,
/// and they keep growing while a refresh fails.
final class BackupAges {
    private record Taken(String tableId, long timeMs) {}

    private final BackupContext context;
    private final Supplier<ClusterMap> maps;
    private final MultiGauge continuous;
    private final MultiGauge onDemand;
    private final Map<String, Long> archivedMs = new ConcurrentHashMap<>();
    private final Map<String, Long> backedUpMs = new ConcurrentHashMap<>();
    private final Map<String, Taken> backups = new HashMap<>();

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
        if (!latest.isEmpty()) {
            for (Job job : context.jobs().list(RecoveryJob.KIND, "")) {
                RecoveryStatus status = RecoveryJob.state(job).getStatus();
                status.getWindowsList()
                        .forEach(window ->
                                latest.computeIfPresent(
                                        status.getTableId(),
                                        (_, known) -> Math.max(known, window.getToMs())));
            }
        }
        publish(continuous, archivedMs, latest);
    }

    void refreshOnDemand() {
        if (maps.get().table(SystemTableNames.JOBS).isEmpty()) {
            return;
        }
        Set<String> listed = new HashSet<>();
        for (String archive : context.archives("")) {
            for (String id : context.catalog(archive).ids()) {
                listed.add(id);
                if (!backups.containsKey(id)) {
                    new OnDemandBackups(context)
                            .stored(archive, id)
                            .ifPresent(backup ->
                                    backups.put(
                                            id,
                                            new Taken(
                                                    backup.getTable().getId(),
                                                    backup.getTimeMs())));
                }
            }
        }
        backups.keySet().retainAll(listed);
        publish(
                onDemand,
                backedUpMs,
                backups.values().stream()
                        .collect(Collectors.toMap(Taken::tableId, Taken::timeMs, Math::max)));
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
