package io.kvasir.node.app;

import io.kvasir.model.Bytes;
import io.kvasir.model.Plural;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.replication.ReplicaStatus.Role;
import io.kvasir.runtime.http.Page;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A readiness probe that reports whether the node's replicas have caught up since startup. Until
/// then, stopping another node may cost a partition its quorum, so rolling restarts wait for it.
final class CatchUpProbe implements Page.Source {
    static final String PATH = "/readyz/replicas";

    private static final int NAMED_MAX = 5;

    private static final CompletableFuture<Long> NOT_REQUESTED =
            CompletableFuture.failedFuture(
                    new IllegalStateException("ReadIndex not yet requested"));

    private final Replicas replicas;
    private final Supplier<Optional<String>> notReady;
    private final Supplier<OptionalInt> underReplicated;
    private final Supplier<Set<PartitionId>> merged;

    /// The partitions found on disk, each with the index it must apply: its leader's applied index
    /// at the time of the query.
    private final TreeMap<PartitionId, CompletableFuture<Long>> behind = new TreeMap<>();

    private boolean isBack;

    /// @param replicas the replicas found on disk, before any others are created
    /// @param notReady the reason why the node does not serve at all; empty if it does
    /// @param underReplicated the number of under-replicated partitions in the cluster, including
    ///   any that this node lost; empty while unknown
    /// @param merged partitions merged into others, possibly while the node was down; they no
    ///   longer have a leader, and the others hold their data
    CatchUpProbe(
            Replicas replicas,
            Supplier<Optional<String>> notReady,
            Supplier<OptionalInt> underReplicated,
            Supplier<Set<PartitionId>> merged) {
        this.replicas = replicas;
        this.notReady = notReady;
        this.underReplicated = underReplicated;
        this.merged = merged;
        for (Replica replica : replicas.all()) {
            behind.put(replica.partition(), NOT_REQUESTED);
        }
    }

    @Override
    public Optional<Page> get(String path, Map<String, List<String>> query) {
        if (!path.equals(PATH)) {
            return Optional.empty();
        }
        return Optional.of(
                notReady.get()
                        .or(this::missing)
                        .map(reason -> page(503, reason))
                        .orElseGet(() -> page(200, "ok")));
    }

    /// Returns why the node has not caught up yet, or empty if it has. After the first success the
    /// result stays empty, because later under-replication says nothing about this node's start.
    private synchronized Optional<String> missing() {
        if (isBack) {
            return Optional.empty();
        }
        behind.keySet().removeAll(merged.get());
        behind.entrySet().removeIf(this::hasCaughtUp);
        OptionalInt lacking = underReplicated.get();
        if (!behind.isEmpty()) {
            return Optional.of(
                    Plural.of(behind.size(), "replica has", "replicas have")
                            + " not caught up yet, among them "
                            + behind.keySet().stream().limit(NAMED_MAX).toList());
        }
        if (lacking.isEmpty()) {
            return Optional.of("no response from a control plane yet");
        }
        isBack = lacking.getAsInt() == 0;
        return isBack
                ? Optional.empty()
                : Optional.of(
                        Plural.of(
                                        lacking.getAsInt(),
                                        "partition of the cluster lacks",
                                        "partitions of the cluster lack")
                                + " replicas");
    }

    /// Whether the probe can stop waiting for a replica. It does not wait for one that is removed,
    /// quarantined, stopped or a learner: the count of under-replicated partitions covers those.
    private boolean hasCaughtUp(Map.Entry<PartitionId, CompletableFuture<Long>> each) {
        Replica replica = replicas.get(each.getKey());
        if (replica == null
                || replica.quarantine().isPresent()
                || replica.status().role() == Role.LEARNER
                || replica.status().role() == Role.STOPPED) {
            return true;
        }
        if (each.getValue().isCompletedExceptionally()) {
            each.setValue(replica.confirm(System.nanoTime()));
        }
        return each.getValue().state() == CompletableFuture.State.SUCCESS
                && replica.state().applied().index() >= each.getValue().resultNow();
    }

    private static Page page(int status, String text) {
        return new Page(status, "text/plain; charset=utf-8", Bytes.utf8(text + "\n"), Map.of());
    }
}
