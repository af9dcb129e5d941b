package io.kvasir.bench.compare;

import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator.SplittableGenerator;
import java.util.random.RandomGeneratorFactory;
import picocli.CommandLine.Option;

/// The load options shared by the benchmark commands.
public final class LoadOptions {
    private static final int PLACES_EACH = 100;

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "write",
            description =
                    "Workloads, each with its own result: write, read-strong,"
                            + " read-eventual, ycsb-a to ycsb-f, query-newest-20, counter,"
                            + " transact-4, transfer (between 20 accounts), transfer-uncontended,"
                            + " update; with indexes: write-global-index,"
                            + " write-two-global-indexes, write-local-index,"
                            + " update-keys-only-index, index-lag; with streams:"
                            + " write-stream-of-keys, write-stream-of-images, stream-lag;"
                            + " applications: session, cart, feed, order; documents:"
                            + " {put,add}-{small,large}-{document,flat}, add, add-two-partitions (default:"
                            + " write).")
    private List<String> workloads = List.of();

    @Option(
            names = "--seconds",
            defaultValue = "20",
            paramLabel = "N",
            description = "Seconds to measure each target, over all rounds (default: 20).")
    private double seconds;

    @Option(
            names = "--rounds",
            defaultValue = "2",
            paramLabel = "N",
            description = "Number of rounds that share the measured time (default: 2).")
    private int rounds;

    @Option(
            names = "--concurrency",
            split = ",",
            defaultValue = "64",
            paramLabel = "N",
            description =
                    "Concurrent callers; each value gives its own result (default: 64)."
                            + " With --rate: the limit on calls in flight.")
    private List<Integer> concurrencies = List.of();

    @Option(
            names = "--rate",
            defaultValue = "0",
            paramLabel = "N",
            description =
                    "Calls per second in an open loop, with latency counted from when a"
                            + " call was due. 0: closed loop (default).")
    private long rate;

    @Option(
            names = "--items",
            defaultValue = "10000",
            paramLabel = "N",
            description = "Items to load before measuring (default: 10000).")
    private long items;

    @Option(
            names = "--value-bytes",
            defaultValue = "1024",
            paramLabel = "N",
            description = "Item size in bytes, excluding the key (default: 1024).")
    private int valueBytes;

    @Option(
            names = "--collections",
            defaultValue = "100",
            paramLabel = "N",
            description =
                    "Number of 100-item collections for query-newest-20 and ycsb-e,"
                            + " and of feeds and customers"
                            + " (default: 100).")
    private long collections;

    @Option(
            names = "--warm-up",
            defaultValue = "240",
            paramLabel = "N",
            description =
                    "Maximum warm-up before the first round, in seconds (default: 240)."
                            + " It ends early when the servers no longer get faster and their JIT"
                            + " compilers are idle. With 60 or more, the first minute is reported"
                            + " too. Later rounds warm up for a few seconds.")
    private int warmUp;

    @Option(names = "--strong", description = "YCSB reads are linearizable, not eventual.")
    private boolean strong;

    @Option(
            names = "--tokens",
            description =
                    "Send idempotency tokens with Kvasir's writes, and use MongoDB's"
                            + " retryable writes. Other targets have no equivalent.")
    private boolean tokens;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    int valueBytes() {
        return valueBytes;
    }

    boolean tokens() {
        return tokens;
    }

    ComparisonPlan plan() {
        try {
            return new ComparisonPlan(
                    workloads.stream().map(Workload::of).toList(),
                    concurrencies,
                    rate,
                    new Dataset(items, valueBytes, collections, PLACES_EACH),
                    strong ? Freshness.STRONG : Freshness.EVENTUAL,
                    Duration.ofMillis(Math.round(seconds * 1000)),
                    rounds,
                    warmUp);
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    SplittableGenerator random() {
        return RandomGeneratorFactory.<SplittableGenerator>of("L64X128MixRandom").create();
    }

    boolean json() {
        return json;
    }
}
