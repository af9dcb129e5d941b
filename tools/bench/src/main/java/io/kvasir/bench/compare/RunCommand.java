package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Comparison.Schedule;
import io.kvasir.bench.servers.RunningTarget;
import io.kvasir.bench.workload.Workload;
import io.kvasir.cli.option.TlsOptions;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.CacheBound;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures a cluster that is already running.
@Command(
        name = "run",
        description =
                "Measures a running cluster. It writes to its own tables, whose"
                        + " names begin with Bench, and does not delete them.",
        mixinStandardHelpOptions = true)
public final class RunCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private LoadOptions load = new LoadOptions();

    @Mixin private OutputOptions showing = new OutputOptions();

    @Option(
            names = "--endpoint",
            split = ",",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:7400",
            description = "Router addresses (default: 127.0.0.1:7400).")
    private List<String> endpoints = List.of();

    @Mixin private TlsOptions tls = new TlsOptions();

    @Option(
            names = "--direct",
            description = "The client holds the partition map and talks to the nodes itself.")
    private boolean direct;

    @Option(
            names = "--client-cache",
            paramLabel = "BOUND",
            description =
                    "Enable the client's cache, of 256 MB, with this staleness bound, such as 1s.")
    private @Nullable String clientCache;

    @Option(
            names = "--server-pids",
            split = ",",
            paramLabel = "PID",
            description = "Local process ids of the servers, to measure their CPU time.")
    private List<Long> pids = List.of();

    public RunCommand(Screen screen) {
        this.screen = screen;
    }

    private static Duration bound(String text) {
        return CacheBound.parse(text)
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "--client-cache is '" + text + "'; it must be from 100ms to 5s"));
    }

    @Override
    public Integer call() throws Exception {
        if (load.plan().workloads().contains(Workload.ADD_TWO_PARTITIONS)) {
            throw new InvalidArgumentException(
                    "add-two-partitions needs `bench compare`, which splits its table");
        }
        RunningTarget target =
                new RunningTarget(
                        endpoints,
                        tls.or(System.getenv()),
                        direct,
                        load.tokens(),
                        pids,
                        Optional.ofNullable(clientCache).map(RunCommand::bound));
        showing.show(
                screen,
                load.json(),
                ResultTable.DEFAULT_BASELINE,
                new Comparison(
                                load.plan(),
                                List.of(target),
                                List.of(1),
                                Schedule.IN_TURNS,
                                load.random(),
                                screen.err()::println)
                        .run());
        return 0;
    }
}
