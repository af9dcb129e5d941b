package io.kvasir.chaos.demo;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The fault schedule of the import demo. Kills a follower after one third of the import and the
/// table's leader after two thirds, each with SIGKILL, and restarts each shortly after. Writes
/// continue, except that they pause before the second kill until the first node is back, so two of
/// three replicas are never down together.
final class FaultSchedule {
    private static final Duration DOWN = Duration.ofSeconds(2);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final ClusterView view;
    private final String table;
    private final long records;
    private final WriteClock clock;
    private final List<String> kills = new ArrayList<>();

    private long acknowledged;
    private @Nullable CompletableFuture<Void> restart;

    FaultSchedule(
            LocalCluster cluster, ClusterView view, String table, long records, WriteClock clock) {
        this.cluster = cluster;
        this.view = view;
        this.table = table;
        this.records = records;
        this.clock = clock;
    }

    /// Called for each import response, by one thread at a time.
    synchronized void acknowledged(long items) {
        acknowledged += items;
        clock.acknowledged(System.nanoTime());
        if (kills.isEmpty() && acknowledged >= records / 3) {
            String leader = view.leaderOf(table).orElse("");
            ServerProcess follower =
                    cluster.servers(Role.NODE).stream()
                            .filter(node -> !node.name().equals(leader))
                            .findFirst()
                            .orElseThrow();
            kill(follower, "a node");
        } else if (kills.size() == 1 && acknowledged >= records * 2 / 3) {
            clock.pause();
            awaitRestart();
            view.awaitWhole(READY_TIMEOUT);
            String leader =
                    view.leaderOf(table)
                            .orElseThrow(
                                    () -> new IllegalStateException("the table has no leader"));
            clock.resume(System.nanoTime());
            kill(cluster.server(leader), "the leader of the table's partition");
        }
    }

    private void kill(ServerProcess node, String what) {
        node.kill();
        kills.add(node.name() + " (" + what + ") after " + acknowledged + " records");
        restart =
                CompletableFuture.runAsync(
                        () -> {
                            node.start();
                            node.awaitReady(READY_TIMEOUT);
                        },
                        CompletableFuture.delayedExecutor(
                                DOWN.toMillis(), java.util.concurrent.TimeUnit.MILLISECONDS));
    }

    /// Returns when no node is down.
    void awaitRestart() {
        CompletableFuture<Void> pending = restart;
        if (pending != null) {
            pending.join();
        }
    }

    synchronized List<String> kills() {
        return List.copyOf(kills);
    }
}
