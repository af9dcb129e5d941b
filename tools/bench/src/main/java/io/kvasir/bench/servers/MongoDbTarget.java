package io.kvasir.bench.servers;

import io.kvasir.bench.process.ChildProcess;
import io.kvasir.bench.process.Executables;
import io.kvasir.bench.store.MongoDbReplicaSet;
import io.kvasir.bench.store.MongoDbStore;
import io.kvasir.bench.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// A three-member MongoDB replica set. Each cache holds all data; by default each would take half
/// of the memory.
final class MongoDbTarget implements Target {
    private static final String HOST = "127.0.0.1";
    private static final int MEMBERS = 3;
    private static final String REPLICA_SET = "bench";
    private static final String CACHE_GB = "1";

    /// By default, every call that takes 100 ms is logged, which is nearly all under CPU
    /// saturation.
    private static final String LOGGED_MILLIS_MIN = "10000";

    /// By default, a terminated member waits 15 s so that clients can find another.
    private static final String FAST_SHUTDOWN = "shutdownTimeoutMillisForSignaledShutdown=100";

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 100;

    private final Site site;
    private final List<ChildProcess> members = new CopyOnWriteArrayList<>();
    private final List<String> addresses = new ArrayList<>();

    MongoDbTarget(Site site) {
        this.site = site;
    }

    @Override
    public String name() {
        return "mongodb";
    }

    @Override
    public void start() throws Exception {
        Path mongod = mongod();
        for (int i = 0; i < MEMBERS; i++) {
            startMember(mongod, name() + "-" + (i + 1));
        }
        initiate();
        Readiness.await(this, READY_TIMEOUT, this::checkRunning);
    }

    private static Path mongod() {
        return Executables.find("mongod")
                .orElseThrow(() ->
                        new IllegalStateException(
                                "mongod is not on the PATH; install MongoDB's own packages or"
                                        + " conda-forge's package mongodb"));
    }

    private void startMember(Path mongod, String name) throws IOException {
        int port = site.ports().next();
        Path directory = site.directory().resolve(name);
        Path data = Files.createDirectories(directory.resolve("data"));
        addresses.add(HOST + ":" + port);
        members.add(
                ChildProcess.start(
                        name,
                        directory,
                        List.of(
                                mongod.toString(),
                                "--replSet=" + REPLICA_SET,
                                "--dbpath=" + data,
                                "--bind_ip=" + HOST,
                                "--port=" + port,
                                "--nounixsocket",
                                "--setParameter=" + FAST_SHUTDOWN,
                                "--slowms=" + LOGGED_MILLIS_MIN,
                                "--wiredTigerCacheSizeGB=" + CACHE_GB),
                        Map.of()));
    }

    @Override
    public void checkRunning() {
        members.forEach(ChildProcess::checkRunning);
    }

    /// Initiates the replica set as soon as all members respond.
    private void initiate() throws InterruptedException {
        long start = System.nanoTime();
        for (boolean done = false; !done; ) {
            checkRunning();
            try {
                MongoDbReplicaSet.initiate(REPLICA_SET, addresses);
                done = true;
            } catch (RuntimeException notYet) {
                if (System.nanoTime() - start > READY_TIMEOUT.toNanos()) {
                    throw new IllegalStateException(
                            "the mongodb members did not form a replica set within "
                                    + READY_TIMEOUT.toSeconds()
                                    + " s",
                            notYet);
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    /// `host:port` of each member.
    List<String> addresses() {
        return List.copyOf(addresses);
    }

    @Override
    public List<Long> pids() {
        return members.stream().map(ChildProcess::pid).toList();
    }

    @Override
    public Store connect() {
        return MongoDbStore.connect(REPLICA_SET, addresses, site.tokens());
    }

    @Override
    public void stop() {
        members.forEach(ChildProcess::close);
        members.clear();
    }
}
