package io.kvasir.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import io.kvasir.bench.process.Executables;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.OperationMix;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bson.Document;
import org.bson.types.Binary;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MongoDbTargetIT {
    private static final Dataset DATA = new Dataset(100, 64, 2, 10);
    private static final int CALLERS = 8;

    @TempDir Path directory;

    private MongoDbTarget target;

    @BeforeEach
    void start() throws Exception {
        assumeThat(Executables.find("mongod")).as("mongod on the PATH").isPresent();
        target =
                new MongoDbTarget(
                        new Site(directory, new LoopbackPorts(new SecureRandom()), false, 64));
        target.start();
    }

    @AfterEach
    void stop() {
        if (target != null) {
            List<Long> pids = target.pids();
            target.stop();
            assertThat(pids).noneMatch(pid -> ProcessHandle.of(pid).isPresent());
        }
    }

    @Test
    void runsEveryWorkloadAndKeepsConcurrentWrites() throws Exception {
        Bytes value = Bytes.utf8("together");
        List<Long> keys = List.of(201L, 202L, 203L, 204L);
        try (Store store = target.connect()) {
            SplittableRandom random = new SplittableRandom(1);
            for (Workload workload : Workload.values()) {
                if (workload.suite() == Workload.Suite.APPLICATIONS) {
                    store.applications()
                            .orElseThrow()
                            .load(
                                    workload,
                                    DATA,
                                    (count, step) -> {
                                        for (long i = 0; i < count; i++) {
                                            step.run(i);
                                        }
                                    });
                }
                var operations = new OperationMix(workload, DATA, Freshness.STRONG, random);
                if (workload != Workload.COUNTER && store.whyNot(workload).isEmpty()) {
                    for (int i = 0; i < 5; i++) {
                        store.perform(operations.next(random));
                    }
                }
            }
            byCallers(store, new StoreOperation.Count(0));
            byCallers(store, new StoreOperation.PutAll(keys, value));
        }

        assertThat(target.pids()).hasSize(3);
        String members = String.join(",", target.addresses());
        try (MongoClient client = MongoClients.create("mongodb://" + members)) {
            assertThat(collection(client, "counters").find())
                    .extracting(counter -> counter.getLong("n"))
                    .containsExactly((long) CALLERS);
            assertThat(collection(client, "items").find(Filters.gte("_id", "user000000000201")))
                    .extracting(item -> item.get("v", Binary.class).getData())
                    .containsExactly(value.array(), value.array(), value.array(), value.array());
        }
    }

    private static MongoCollection<Document> collection(MongoClient client, String name) {
        return client.getDatabase("bench").getCollection(name);
    }

    /// Performs the operation from all callers concurrently.
    private static void byCallers(Store store, StoreOperation operation) throws Exception {
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> calls = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                calls.add(
                        callers.submit(() -> {
                            store.perform(operation);
                            return null;
                        }));
            }
            for (Future<?> call : calls) {
                call.get();
            }
        }
    }
}
