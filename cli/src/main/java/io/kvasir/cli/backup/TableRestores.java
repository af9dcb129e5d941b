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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The start of restores, and the wait for them.
record TableRestores(Screen screen, Output output, boolean noWait) {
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
        List<Restore> started = new ArrayList<>();
        for (RestoreSource source : plan.sources().values()) {
            String each = source.getTable();
            try {
                if (!existing.contains(each)) {
                    started.add(
                            source.getBackupId().isEmpty()
                                    ? client.backups().restore(source, each)
                                    : client.backups().restore(source.getBackupId(), each));
                } else if (client.describeTable(each).state() == TableDescription.State.CREATING) {
                    started.add(client.backups().describeRestore(each));
                } else {
                    screen.warn("skipped " + each + ": the table exists");
                }
            } catch (KvasirException e) {
                if (e.isOutcomeUnknown()) {
                    throw e;
                }
                screen.err().println("error: " + each + ": " + e.getMessage());
                succeeded = false;
            }
        }
        succeeded &= finish(client.backups(), started);
        plan.problems().forEach(problem -> screen.err().println("error: " + problem));
        return succeeded && plan.problems().isEmpty();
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
