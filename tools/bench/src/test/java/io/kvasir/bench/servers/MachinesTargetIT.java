package io.kvasir.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.bench.application.Applications;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.engines.fill.Writers;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("soak")
class MachinesTargetIT {
    private static final int READS = 30;

    @TempDir static Path directory;

    private static KvasirServers servers;
    private static Targets targets;

    @BeforeAll
    static void start() {
        Site site = new Site(directory, new LoopbackPorts(new SecureRandom()), true, 64);
        servers = new KvasirServers(directory, site.ports(), Variant.PLAIN.onMachines());
        targets = new Targets(site, servers);
        servers.start();
    }

    @AfterAll
    static void stop() {
        servers.stop();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kvasir-router",
                "kvasir-dynamodb",
                "kvasir-dynamodb-http",
                "kvasir-dynamodb-http2"
            })
    void callsEveryMachineAndCountsEachProcessAndEventualReadOnce(String name) throws Exception {
        Target target = targets.of(List.of(name)).getFirst();
        try (Store store = target.connect()) {
            store.prepare();
            List<Long> routedBefore = routed();
            EventualReads before = target.eventualReads();

            for (int key = 0; key < READS; key++) {
                store.perform(new StoreOperation.Get(key, Freshness.EVENTUAL));
                store.perform(new StoreOperation.Get(key, Freshness.STRONG));
            }

            // A node counts a read after it has responded. A router may send a slow one twice.
            assertThat(
                            Polling.until(
                                    () -> total(target.eventualReads().since(before)) >= READS,
                                    Duration.ofMillis(100),
                                    Duration.ofSeconds(30)))
                    .isTrue();
            assertThat(total(target.eventualReads().since(before))).isLessThan(2 * READS);
            List<Long> routed = routed();
            for (int i = 0; i < 3; i++) {
                assertThat(routed.get(i)).isGreaterThan(routedBefore.get(i));
            }
        }
        assertThat(target.pids()).hasSize(3).doesNotHaveDuplicates();
    }

    /// Callers that all renew one session, or order one product, conflict with each other.
    @Test
    void plainHttpClientRepeatsConflictingOperations() throws Exception {
        try (Store store = targets.of(List.of("kvasir-dynamodb-http")).getFirst().connect()) {
            Applications applications = store.applications().orElseThrow();
            for (Workload workload : List.of(Workload.SESSION, Workload.CART, Workload.ORDER)) {
                applications.load(
                        workload,
                        new Dataset(2, 64, 1, 1),
                        (count, step) -> Writers.each(0, count, 1, step));
            }

            Writers.each(0, 40, 8, _ -> store.perform(new StoreOperation.RenewSession(0)));
            Writers.each(0, 40, 8, _ -> store.perform(new StoreOperation.PlaceOrder(0, 0, true)));
            store.perform(new StoreOperation.ChangeCart(0, 7, true));
        }
    }

    private static List<Long> routed() {
        return servers.running().servers().stream().map(MachinesTargetIT::routedBy).toList();
    }

    private static long routedBy(ServerProcess machine) {
        return machine.count("kvasir_requests_seconds_count", List.of("operation=\"GetItem\""));
    }

    private static long total(EventualReads reads) {
        return reads.counts().stream().mapToLong(Long::longValue).sum();
    }
}
