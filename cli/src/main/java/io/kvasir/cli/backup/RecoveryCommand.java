package io.kvasir.cli.backup;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.UpdateRecoveryRequest;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `table recovery` command, which switches and shows point-in-time recovery.
@Command(
        name = "recovery",
        description = {
            "Enable, disable or show point-in-time recovery (PITR) for a table.",
            "Restore with `backup restore --table TABLE --at TIME`, or `restore items`."
        },
        mixinStandardHelpOptions = true)
public final class RecoveryCommand implements Callable<Integer> {
    private static final int DAYS_MAX = 35;

    enum Switch {
        ON,
        OFF
    }

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "on|off",
            description = "Omit it to show the restorable times.")
    private @Nullable Switch state;

    @Option(
            names = "--days",
            paramLabel = "N",
            description =
                    "The recovery period, 1 to 35 (default: unchanged if recovery is on, or 35).")
    private @Nullable Integer days;

    @Option(
            names = "--archive",
            paramLabel = "NAME",
            description = "One of the routers' archives (default: unchanged, or the first).")
    private String archive = "";

    public RecoveryCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        if (days != null && (days < 1 || days > DAYS_MAX)) {
            throw new InvalidArgumentException(
                    "--days is " + days + "; it must be from 1 to " + DAYS_MAX);
        }
        if (state != Switch.ON && (days != null || !archive.isEmpty())) {
            throw new InvalidArgumentException("--days and --archive require `on`");
        }
        UpdateRecoveryRequest request =
                UpdateRecoveryRequest.newBuilder()
                        .setTable(table)
                        .setEnabled(state == Switch.ON)
                        .setDays(days == null ? 0 : days)
                        .setArchive(archive)
                        .build();
        try (KvasirClient client = connection.open()) {
            RecoveryStatus status =
                    state == null
                            ? client.backups().describeRecovery(table)
                            : client.backups().updateRecovery(request);
            if (output.isJson()) {
                screen.out().println(RecoveryOutput.json(status).text());
            } else {
                TextTable rows = new TextTable(List.of("table", table));
                RecoveryOutput.addRows(rows, status);
                screen.out().print(rows.rendered(0));
            }
        }
        return 0;
    }
}
