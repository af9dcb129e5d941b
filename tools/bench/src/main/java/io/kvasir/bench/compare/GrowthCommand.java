package io.kvasir.bench.compare;

import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Site;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.servers.Targets;
import io.kvasir.bench.servers.Variant;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures whether a store keeps its speed as it grows.
@Command(
        name = "growth",
        description = {
            "Starts three control planes, three nodes and a router on loopback,"
                    + " and measures them in steps: first with more and more items in one"
                    + " partition, then with these items split into more and more"
                    + " partitions.",
            "With --rate the load is the same at each step."
        },
        mixinStandardHelpOptions = true)
public final class GrowthCommand implements Callable<Integer> {
    private final Screen screen;

    @Option(
            names = "--target",
            paramLabel = "NAME",
            defaultValue = "kvasir-direct",
            description =
                    "kvasir-direct, kvasir-router, kvasir-dynamodb, kvasir-dynamodb-http,"
                            + " kvasir-dynamodb-http2 (default: kvasir-direct).")
    private String target = "";

    @Option(
            names = "--then-items",
            split = ",",
            paramLabel = "N",
            description = "Item counts of the steps after --items.")
    private List<Long> thenItems = List.of();

    @Option(
            names = "--then-partitions",
            split = ",",
            paramLabel = "N",
            description = "Partition counts of the steps after the last item count.")
    private List<Integer> thenPartitions = List.of();

    @Option(
            names = "--at-rest",
            description =
                    "Before each step, wait for the compactions caused by loading and"
                            + " splitting.")
    private boolean atRest;

    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "Write an SVG: p50 and p99 latency against the number of items.")
    private @Nullable Path picture;

    @Mixin private LoadOptions load = new LoadOptions();

    @Mixin private KvasirOptions cluster = new KvasirOptions();

    @Mixin private WorkDirectory directory = new WorkDirectory();

    public GrowthCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        ComparisonPlan plan = load.plan();
        requireGrowth("then-items", plan.data().items(), thenItems);
        requireGrowth("then-partitions", 1, thenPartitions);
        if (picture != null && !Files.isDirectory(picture.toAbsolutePath().resolveSibling(""))) {
            throw new InvalidArgumentException(
                    "picture is " + picture + "; its directory must exist");
        }
        Path place = directory.path("kvasir-growth");
        Site site =
                new Site(
                        place,
                        new LoopbackPorts(new SecureRandom()),
                        load.tokens(),
                        load.valueBytes());
        KvasirServers servers =
                new KvasirServers(
                        place.resolve("kvasir"), site.ports(), cluster.applyTo(Variant.PLAIN));
        Target chosen = chosen(new Targets(site, servers));
        Growth growth =
                new Growth(plan, chosen, servers, atRest, load.random(), screen.err()::println);
        directory.during(
                place,
                servers::stop,
                servers::checkRunning,
                () -> show(growth.run(thenItems, thenPartitions)));
        return 0;
    }

    private Target chosen(Targets targets) {
        if (!target.startsWith("kvasir-")) {
            throw new InvalidArgumentException(
                    "target is '"
                            + target
                            + "'; it must be kvasir-direct, kvasir-router, kvasir-dynamodb,"
                            + " kvasir-dynamodb-http or kvasir-dynamodb-http2");
        }
        try {
            return targets.of(List.of(target)).getFirst();
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    static void requireGrowth(String option, long first, List<? extends Number> then) {
        long before = first;
        for (Number step : then) {
            long next = step.longValue();
            if (next <= before) {
                throw new InvalidArgumentException(
                        option
                                + " has "
                                + next
                                + " after "
                                + before
                                + "; each step must be larger");
            }
            before = next;
        }
    }

    private void show(List<Growth.Step> steps) throws IOException {
        print(steps);
        if (picture != null) {
            Files.writeString(picture, SvgChart.ofGrowth(steps));
        }
    }

    private void print(List<Growth.Step> steps) {
        if (load.json()) {
            Json results =
                    Json.array(
                            steps,
                            step ->
                                    Json.object()
                                            .put("items", step.items())
                                            .put("partitions", step.partitions())
                                            .putAll(Report.json(step.result())));
            screen.out().println(Json.object().put("results", results).text());
            return;
        }
        for (Growth.Step step : steps) {
            screen.out()
                    .printf(
                            Locale.ROOT,
                            "%s, %s: %s%n",
                            Plural.grouped(step.items(), "item"),
                            Plural.of(step.partitions(), "partition"),
                            Report.line(step.result()));
        }
    }
}
