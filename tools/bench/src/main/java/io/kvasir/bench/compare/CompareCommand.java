package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Comparison.Schedule;
import io.kvasir.bench.servers.Site;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.servers.Targets;
import io.kvasir.bench.servers.Variant;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that compares several stores on one machine in one run.
@Command(
        name = "compare",
        description = {
            "Starts the servers of each target on loopback, measures the targets in turns, and"
                    + " stops the servers.",
            "On a shared machine, operations per second of server CPU time is"
                    + " the most stable figure."
        },
        mixinStandardHelpOptions = true)
public final class CompareCommand implements Callable<Integer> {
    private final Screen screen;

    @Option(
            names = "--targets",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "kvasir-direct,kvasir-router",
            description =
                    "Targets to measure: kvasir-direct, kvasir-router, kvasir-dynamodb"
                            + " (AWS SDK), kvasir-dynamodb-http (plain HTTP/1.1),"
                            + " kvasir-dynamodb-http2, etcd, cassandra, postgresql, mongodb,"
                            + " grpc-echo. Append @NAME to a Kvasir target to select a variant.")
    private List<String> targets = List.of();

    @Option(
            names = "--variant",
            paramLabel = "NAME=CHANGES",
            description =
                    "An additional Kvasir cluster with other JVM options or node"
                            + " settings (\"zgc=-XX:+UseZGC item-cache=0\"), with TLS on all"
                            + " ports (\"secure=tls\"), or from another"
                            + " distribution (\"old=build=DIR\"); may be repeated.")
    private Map<String, String> variants = Map.of();

    @Option(
            names = "--partitions",
            split = ",",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Number of partitions to split Kvasir's items into before measuring"
                            + " (default: 1). An ascending list splits the same cluster further"
                            + " for each value; other stores are measured once.")
    private List<Integer> partitions = List.of();

    @Option(
            names = "--baseline",
            paramLabel = "NAME",
            description = "The target whose operations per CPU-second count as 1 (default: etcd).")
    private @Nullable String baseline;

    @Option(
            names = "--at-once",
            description =
                    "Load targets with separate servers simultaneously, so that changes"
                            + " in machine speed affect them equally. Only their CPU time is then"
                            + " comparable.")
    private boolean atOnce;

    @Mixin private LoadOptions load = new LoadOptions();

    @Mixin private OutputOptions showing = new OutputOptions();

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Mixin private WorkDirectory directory = new WorkDirectory();

    public CompareCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        Plan plan = load.plan();
        if (partitions.isEmpty() || partitions.getFirst() < 1) {
            throw new InvalidArgumentException(
                    "partitions is "
                            + (partitions.isEmpty() ? "empty" : partitions.getFirst())
                            + "; there must be at least 1");
        }
        GrowthCommand.requireGrowth("partitions", 0, partitions);
        if (baseline != null && !targets.contains(baseline)) {
            throw new InvalidArgumentException(
                    "baseline is '" + baseline + "'; it must be one of the targets " + targets);
        }
        Path place = directory.path("kvasir-bench");
        List<Target> chosen = chosen(place);
        directory.during(
                place,
                () -> chosen.forEach(Comparison::stopQuietly),
                () ->
                        showing.show(
                                screen,
                                load.json(),
                                baseline == null ? ResultTable.DEFAULT_BASELINE : baseline,
                                new Comparison(
                                                plan,
                                                chosen,
                                                partitions,
                                                atOnce ? Schedule.AT_ONCE : Schedule.IN_TURNS,
                                                load.random(),
                                                screen.err()::println)
                                        .run()));
        return 0;
    }

    private List<Target> chosen(Path place) {
        Site site =
                new Site(
                        place,
                        new LoopbackPorts(new SecureRandom()),
                        load.tokens(),
                        load.valueBytes());
        try {
            return new Targets(site, variants()).of(targets);
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    private List<Variant> variants() {
        Stream<Variant> named =
                variants.entrySet().stream()
                        .map(variant -> Variant.of(variant.getKey(), variant.getValue()));
        return Stream.concat(Stream.of(Variant.PLAIN), named).map(cluster::applyTo).toList();
    }
}
