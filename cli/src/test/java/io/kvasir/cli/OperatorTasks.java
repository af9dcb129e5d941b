package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A fixture for the tasks of docs/OPERATIONS.md: separate processes, and a client that may not see
/// a single failure.
@Tag("soak")
@Timeout(1200)
abstract class OperatorTasks {
    static final Duration WAIT = Duration.ofMinutes(3);
    private static final Duration PAUSE = Duration.ofMillis(40);
    private static final Executor THREADS = Thread::startVirtualThread;

    @TempDir Path directory;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private CompletableFuture<Integer> load;
    LocalCluster cluster;
    KvasirClient client;

    @AfterEach
    void stop() {
        stopped.set(true);
        if (client != null) {
            client.close();
        }
        cluster.killAll();
    }

    void create(LocalLayout layout) {
        cluster = LocalCluster.create(directory, layout, new LoopbackPorts(new SplittableRandom()));
    }

    void startLoad() {
        cluster.servers(Role.ROUTER).forEach(router -> router.awaitReady(WAIT));
        ok("cluster health --wait 120");
        ok("table create Load -p id");
        client = KvasirClient.connect(cluster.endpoints().toArray(String[]::new));
        load = CompletableFuture.supplyAsync(this::load, THREADS);
    }

    /// Returns the number of writes; fails at the first failed request.
    private int load() {
        int writes = 0;
        while (!stopped.get()) {
            client.put(PutItem.into("Load", item(writes)));
            requireStored(writes++);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        return writes;
    }

    void requireNoFailedRequest() throws Exception {
        stopped.set(true);
        int writes = load.get();
        assertThat(writes).isGreaterThan(100);
        for (int i = 0; i < writes; i += 10) {
            requireStored(i);
        }
    }

    private void requireStored(int number) {
        assertThat(client.get(GetItem.from("Load", item(number)).strong()).item())
                .contains(item(number));
    }

    private static Item item(int number) {
        return Item.of("id", AttributeValue.of("k" + number));
    }

    ServerProcess controlLeader() {
        return cluster.server(
                client.admin().describe().getControlPlanesList().stream()
                        .filter(each -> each.getLeader())
                        .findFirst()
                        .orElseThrow()
                        .getId());
    }

    List<Ran> atOnce(String one, String other) throws Exception {
        CompletableFuture<Ran> first = inBackground(one);
        Ran second = run(other);
        return List.of(first.get(), second);
    }

    CompletableFuture<Ran> inBackground(String line) {
        return CompletableFuture.supplyAsync(() -> run(line), THREADS);
    }

    String ok(String line) {
        Ran ran = run(line);
        assertThat(ran.status()).as("%s: %s", line, ran).isZero();
        return ran.out();
    }

    Ran run(String line) {
        return KvasirProcess.run(
                (line + " -e " + String.join(",", cluster.endpoints())).split(" ", -1));
    }
}
