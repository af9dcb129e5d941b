package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.jobs.backup.LiveTable;
import io.kvasir.jobs.backup.SourceTables;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The control plane's tables, as backups see them.
public final class SimulatedTables implements SourceTables {
    public static final Duration RETENTION = Duration.ofMinutes(10);

    private final Runnable delay;
    private final TreeMap<String, LiveTable> tables = new TreeMap<>();

    /// @param delay lets time pass in a worker's call, and may pause or kill the worker
    public SimulatedTables(Runnable delay) {
        this.delay = delay;
    }

    public void put(LiveTable table) {
        tables.put(table.definition().getName(), table);
    }

    boolean has(KeyspaceId keyspace) {
        return tables.values().stream()
                .anyMatch(each -> each.definition().getKeyspace() == keyspace.value());
    }

    /// Sends a partition the rules that it lacks.
    void assignRules(Replica leader) {
        for (LiveTable table : tables.values()) {
            KeyspaceId keyspace = new KeyspaceId(table.definition().getKeyspace());
            if (leader.state()
                    .tables()
                    .rules(keyspace)
                    .filter(rules -> rules.version() >= table.rulesVersion())
                    .isEmpty()) {
                ScriptedControlPlane.proposeRules(leader, keyspace, rules(table));
            }
        }
    }

    private static TableRules rules(LiveTable table) {
        LogRule log =
                LogRule.newBuilder()
                        .setRetentionSeconds((int) RETENTION.toSeconds())
                        .setOldImages(!table.holds().isEmpty())
                        .build();
        return new TableRules(table.rulesVersion(), Optional.empty())
                .with(
                        new BulkRules(
                                Optional.of(log)
                                        .filter(_ -> table.days() > 0 || log.getOldImages()),
                                Optional.empty(),
                                table.definition().getState() == TableState.DELETING
                                        ? WriteMode.WRITE_MODE_FROZEN
                                        : WriteMode.WRITE_MODE_OPEN));
    }

    @Override
    public Optional<LiveTable> find(String name) {
        return Optional.ofNullable(tables.get(name));
    }

    @Override
    public Optional<LiveTable> describe(String name, Caller caller) {
        return find(name);
    }

    @Override
    public LiveTable hold(Table table, String backupId, Caller caller) {
        change(table, holds -> holds.add(backupId));
        return find(table.getName()).orElseThrow();
    }

    @Override
    public void releaseHold(Table table, String backupId, Caller caller) {
        change(table, holds -> holds.remove(backupId));
        delay.run();
    }

    void delete(Table table) {
        change(table.toBuilder().setState(TableState.DELETING).build(), _ -> {});
    }

    private void change(Table table, Consumer<List<String>> change) {
        find(table.getName())
                .ifPresent(old -> {
                    List<String> holds = new ArrayList<>(old.holds());
                    change.accept(holds);
                    put(
                            new LiveTable(
                                    table,
                                    old.rulesVersion() + 1,
                                    old.days(),
                                    old.archive(),
                                    holds,
                                    "",
                                    0));
                });
    }

    @Override
    public void releaseDeleted(Table table, Caller caller) {
        tables.remove(table.getName());
    }
}
