package io.kvasir.cli.backup;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Plural;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ScheduleStatus;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.json.Json;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `backup schedule` command, which shows or changes the setting `backup-schedule`.
@Command(
        name = "schedule",
        description = {
            "Show or change how often all tables are backed up, and how many backups are kept.",
            "Example: kvasir backup schedule daily=7 weekly=4 at=03:00"
        },
        mixinStandardHelpOptions = true)
public final class ScheduleCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(
            paramLabel = "TERM",
            description =
                    "hourly=N, daily=N, weekly=N, monthly=N, or a period such as 15m=N, each with the"
                            + " number of backups to keep; at=HH:MM in UTC; or off. They replace the whole schedule.")
    private @Nullable List<String> terms;

    public ScheduleCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            if (terms != null) {
                change(client, String.join(",", terms));
            }
            ScheduleStatus status = client.backups().describeSchedule();
            if (output.isJson()) {
                screen.out().println(json(status).text());
            } else {
                print(status);
            }
        }
        return 0;
    }

    private void change(KvasirClient client, String schedule) {
        var request =
                ChangeSettingsRequest.newBuilder()
                        .putSet(ClusterSetting.BACKUP_SCHEDULE.key(), schedule);
        Rollout.print(screen, client.admin().changeSettings(request.build()).getServersList());
    }

    private void print(ScheduleStatus status) {
        if (status.getSchedule().isEmpty()) {
            line("schedule", "off; earlier backups stay until you delete them");
            return;
        }
        line("schedule", status.getSchedule());
        if (status.getRunning()) {
            line("run", status.getBlocked() ? "cannot start" : "in progress");
        } else {
            line("last run", TimeText.shown(status.getLastRunMs()));
            line("next run", TimeText.shown(status.getNextRunMs()));
        }
        line("kept", Plural.of(status.getBackups(), "verified backup"));
        if (status.hasRestorableMs()) {
            line(
                    "restorable",
                    "%s or later, which is %s ago (table %s)"
                            .formatted(
                                    TimeText.shown(status.getRestorableMs()),
                                    Figures.since(status.getRestorableMs(), status.getTimeMs()),
                                    status.getOldestTable()));
        }
        tables("no backup yet", status.getUnprotected());
        tables("overdue", status.getMissed());
        tables("damaged", status.getDamaged());
        status.getFindingsList().forEach(screen::warn);
        if (!status.getError().isEmpty()) {
            screen.warn(status.getError());
        }
    }

    private void tables(String label, ScheduleStatus.Tables tables) {
        int more = tables.getCount() - tables.getNamesCount();
        if (tables.getCount() > 0) {
            line(
                    label,
                    String.join(", ", tables.getNamesList())
                            + (more > 0 ? " and " + more + " more" : ""));
        }
    }

    private void line(String label, String value) {
        screen.out().println("%-15s%s".formatted(label, value));
    }

    private static Json json(ScheduleStatus status) {
        return Json.object()
                .put("schedule", status.getSchedule().isEmpty() ? "off" : status.getSchedule())
                .put("running", status.getRunning() && !status.getBlocked())
                .putUnlessEmpty("lastRun", time(status.getLastRunMs()))
                .putUnlessEmpty("nextRun", time(status.getNextRunMs()))
                .putUnlessEmpty("restorable", time(status.getRestorableMs()))
                .put("tables", status.getTables())
                .put("backups", status.getBackups())
                .put("unprotectedTables", status.getUnprotected().getCount())
                .put("missedTables", status.getMissed().getCount())
                .put("damagedTables", status.getDamaged().getCount())
                .putUnlessEmpty("error", status.getError());
    }

    private static String time(long ms) {
        return ms == 0 ? "" : TimeText.shown(ms);
    }
}
