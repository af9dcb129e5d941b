package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.WatchOption;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.LoadReport;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `top` command, which shows who causes the cluster's load.
@Command(
        name = "top",
        description = {
            "Show who causes the load: requests, capacity units, errors and p99 latency.",
            "In a terminal, it refreshes until Ctrl-C. Otherwise it prints one report."
        },
        mixinStandardHelpOptions = true)
public final class TopCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Parameters(
            paramLabel = "TABLE",
            arity = "0..1",
            description = "Only this table and its indexes.")
    private String table = "";

    @Option(names = "--index", paramLabel = "NAME", description = "Only the reads of this index.")
    private String index = "";

    @Option(
            names = "--by",
            split = ",",
            paramLabel = "GROUP",
            description =
                    "Group by user, address, table, index, operation or key-prefix (default: user,table,operation).")
    private List<String> by = List.of();

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "The time that each report covers, from 0.1 to 20 (default: 2).")
    private double seconds = 2;

    @Option(
            names = "--limit",
            paramLabel = "ROWS",
            description = "The most rows, up to 200 (default: 20).")
    private int limit = 20;

    @Option(names = "--json", description = "Print one report as JSON.")
    private boolean json;

    public TopCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        DescribeLoadRequest request = request();
        boolean isLive = screen.isTerminal() && !json;
        try (KvasirClient client = connection.open()) {
            do {
                LoadReport report = client.admin().load(request);
                screen.out().print(isLive ? WatchOption.CLEARED : "");
                screen.out()
                        .print(
                                json
                                        ? TopOutput.json(report) + "\n"
                                        : TopOutput.text(report, screen.columns()));
                TopOutput.gaps(report).forEach(screen::warn);
                screen.requireWritten();
            } while (isLive);
        }
        return 0;
    }

    /// The router checks the rest, but would take a zero for its default.
    private DescribeLoadRequest request() {
        if (!(seconds >= 0.1 && seconds <= 20)) {
            throw new InvalidArgumentException(
                    "--seconds is " + seconds + "; it must be 0.1 to 20");
        }
        if (limit < 1) {
            throw new InvalidArgumentException("--limit is " + limit + "; it must be at least 1");
        }
        return DescribeLoadRequest.newBuilder()
                .addAllBy(by.stream().map(TopOutput::dimension).toList())
                .setTable(table)
                .setIndex(index)
                .setDurationMs((int) Math.round(seconds * 1000))
                .setLimit(limit)
                .build();
    }
}
