package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Comparison.Schedule;
import io.kvasir.bench.servers.Site;
import io.kvasir.bench.servers.Target;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Callable;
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
            description = "Targets to measure: " + TargetOptions.NAMES)
    private List<String> targets = List.of();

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

    @Option(
            names = "--one-by-one",
            description =
                    "Finish each target before starting the next, warm related workloads up"
                            + " together, and report the median round. Continues after a target fails.")
    private boolean oneByOne;

    @Option(
            names = "--keep-servers",
            description =
                    "With --one-by-one: keep a Kvasir cluster running from one of its targets to"
                            + " the next, which then needs a shorter warm-up.")
    private boolean keepServers;

    @Mixin private TargetOptions clusters = new TargetOptions();
    @Mixin private LoadOptions load = new LoadOptions();

    @Mixin private OutputOptions showing = new OutputOptions();

    @Mixin private KvasirOptions cluster = new KvasirOptions();

    @Mixin private WorkDirectory directory = new WorkDirectory();

    public CompareCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        ComparisonPlan plan = load.plan();
        List<Integer> partitions = clusters.partitions();
        if (baseline != null && !targets.contains(baseline)) {
            throw new InvalidArgumentException(
                    "baseline is '" + baseline + "'; it must be one of the targets " + targets);
        }
        if (keepServers && !oneByOne) {
            throw new InvalidArgumentException("--keep-servers needs --one-by-one");
        }
        Path place = directory.path("kvasir-bench");
        List<Target> chosen = chosen(place);
        if (oneByOne) {
            if (atOnce || partitions.size() > 1) {
                throw new InvalidArgumentException(
                        "--one-by-one allows neither --at-once nor several values of --partitions");
            }
            return oneByOne(plan, chosen, partitions.getFirst(), place);
        }
        directory.during(
                place,
                () -> chosen.forEach(TargetServers::stopQuietly),
                () -> chosen.forEach(Target::checkRunning),
                () ->
                        show(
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

    private int oneByOne(ComparisonPlan plan, List<Target> chosen, int partitions, Path place)
            throws Exception {
        var comparison =
                new SequentialComparison(
                        plan, partitions, keepServers, load.random(), screen.err()::println);
        show(
                comparison.run(
                        chosen,
                        (target, work) ->
                                directory.during(
                                        place,
                                        () -> TargetServers.stopQuietly(target),
                                        target::checkRunning,
                                        work)));
        return comparison.hasFailed() ? 1 : 0;
    }

    private void show(List<Result> results) throws IOException {
        showing.show(
                screen,
                load.json(),
                baseline == null ? ResultTable.DEFAULT_BASELINE : baseline,
                results);
    }

    private List<Target> chosen(Path place) {
        Site site =
                new Site(
                        place,
                        new LoopbackPorts(new SecureRandom()),
                        load.tokens(),
                        load.valueBytes());
        return clusters.targets(targets, site, cluster::applyTo);
    }
}
