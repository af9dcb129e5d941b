package io.kvasir.bench.compare;

import io.kvasir.bench.load.Call;
import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Load;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.proto.v1.RecoveryStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bench recovery` command.
@Command(
        name = "recovery",
        description = {
            "Measures the CPU time that point-in-time recovery adds to a write of 1 KB.",
            "It writes a table before and after recovery is enabled, and then another table."
                    + " The time is that of all servers, without their JIT compilers."
        },
        mixinStandardHelpOptions = true)
public final class RecoveryBenchmark extends ClusterBenchmark {
    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "The length of each of the three measurements, and of the warm-up before it."
                            + " Below 30 they can miss the archiving (default: 30).")
    private int seconds = 30;

    public RecoveryBenchmark(Screen screen) {
        super(screen, 1);
    }

    @Override
    void validate() {
        BackgroundCommand.require("seconds", seconds, 3600);
    }

    @Override
    void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws InterruptedException {
        List<Long> pids = regions.servers().stream().flatMap(each -> each.pid().stream()).toList();
        client.createTable("Other", SCHEMA);
        Window before = window(puts(client, TABLE), pids);
        client.backups().enableRecovery(TABLE, 1);
        Window with = window(puts(client, TABLE), pids);
        RecoveryStatus status = client.backups().describeRecovery(TABLE);
        if (status.getWindowsCount() == 0) {
            screen.warn("the first scan was not complete, so the figure is too low or too high");
        } else {
            figures.put(
                    "archive_behind_s",
                    (System.currentTimeMillis() - status.getWindowsList().getLast().getToMs())
                            / 1e3);
        }
        Window other = window(puts(client, "Other"), pids);
        figures.put("cpu_us_before", micros(before));
        figures.put("cpu_us_with_recovery", micros(with));
        figures.put("cpu_us_other_table", micros(other));
        // Against the cheaper baseline, because the first one runs on colder servers.
        figures.put("recovery_cpu_factor", micros(with) / Math.min(micros(before), micros(other)));
        figures.put("errors", (double) before.plus(with).plus(other).errors());
    }

    private Window window(Call put, List<Long> pids) throws InterruptedException {
        screen.err().println("writing for " + 2 * seconds + " s");
        try (Load load = ClosedLoop.start(put, CALLERS, random)) {
            Thread.sleep(Duration.ofSeconds(seconds));
            return Window.measure(
                    load,
                    Duration.ofSeconds(seconds),
                    () -> ServerCpu.consumed(pids).minus(ServerCpu.ofCompilers(pids)));
        }
    }

    private static double micros(Window window) {
        return 1e6 / window.operationsPerServerCpuSecond();
    }
}
