package io.kvasir.bench.compare;

import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Variant;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator.SplittableGenerator;
import java.util.random.RandomGeneratorFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The base class of commands that measure a partition's background work and its effect on writers.
abstract class BackgroundCommand implements Callable<Integer> {
    private static final int ITEMS_MAX = 100_000_000;
    private static final int RATE_MAX = 100_000;
    private static final int SECONDS_MAX = 3600;

    private final Screen screen;
    private final String directoryName;
    private final BackgroundWork work;

    @Option(
            names = "--items",
            defaultValue = "1000000",
            paramLabel = "N",
            description = "Number of items in the table (default: 1000000).")
    private int items;

    @Option(
            names = "--rate",
            defaultValue = "500",
            paramLabel = "N",
            description = "Writes per second (default: 500).")
    private int rate;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            paramLabel = "N",
            description =
                    "Seconds to measure writes before the deletion or backfill starts,"
                            + " after an equally"
                            + " long warm-up at full load (default: 20).")
    private int seconds;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private WorkDirectory directory = new WorkDirectory();

    BackgroundCommand(Screen screen, String directoryName, BackgroundWork work) {
        this.screen = screen;
        this.directoryName = directoryName;
        this.work = work;
    }

    @Override
    public Integer call() throws Exception {
        require("items", items, ITEMS_MAX);
        require("rate", rate, RATE_MAX);
        require("seconds", seconds, SECONDS_MAX);
        Path place = directory.path(directoryName);
        KvasirServers servers =
                new KvasirServers(place, new LoopbackPorts(new SecureRandom()), Variant.PLAIN);
        BackgroundRun run =
                new BackgroundRun(
                        work,
                        items,
                        rate,
                        Duration.ofSeconds(seconds),
                        random(),
                        screen.err()::println);
        directory.during(
                place,
                servers::stop,
                servers::checkRunning,
                () -> {
                    servers.start();
                    show(run.measure(servers.routers()));
                });
        return 0;
    }

    private static SplittableGenerator random() {
        return RandomGeneratorFactory.<SplittableGenerator>of("L64X128MixRandom").create();
    }

    static void require(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new InvalidArgumentException(
                    "%s is %d; it must be 1 to %d".formatted(option, value, max));
        }
    }

    private void show(BackgroundRun.Result result) {
        if (json) {
            Json figures =
                    Json.object()
                            .put("items", items)
                            .put(work.outcome() + "_per_s", Math.round(result.itemsPerSecond()))
                            .putAll(json("before", result.before()))
                            .putAll(json("meanwhile", result.meanwhile()));
            screen.out().println(Json.object().put("results", List.of(figures)).text());
            return;
        }
        screen.out()
                .printf(
                        Locale.ROOT,
                        "%,d items %s, %,.0f a second%n",
                        items,
                        work.outcome(),
                        result.itemsPerSecond());
        show("before", result.before());
        show("meanwhile", result.meanwhile());
    }

    private void show(String when, Window writes) {
        screen.out()
                .printf(
                        Locale.ROOT,
                        "writes %-10s %,.0f a second, p50 %.2f ms, p99 %.2f ms, errors %d%n",
                        when + ":",
                        writes.operationsPerSecond(),
                        writes.percentileMillis(Report.P50),
                        writes.percentileMillis(Report.P99),
                        writes.errors());
    }

    private static JsonObject json(String when, Window writes) {
        return Json.object()
                .put("writes_per_s_" + when, Math.round(writes.operationsPerSecond()))
                .put("p50_ms_" + when, writes.percentileMillis(Report.P50))
                .put("p99_ms_" + when, writes.percentileMillis(Report.P99))
                .put("errors_" + when, writes.errors());
    }
}
