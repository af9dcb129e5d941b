package io.kvasir.bench.compare;

import io.kvasir.bench.process.CollectorLogs;
import io.kvasir.bench.servers.Site;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.Workload;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures latency against the request rate.
@Command(
        name = "latency",
        description = {
            "Finds the highest request rate at which p99 latency stays below 10 ms.",
            "Requests arrive at random (Poisson): by default 80%% strong reads and 20%% puts of 1 KB."
                    + " Servers have production settings, and the Java client sends idempotency tokens."
        },
        mixinStandardHelpOptions = true)
public final class LatencyCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 1024;
    private static final int SECONDS_MAX = 86_400;

    private final Screen screen;

    @Option(
            names = "--targets",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "kvasir-dynamodb-http,kvasir-router,etcd",
            description = "Targets to measure (default: ${DEFAULT-VALUE}): " + TargetOptions.NAMES)
    private List<String> names = List.of();

    @Option(
            names = "--rates",
            split = ",",
            paramLabel = "N",
            description = "Measure these requests per second, in this order, instead of searching.")
    private List<Long> rates = List.of();

    @Option(
            names = "--mixes",
            split = ",",
            paramLabel = "READS:PERCENT",
            description =
                    "Request mixes, each with its own curve: strong or eventual reads, and the"
                            + " percentage of puts, such as eventual:2 (default: strong:20).")
    private List<String> mixWords = List.of();

    @Option(
            names = "--seconds",
            defaultValue = "20",
            paramLabel = "N",
            description = "Seconds to measure each rate (default: 20).")
    private int seconds;

    @Option(
            names = "--warm-up",
            defaultValue = "240",
            paramLabel = "N",
            description =
                    "Maximum warm-up of each target, in seconds (default: 240). It ends early when"
                            + " the JIT compilers are idle.")
    private int warmUp;

    @Option(
            names = "--items",
            defaultValue = "10000",
            paramLabel = "N",
            description = "Items to load before measuring (default: 10000).")
    private long items;

    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "Write an SVG of p99 latency against the rate.")
    private @Nullable Path picture;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private TargetOptions clusters = new TargetOptions();
    @Mixin private DelayOptions delays = new DelayOptions();
    @Mixin private WorkDirectory directory = new WorkDirectory();

    public LatencyCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        require("seconds", seconds, 1, SECONDS_MAX);
        require("warm-up", warmUp, 0, SECONDS_MAX);
        require("items", items, 4, Integer.MAX_VALUE);
        rates.forEach(rate -> require("rates", rate, 1, 1_000_000));
        List<RequestMix> mixes =
                mixWords.isEmpty()
                        ? List.of(RequestMix.DEFAULT)
                        : mixWords.stream().map(RequestMix::of).toList();
        List<Integer> partitions = clusters.partitions();
        Path place = directory.path("kvasir-latency");
        CollectorLogs logs = new CollectorLogs(place);
        List<Target> targets =
                clusters.targets(
                        names,
                        new Site(place, new LoopbackPorts(new SecureRandom()), true, VALUE_BYTES),
                        variant -> variant.inProduction().withJavaOption(logs.javaOption()));
        if (delays.areGiven()) {
            if (picture != null) {
                throw new InvalidArgumentException("--picture cannot show --round-trips");
            }
            delays.prepare(targets, partitions, mixes);
        }
        TargetServers servers = new TargetServers(targets, screen.err()::println);
        directory.during(
                place,
                servers::close,
                () -> targets.forEach(Target::checkRunning),
                () -> {
                    Files.createDirectories(place);
                    servers.start(data(), List.of(Workload.WRITE), partitions.getFirst());
                    if (delays.areGiven()) {
                        showDelayed(measureDelayed(servers, targets, mixes.getFirst(), logs));
                    } else {
                        show(measure(servers, targets, partitions, mixes, logs));
                    }
                });
        return 0;
    }

    static void require(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new InvalidArgumentException(
                    option + " is " + value + "; it must be " + min + " to " + max);
        }
    }

    private List<LatencyCurve> measure(
            TargetServers servers,
            List<Target> targets,
            List<Integer> partitions,
            List<RequestMix> mixes,
            CollectorLogs logs)
            throws Exception {
        List<LatencyCurve> curves = new ArrayList<>();
        for (int count : partitions) {
            boolean isFirst = count == partitions.getFirst();
            if (!isFirst) {
                servers.splitFurther(count);
            }
            for (Target target : isFirst ? targets : servers.partitioned()) {
                servers.letRun(List.of(target));
                try (var probe = probe(target, target.connect(), logs)) {
                    int shown = servers.partitioned().contains(target) ? count : 0;
                    probe.warmUp(mixes, Duration.ofSeconds(warmUp));
                    for (RequestMix mix : mixes) {
                        Optional<RequestMix> named =
                                mixWords.isEmpty() ? Optional.empty() : Optional.of(mix);
                        curves.add(
                                new LatencyCurve(target.name(), shown, named, points(probe, mix)));
                    }
                }
            }
        }
        return curves;
    }

    private Dataset data() {
        return new Dataset(items, VALUE_BYTES, 1, 1);
    }

    private LatencyProbe probe(Target target, Store store, CollectorLogs logs) {
        return new LatencyProbe(target, store, data(), logs, screen.err()::println);
    }

    private List<DelayedLatency> measureDelayed(
            TargetServers servers, List<Target> targets, RequestMix mix, CollectorLogs logs)
            throws Exception {
        List<DelayedLatency> rows = new ArrayList<>();
        for (Target target : targets) {
            servers.letRun(List.of(target));
            try (var probe = probe(target, target.connect(), logs)) {
                probe.warmUp(List.of(mix), Duration.ofSeconds(warmUp));
            }
            DelayedProbe delayed =
                    new DelayedProbe(
                            target,
                            machines -> probe(target, target.connect(machines), logs),
                            mix,
                            Duration.ofSeconds(seconds),
                            screen.err()::println);
            rows.addAll(delays.measure(delayed, rates));
            target.cluster().orElseThrow().delays().set(Duration.ZERO, Duration.ZERO);
        }
        return rows;
    }

    private void showDelayed(List<DelayedLatency> rows) {
        if (json) {
            List<?> results = rows.stream().map(DelayedLatency::json).toList();
            screen.out().println(Json.object().put("results", results).text());
        } else {
            TextTable table = new TextTable(DelayedLatency.HEADINGS);
            rows.forEach(row -> table.row(row.cells()));
            screen.out().println(table.rendered(0));
            screen.out().println("Times are in ms. Each ratio is to the ideal.");
        }
    }

    private List<LatencyCurve.Point> points(LatencyProbe probe, RequestMix mix) throws Exception {
        Duration time = Duration.ofSeconds(seconds);
        List<LatencyCurve.Point> points = new ArrayList<>();
        for (long rate : rates) {
            points.add(probe.measure(mix, rate, time));
        }
        return rates.isEmpty()
                ? LatencyCurve.search(rate -> probe.measure(mix, rate, time))
                : points;
    }

    private void show(List<LatencyCurve> curves) throws IOException {
        if (json) {
            List<?> results = curves.stream().map(LatencyCurve::json).toList();
            screen.out().println(Json.object().put("results", results).text());
        } else {
            for (LatencyCurve curve : curves) {
                TextTable table = new TextTable(LatencyCurve.HEADINGS);
                curve.points().forEach(point -> table.row(point.cells()));
                screen.out().println(curve.series() + ": " + summary(curve));
                curve.points().forEach(this::showShares);
                screen.out().println(table.rendered(0));
            }
            screen.out().println("Latencies and pauses are in ms, and CPU time is per request.");
        }
        if (picture != null) {
            Files.writeString(picture, SvgChart.ofLatency(curves));
        }
    }

    private void showShares(LatencyCurve.Point point) {
        String shares = point.eventualReads().shares();
        if (!shares.isEmpty()) {
            screen.out()
                    .println(
                            "eventual reads by machine at "
                                    + point.rate()
                                    + " per second: "
                                    + shares);
        }
    }

    private static String summary(LatencyCurve curve) {
        return curve.highestRate() == 0
                ? "p99 is not below 10 ms at any rate"
                : "p99 is below 10 ms at " + curve.highestRate() + " requests per second";
    }
}
