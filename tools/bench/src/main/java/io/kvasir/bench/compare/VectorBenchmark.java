package io.kvasir.bench.compare;

import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.store.PgvectorTable;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.SearchVectors;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.Scorer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bench vectors` command.
@Command(
        name = "vectors",
        description = {
            "Measures the CPU time per vector of a distance and of a whole search.",
            "A search's time is that of all servers, without their JIT compilers."
        },
        mixinStandardHelpOptions = true)
public final class VectorBenchmark extends ClusterBenchmark {
    private static final String VECTORS = "Vectors";
    private static final String INDEX = "nearest";
    private static final String ATTRIBUTE = "e";
    private static final int TOP_K = 10;
    private static final int ROUNDS = 8;
    private static final int SEARCHES_PER_ROUND = 50;
    private static final int DISTANCES_PER_ROUND = 100_000;

    @Option(
            names = "--vectors",
            paramLabel = "N",
            description = "Vectors that each search covers (default: 20000).")
    private int vectors = 20_000;

    @Option(
            names = "--dimensions",
            paramLabel = "N",
            description = "The length of each vector (default: 1024).")
    private int dimensions = 1024;

    @Option(
            names = "--pgvector",
            paramLabel = "URL",
            description =
                    "Also measure a temporary table at this JDBC URL. The server must run on this"
                            + " machine, outside a container, with the extension `vector` created.")
    private @Nullable String pgvector;

    public VectorBenchmark(Screen screen) {
        super(screen, 1);
    }

    @Override
    void validate() {
        BackgroundCommand.require("vectors", vectors, 10_000_000);
        BackgroundCommand.require("dimensions", dimensions, Limits.VECTOR_DIMENSIONS_MAX);
    }

    @Override
    void configure(ServerProcess server) {
        if (server.role() == Role.NODE) {
            server.change("block-cache", "1GB");
        }
    }

    @Override
    void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws Exception {
        distances(figures);
        if (pgvector != null) {
            figures.put("pgvector_ns_per_vector", pgvector(pgvector, false));
            if (dimensions <= PgvectorTable.INLINE_DIMENSIONS_MAX) {
                figures.put("pgvector_inline_ns_per_vector", pgvector(pgvector, true));
            }
        }
        load(client);
        screen.err().println("searching");
        List<Long> pids = regions.servers().stream().flatMap(each -> each.pid().stream()).toList();
        figures.put(
                "search_ns_per_vector",
                searchNanos(
                        () -> ServerCpu.consumed(pids).minus(ServerCpu.ofCompilers(pids)).toNanos(),
                        () -> client.search(search()).matches().getFirst().score()));
    }

    private void distances(Map<String, Double> figures) {
        float[] query = vector(-1);
        float[] stored = vector(0);
        byte[] packed = PackedVector.of(stored).bytes().array();
        Scorer scorer = new Scorer(DistanceFunction.DOT_PRODUCT, PackedVector.of(query));
        LongSupplier cpu = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
        figures.put("distance_ns", nanos(cpu, DISTANCES_PER_ROUND, () -> scorer.score(packed, 0)));
        figures.put(
                "scalar_distance_ns",
                nanos(cpu, DISTANCES_PER_ROUND, () -> scalarProduct(query, stored)));
    }

    private static double scalarProduct(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += (double) a[i] * b[i];
        }
        return sum;
    }

    private double pgvector(String url, boolean isInline) throws IOException {
        screen.err().println("measuring pgvector");
        try (PgvectorTable table = new PgvectorTable(url)) {
            table.fill(vectors, this::vector, isInline);
            List<Long> pids = List.of(table.serverPid());
            return searchNanos(
                    () -> ServerCpu.consumed(pids).toNanos(),
                    () -> table.search(vector(random.nextLong()), TOP_K));
        } catch (SQLException e) {
            throw new IOException(
                    "--pgvector needs a running PostgreSQL after `CREATE EXTENSION vector`: "
                            + e.getMessage());
        }
    }

    private void load(KvasirClient client) throws Exception {
        screen.err().println("loading " + vectors + " vectors");
        TableIndex index = TableIndex.vector(INDEX, ATTRIBUTE, dimensions, DistanceFunction.COSINE);
        client.createTable(VECTORS, SCHEMA, List.of(index.showingOnly()));
        new ItemBatches(
                        client,
                        VECTORS,
                        number ->
                                key(number)
                                        .with(ATTRIBUTE, AttributeValue.ofVector(vector(number))))
                .put(vectors);
        long indexed = client.search(search().strong().timeout(TIMEOUT)).scannedCount();
        if (indexed != vectors) {
            throw new IllegalStateException(indexed + " of " + vectors + " vectors were indexed");
        }
    }

    private SearchVectors search() {
        return SearchVectors.of(VECTORS, INDEX, vector(random.nextLong()), TOP_K);
    }

    private float[] vector(long seed) {
        SplittableRandom own = new SplittableRandom(seed);
        float[] vector = new float[dimensions];
        for (int i = 0; i < dimensions; i++) {
            vector[i] = own.nextFloat(-1, 1);
        }
        return vector;
    }

    private double searchNanos(LongSupplier cpuNanos, DoubleSupplier search) {
        return nanos(cpuNanos, SEARCHES_PER_ROUND, search) / vectors;
    }

    /// Returns the CPU time per call of the best round, which omits warm-up and compactions.
    private static double nanos(LongSupplier cpuNanos, int calls, DoubleSupplier call) {
        long best = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long start = cpuNanos.getAsLong();
            for (int i = 0; i < calls; i++) {
                // Using the score also keeps the JIT from removing its computation.
                if (Double.isNaN(call.getAsDouble())) {
                    throw new IllegalStateException("a score is not a number");
                }
            }
            best = Math.min(best, cpuNanos.getAsLong() - start);
        }
        return (double) best / calls;
    }
}
