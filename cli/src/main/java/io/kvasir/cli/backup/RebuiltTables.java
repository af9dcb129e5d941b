package io.kvasir.cli.backup;

import io.kvasir.archive.rebuild.RebuildPlan;
import io.kvasir.archive.rebuild.RebuildState;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TableDescription;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamTagChange;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.managed.RestoreSummary;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.router.access.Resource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// The tables' part of `backup rebuild`. The old cluster's map says which tables it had, so other
/// clusters' tables in the same archive do not matter. The map also has the settings that an
/// ordinary restore leaves out. Only the map is authenticated, so all that decides access to a
/// table comes from there: its name, tags and resource policy.
record RebuiltTables(Screen screen, KvasirClient client, BackupSetup setup, MapUpdate map) {
    /// The tables that the options choose. A table that is newer than their time is left out.
    private static List<Table> chosen(MapUpdate map, Rebuild options) {
        Set<String> names = Set.copyOf(options.getTablesList());
        return map.getTablesList().stream()
                .map(ClusterCodec::fromWire)
                .filter(table ->
                        table.state() != Table.State.DELETING
                                && !SystemTableNames.contains(table.name().value()))
                .filter(table -> names.isEmpty() || names.contains(table.name().value()))
                .filter(table -> table.createdAt().toEpochMilli() <= timeMs(options))
                .toList();
    }

    private static long timeMs(Rebuild options) {
        return options.hasAtMs() ? options.getAtMs() : Long.MAX_VALUE;
    }

    /// @throws InvalidArgumentException if the options name a table that cannot be restored
    static void requireChosen(MapUpdate map, Rebuild options) {
        Set<String> unknown = new TreeSet<>(options.getTablesList());
        chosen(map, options).forEach(table -> unknown.remove(table.name().value()));
        if (!unknown.isEmpty()) {
            throw new InvalidArgumentException(
                    "--table names %s, which the original does not have%s"
                            .formatted(
                                    String.join(", ", unknown),
                                    options.hasAtMs() ? ", or created after --at" : ""));
        }
    }

    RebuildState.Tables restore() throws IOException, InterruptedException {
        Rebuild options = setup.getRebuild();
        List<Table> tables = chosen(map, options);
        if (options.hasAtMs() && options.getTablesCount() == 0) {
            screen.warn(
                    "the copy lacks the tables that were created or deleted after "
                            + TimeText.shown(options.getAtMs()));
        }
        // Finished tables stay in the plan, so that a repeat selects the same common moment.
        RestorePlan plan = plan(tables, options);
        List<String> due =
                tables.stream().filter(this::isDue).map(table -> table.name().value()).toList();
        var _ = new TableRestores(screen, new Output(), false).all(client, plan.only(due));
        boolean isComplete = plan.problems().isEmpty();
        List<String> unfinished = new ArrayList<>();
        for (Table table : tables) {
            RestoreSource source = plan.sources().get(table.name().value());
            if (source != null) {
                if (!source.getTableId().equals(table.id())) {
                    isComplete &= reportStandIn(table);
                }
                if (isDue(table) && !finish(table, source)) {
                    unfinished.add(table.id());
                }
            } else if (plan.later().contains(table.name().value())) {
                screen.err()
                        .println("error: table " + table.name() + " is archived only after --at");
                isComplete = false;
            } else if (table.managed().declinesRecovery()) {
                screen.warn(
                        "table "
                                + table.name()
                                + " is lost: it had opted out of recovery, and has no backup");
            } else if (!plan.deleted().contains(table.name().value())) {
                screen.err()
                        .println(
                                "error: table %s is not in the archive %s; it was new, or used another archive"
                                        .formatted(table.name(), setup.getArchive()));
                isComplete = false;
            }
        }
        return new RebuildState.Tables(
                unfinished, !isComplete || setup.getRebuild().getLacksData());
    }

    private boolean isDue(Table table) {
        return RebuildPlan.isDue(setup.getRebuild(), table.id());
    }

    private RestorePlan plan(List<Table> tables, Rebuild options) {
        List<Backup> allBackups =
                client.backups()
                        .list(
                                ListBackupsRequest.newBuilder()
                                        .setArchive(setup.getArchive())
                                        .build());
        List<RecoveryStatus> allRecoverable =
                client.backups()
                        .listRecoverable(
                                ListRecoverableTablesRequest.newBuilder()
                                        .setArchive(setup.getArchive())
                                        .build());
        Map<String, String> restorable = new HashMap<>();
        allBackups.stream()
                .filter(each -> each.getState() == Backup.State.AVAILABLE)
                .forEach(
                        each -> restorable.put(each.getTable().getId(), each.getTable().getName()));
        allRecoverable.stream()
                .filter(each -> each.getWindowsCount() > 0)
                .forEach(each -> restorable.put(each.getTableId(), each.getTable()));
        Set<String> deleted =
                allRecoverable.stream()
                        .filter(RecoveryStatus::getDeleted)
                        .map(RecoveryStatus::getTableId)
                        .collect(Collectors.toSet());
        Map<String, String> names = new HashMap<>();
        tables.forEach(
                table -> names.put(archivedId(table, restorable, deleted), table.name().value()));
        // A damaged table can lack its name, and must still be reported.
        BiPredicate<String, String> isWanted =
                (id, name) -> name.isEmpty() ? names.containsKey(id) : name.equals(names.get(id));
        RestorePlan plan =
                RestorePlan.of(
                        allBackups.stream()
                                .filter(each ->
                                        isWanted.test(
                                                each.getTable().getId(), each.getTable().getName()))
                                .toList(),
                        allRecoverable.stream()
                                .filter(each -> isWanted.test(each.getTableId(), each.getTable()))
                                .toList(),
                        timeMs(options),
                        options.getAtCommon());
        warnOfTimes(plan, options);
        return plan;
    }

