package io.kvasir.bench.cost;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command that measures a cluster's resource usage and recovery time.
@Command(
        name = "cost",
        description = {
            "Starts three control planes, three nodes and a router on loopback,"
                    + " and reports their idle resource usage, write amplification and"
                    + " recovery time.",
            "Give several partition counts to see how these grow."
        },
        mixinStandardHelpOptions = true)
public final class CostCommand implements Callable<Integer> {
    private static final double BYTES_PER_GIGABYTE = 1 << 30;

    private final Screen screen;

    @Option(
            names = "--gb",
            paramLabel = "N",
            defaultValue = "0.25",
            description =
                    "Gigabytes of 4 KB items to load (default: 0.25); 0: measure idle" + " only.")
    private double gigabytes;

    @Option(
            names = "--partitions",
            split = ",",
            paramLabel = "N",
            defaultValue = "3",
            description = "Initial partition counts, one run for each (default: 3).")
    private List<Integer> partitions = List.of();

    @Option(
            names = "--node-setting",
            paramLabel = "NAME=VALUE",
            description =
                    "A setting for all nodes, such as election-timeout-min=3s; may be"
                            + " repeated.")
    private Map<String, String> nodeSettings = Map.of();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for server data, removed at the end (default: temporary).")
    private @Nullable Path directory;

    public CostCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        Path work = DirectoryContent.newDirectory(directory, "kvasir-cost");
        List<Map<String, Object>> results = new ArrayList<>();
        try {
            for (int count : partitions) {
                Path place = work.resolve("cost-" + count);
                results.add(
                        CostRun.run(
                                place,
                                new LoopbackPorts(new SecureRandom()),
                                (long) (gigabytes * BYTES_PER_GIGABYTE),
                                count,
                                nodeSettings,
                                screen.err()::println));
                DirectoryContent.delete(place);
            }
        } finally {
            DirectoryContent.delete(work);
        }
        show(results);
        return 0;
    }

    private void show(List<Map<String, Object>> results) {
        if (!json) {
            results.forEach(figures ->
                    figures.forEach((name, value) -> screen.out().println(name + ": " + value)));
            return;
        }
        screen.out().println(Json.object().put("results", results).text());
    }
}
