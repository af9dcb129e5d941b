package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.ThrottledException;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ListOperationsRequest;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.PartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/// A flood of puts to a new table, with far more in flight than the cluster can serve in time.
/// Afterwards every acknowledged put must be stored, no throttled one, and no partition may have
/// had an election.
public final class OverloadFault {
    private static final String CHECKER = "overload";
    private static final int IN_FLIGHT = 4_000;
    private static final Bytes FILLING = Bytes.ofOwned(new byte[500]);

    /// The client retries a throttled put until this deadline.
    private static final Duration PUT_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration ADMIN_TIMEOUT = Duration.ofMinutes(1);

    private final List<String> routers;
    private final Connections connections;
    private final ClusterWatch watch;
    private final Recorder recorder;

    public OverloadFault(
            List<String> routers, Connections connections, ClusterWatch watch, Recorder recorder) {
        this.routers = routers;
        this.connections = connections;
        this.watch = watch;
        this.recorder = recorder;
    }

    Fault make() {
        Flood flood = new Flood("verify-overload-" + UUID.randomUUID());
        return new Fault(flood.table, FaultDriver.TIMED, flood::start, flood::finish);
    }

    private Switchable<KvasirClient> client(Duration timeout) {
        return connections.client(
                KvasirClient.builder().endpoints(routers).timeout(timeout).withoutTokens());
    }

    /// The highest term of each partition, by its id and epoch.
    private Map<String, Long> terms() {
        Map<String, Long> terms = new TreeMap<>();
        for (PartitionStatus each : watch.now().orElseThrow().getPartitionsList()) {
            String name = "p" + each.getPartition().getId() + "@" + each.getPartition().getEpoch();
            each.getReplicasList()
                    .forEach(replica -> terms.merge(name, replica.getTerm(), Math::max));
        }
        return terms;
    }

    private final class Flood {
        private final String table;
        private final Semaphore permits = new Semaphore(IN_FLIGHT);
        private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        private final Set<Long> rejected = ConcurrentHashMap.newKeySet();
        private final Thread sender = Thread.ofPlatform().name("overload").unstarted(this::send);
        private Map<String, Long> termsBefore = Map.of();
        private long startedMs;
        private volatile boolean stopping;

        Flood(String table) {
            this.table = table;
        }

        String start() {
            try (var admin = client(ADMIN_TIMEOUT)) {
                admin.get().createTable(table, KeySchema.of("k", KeyType.N));
            }
            startedMs = System.currentTimeMillis();
            termsBefore = terms();
            sender.start();
            return IN_FLIGHT + " puts in flight";
        }

        private void send() {
            try (var client = client(PUT_TIMEOUT)) {
                for (long next = 0; !stopping; next++) {
                    permits.acquireUninterruptibly();
                    put(client.get(), next);
                }
                permits.acquireUninterruptibly(IN_FLIGHT);
            }
        }

        private void put(KvasirClient client, long key) {
            Item item = Item.of("k", AttributeValue.of(key)).with("v", AttributeValue.of(FILLING));
            var _ =
                    client.async()
                            .put(PutItem.into(table, item))
                            .whenComplete((_, failure) -> {
                                if (failure == null) {
                                    acknowledged.add(key);
                                } else if (Errors.cause(failure) instanceof ThrottledException) {
                                    rejected.add(key);
                                }
                                permits.release();
                            });
        }

        String finish() throws InterruptedException {
            stopping = true;
            sender.join();
            try (var admin = client(ADMIN_TIMEOUT)) {
                List<String> wrong = new ArrayList<>(wrongItems(admin.get()));
                wrong.addAll(elections());
                recorder.compared(CHECKER, acknowledged.size() + rejected.size(), wrong);
                delete(admin.get());
            }
            return "%d acknowledged, %d throttled".formatted(acknowledged.size(), rejected.size());
        }

        /// A scheduled backup can keep the table from being deleted. It then stays until the end.
        private void delete(KvasirClient admin) {
            try {
                admin.deleteTable(table);
            } catch (KvasirException e) {
                if (e.code() != ErrorCode.TABLE_IN_USE) {
                    throw e;
                }
            }
        }

        private List<String> wrongItems(KvasirClient client) {
            Set<Long> stored = new HashSet<>();
            for (PageResult page : client.pages(Scan.of(table).strong())) {
                page.items()
                        .forEach(item ->
                                stored.add(
                                        Long.valueOf(
                                                ((NumberValue)
                                                                Objects.requireNonNull(
                                                                        item.get("k")))
                                                        .value()
                                                        .toString())));
            }
            return Stream.concat(
                            acknowledged.stream()
                                    .filter(key -> !stored.contains(key))
                                    .map(key -> "the acknowledged put " + key + " is lost"),
                            rejected.stream()
                                    .filter(stored::contains)
                                    .map(key -> "the throttled put " + key + " took effect"))
                    .limit(10)
                    .toList();
        }

        /// Ignores the partitions that the control plane has split, moved or given another leader.
        private List<String> elections() {
            Map<String, Long> terms = terms();
            for (Operation each :
                    watch.command(
                                    ClusterGrpc.getListOperationsMethod(),
                                    ListOperationsRequest.getDefaultInstance())
                            .getOperationsList()) {
                if (!each.getEnded() || each.getEndedAtMs() >= startedMs) {
                    terms.keySet().removeIf(name -> name.startsWith(each.getSubject() + "@"));
                }
            }
            return terms.entrySet().stream()
                    .filter(each ->
                            termsBefore.getOrDefault(each.getKey(), Long.MAX_VALUE)
                                    < each.getValue())
                    .map(each -> "partition " + each.getKey() + " had an election under overload")
                    .toList();
        }
    }
}