    private void warnOfTimes(RestorePlan plan, Rebuild options) {
        if (options.hasAtMs()) {
            plan.sources().values().stream()
                    .filter(source -> source.getTimeMs() != options.getAtMs())
                    .forEach(source ->
                            screen.warn(
                                    "table %s is restored to %s, its last archived state before --at"
                                            .formatted(
                                                    source.getTable(),
                                                    TimeText.shown(source.getTimeMs()))));
        } else if (!plan.isConsistent()) {
            screen.warn(
                    "the tables are restored to different times, so a transaction across them may be incomplete; to get one moment instead, rebuild into a new cluster with --common --cluster "
                            + new ClusterId(setup.getRebuild().getSourceCluster())
                            + " before clients write here");
        }
    }

    /// A cluster that was lost soon after its own rebuild may not have archived a table yet. The
    /// table from which that one was restored then stands in, unless it is deleted: the plan would
    /// skip it, and the loss would go unreported.
    private String archivedId(Table table, Map<String, String> restorable, Set<String> deleted) {
        return table.managed()
                .restoreSummary()
                .map(RestoreSummary::sourceTableId)
                .filter(id -> !deleted.contains(id))
                .filter(id ->
                        !restorable.containsKey(table.id())
                                && table.name().value().equals(restorable.get(id)))
                .orElse(table.id());
    }

    /// Returns whether the loss is acceptable, which it is only if the table had opted out.
    private boolean reportStandIn(Table table) {
        String loss =
                "table "
                        + table.name()
                        + " was not archived after its last restore, and lacks the writes since";
        if (table.managed().declinesRecovery()) {
            screen.warn(loss);
            return true;
        }
        screen.err().println("error: " + loss);
        return false;
    }

    /// Returns whether the table is restored, and has its settings.
    private boolean finish(Table old, RestoreSource source) {
        String name = old.name().value();
        try {
            Restore restore = client.backups().describeRestore(name);
            if (restore.getState() != Restore.State.COMPLETED
                    || !restore.getSource().getTableId().equals(source.getTableId())) {
                screen.err().println("error: table " + name + " is not restored");
                return false;
            }
            restoreSettings(old, client.describeTable(name));
            return true;
        } catch (KvasirException e) {
            screen.err()
                    .println("error: table " + name + " is not fully restored: " + e.getMessage());
            return false;
        }
    }

    /// Sets only what differs, so that it can be repeated.
    private void restoreSettings(Table old, TableDescription now) {
        String name = now.name();
        SequencedMap<String, String> tags = old.settings().tags();
        if (!tags.equals(now.settings().tags())) {
            List<String> others =
                    now.settings().tags().keySet().stream()
                            .filter(key -> !tags.containsKey(key))
                            .toList();
            client.updateTable(name, TableChange.ofTags(tags, others));
        }
        if (old.settings().resourcePolicy().isPresent()
                && now.settings().resourcePolicy().isEmpty()) {
            client.admin().restoreResourcePolicy(name, old.settings().resourcePolicy().get());
        }
        if (old.settings().deletionProtection() && !now.settings().deletionProtection()) {
            client.updateTable(name, TableChange.builder().deletionProtection(true).build());
        }
        old.stream().ifPresent(stream -> restoreStream(stream, now));
        if (now.settings().timeToLiveAttribute().isEmpty()) {
            old.settings()
                    .timeToLiveAttribute()
                    .ifPresent(attribute ->
                            client.updateTable(name, TableChange.ofTimeToLive(attribute)));
        }
        if (old.managed().declinesRecovery()) {
            client.backups().disableRecovery(name);
        } else if (!setup.getRebuild().getIsCopy()) {
            old.managed()
                    .recovery()
                    .filter(recovery -> recovery.days() != setup.getRecoveryDays())
                    .ifPresent(recovery -> client.backups().enableRecovery(name, recovery.days()));
        }
        if (old.managed().isReplicated()) {
            screen.warn(
                    "table "
                            + name
                            + " had replicas in other regions; link the regions, and add them again");
        }
    }

    /// The new stream has another ARN, which replaces the old one in its policy.
    private void restoreStream(ChangeStream old, TableDescription now) {
        String name = now.name();
        var enable = new StreamChange.Enable(new StreamSettings(old.view(), old.retentionHours()));
        ChangeStream stream =
                (now.streams().isEmpty() ? client.updateStream(name, enable) : now)
                        .streams()
                        .getLast();
        if (stream.tags().isEmpty() && !old.tags().isEmpty()) {
            client.updateTable(
                    name,
                    TableChange.builder()
                            .streamTags(new StreamTagChange(stream.number(), old.tags(), List.of()))
                            .build());
        }
        if (stream.resourcePolicy().isEmpty() && old.resourcePolicy().isPresent()) {
            ResourcePolicy policy = old.resourcePolicy().get();
            String document =
                    policy.document().replace(Resource.label(old), Resource.label(stream));
            client.admin()
                    .restoreResourcePolicy(
                            name, stream.number(), new ResourcePolicy(document, policy.revision()));
        }
    }
}
