package io.kvasir.cli.bulk;

import io.grpc.Deadline;
import io.kvasir.cli.backup.BackupNames;
import io.kvasir.cli.backup.TimeText;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Rewind;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.UndoRewindRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `table rewind` command.
@Command(
        name = "rewind",
        description = {
            "Make the selected items what they were at a time or in a backup, while the table keeps serving.",
            "It is not atomic. An item that is written or deleted after the start is left alone, and the exit status is then 3."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvasir table rewind Orders --at 10m --filter 'tenant = :t' --value :t=acme --dry-run",
            "  kvasir table rewind Orders --backup before-migration --all-items",
            "  kvasir table rewind Orders --undo 01798761600000-5f3c9a1e"
        },
        mixinStandardHelpOptions = true)
public final class RewindCommand extends SelectingCommand {

    private static final int SKIPPED_STATUS = 3;

    private final Screen screen;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description =
                    "The earlier time, as for `backup restore`: an age such as 15m, 14:05, or 2026-12-24T08:00:00Z.")
    private @Nullable String at;

    @Option(
            names = "--backup",
            paramLabel = "BACKUP",
            description = "Rewind to a backup instead. " + BackupNames.FORMS)
    private @Nullable String backup;

    @Option(
            names = "--undo",
            paramLabel = "ID",
            description =
                    "Revert the writes of this rewind instead, except in items that have changed since.")
    private @Nullable String undo;

    /// Fixed before the confirmation, so that an age counts from the command's start.
    private long timeMs;

    public RewindCommand(Screen screen) {
        super(screen, "rewind");
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (Stream.of(at, backup, undo).filter(Objects::nonNull).count() != 1) {
            throw new InvalidArgumentException("pass one of --at, --backup and --undo");
        }
        if (order.index().isPresent()) {
            throw new InvalidArgumentException(
                    "a rewind cannot select through an index; use --filter");
        }
        if (at != null) {
            timeMs =
                    TimeText.parse(at)
                            .orElseThrow(() ->
                                    new InvalidArgumentException(
                                            "--at needs an earlier time, such as 15m"));
        }
        return undo == null ? super.call() : undo(undo);
    }

    private int undo(String id) throws IOException, InterruptedException {
        if (hasSelectionOrDryRun()) {
            throw new InvalidArgumentException(
                    "--undo reverts a whole rewind, and takes neither a selection nor --dry-run");
        }
        Deadline end = limit.start();
        if (!confirmation.isGiven(
                screen,
                "Undo rewind "
                        + id
                        + " of table "
                        + table
                        + "? Items that it deleted come back, even if a client has deleted them again.")) {
            return 1;
        }
        try (KvasirClient client = connection.open()) {
            return follow(
                    client,
                    client.bulk()
                            .undoRewind(
                                    UndoRewindRequest.newBuilder()
                                            .setTable(table)
                                            .setId(id)
                                            .setMaxWriteUnits(maxWriteUnits)
                                            .build()),
                    end);
        }
    }

    @Override
    Optional<String> update() {
        return Optional.empty();
    }

    /// A sample of the current items says little about what a rewind changes.
    @Override
    void show(SelectionPreview preview) {
        preview.printConditions(screen);
        screen.err().println("--dry-run counts the items that differ, and gives examples");
    }

    @Override
    String question() {
        return "Rewind %s items of table %s to %s? This is not atomic."
                .formatted(
                        allItems ? "all" : "the selected",
                        table,
                        backup == null ? TimeText.shown(timeMs) : "backup " + backup);
    }

    @Override
    BulkOperation start(KvasirClient client, Request request) {
        Rewind selected =
                request.query()
                        .map(Rewind::of)
                        .orElseGet(() ->
                                request.filter().isEmpty()
                                        ? Rewind.allItems(table)
                                        : Rewind.matching(table, request.filter()));
        Rewind job =
                (backup == null
                                ? selected.to(Instant.ofEpochMilli(timeMs))
                                : selected.toBackup(
                                        BackupNames.id(client.backups(), backup, table)))
                        .maxWriteUnits(maxWriteUnits);
        return client.bulk().rewind(request.dryRun() ? job.dryRun() : job);
    }

    @Override
    void summarize(BulkOperation completed) {
        RewindOutput.print(screen, completed);
    }

    @Override
    int exitStatus(BulkOperation completed) {
        return completed.getSkippedItems() > 0 ? SKIPPED_STATUS : 0;
    }
}
