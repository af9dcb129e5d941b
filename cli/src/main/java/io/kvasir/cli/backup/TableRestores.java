package io.kvasir.cli.backup;

import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TableDescription;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;

/// The start of restores, and the wait for them.
record TableRestores(Screen screen, Output output, boolean noWait) {
    /// A start takes about ten requests to the archive, one after the other.
    private static final int CONCURRENT_STARTS = 16;

    /// A table that fails does not stop the others, and a second run continues the first.
    boolean all(KvasirClient client, RestorePlan plan) throws IOException, InterruptedException {
        Set<String> existing = Set.copyOf(client.listTables());
        boolean succeeded = !plan.sources().isEmpty() || !plan.ambiguous().isEmpty();
        for (String each : plan.ambiguous()) {
            if (!existing.contains(each)) {
                screen.err()
                        .println(
                                "error: "
                                        + each
                                        + ": several archived tables have this name, maybe of different clusters; see `kvasir backup list`, and restore one by its backup id, or with --table and --table-id");
                succeeded = false;
            }
        }
        List<Start> starts =
                plan.sources().values().stream()
                        .gather(
                                Gatherers.mapConcurrent(
                                        CONCURRENT_STARTS,
                                        source ->
                                                start(
                                                        client,
                                                        source,
                                                        existing.contains(source.getTable()))))
                        .peek(this::report)
                        .toList();
        List<Restore> started = starts.stream().flatMap(each -> each.restore().stream()).toList();
        succeeded &= starts.stream().allMatch(each -> each.error().isEmpty());
        succeeded &= finish(client.backups(), started);
        plan.problems().forEach(problem -> screen.err().println("error: " + problem));
        return succeeded && plan.problems().isEmpty();
    }

    /// The result of a start. It has neither a restore nor an error if the table exists.
    private record Start(String table, Optional<Restore> restore, Optional<String> error) {}

    private static Start start(KvasirClient client, RestoreSource source, boolean exists) {
        String table = source.getTable();
        Optional<Restore> restore = Optional.empty();
        try {
            if (!exists) {
                restore =
                        Optional.of(
                                source.getBackupId().isEmpty()
                                        ? client.backups().restore(source, table)
                                        : client.backups().restore(source.getBackupId(), table));
            } else if (client.describeTable(table).state() == TableDescription.State.CREATING) {
                restore = Optional.of(client.backups().describeRestore(table));
            }
            return new Start(table, restore, Optional.empty());
        } catch (KvasirException e) {
            if (e.isOutcomeUnknown()) {
                throw e;
            }
            return new Start(table, Optional.empty(), Optional.of(String.valueOf(e.getMessage())));
        }
    }

    private void report(Start start) {
        if (start.error().isPresent()) {
            screen.err().println("error: " + start.table() + ": " + start.error().get());
        } else if (start.restore().isEmpty()) {
            screen.warn("skipped " + start.table() + ": the table exists");
        }
    }

    /// @return false if a restore failed
    boolean finish(Backups backups, List<Restore> started)
            throws IOException, InterruptedException {
        JobWait<Restore> wait =
                new JobWait<>(
                        screen,
                        each -> backups.describeRestore(each.getTable().getName()),
                        TableRestores::status);
        List<Restore> restores = noWait ? started : wait.forAll(started, () -> false);
        for (Restore each : restores) {
            if (each.getState() == Restore.State.FAILED && !noWait) {
                screen.err()
                        .println("error: " + status(each).job() + " failed: " + each.getError());
            } else {
                new BackupPrinter(screen, output).restore(each);
            }
        }
        return restores.stream().noneMatch(each -> each.getState() == Restore.State.FAILED);
    }

    private static JobWait.Status status(Restore restore) {
        return new JobWait.Status(
                "the restore into " + restore.getTable().getName(),
                restore.getState() == Restore.State.RUNNING,
                restore.getProgress(),
                restore.getError());
    }
}
