package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.SplitOrder;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.runtime.http.DiskSpace;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.TlsConfig;
import io.kvasir.runtime.trace.TracingConfig;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// An in-process cluster of storage nodes, with the test acting as the control plane.
final class TestNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Epoch EPOCH = Epoch.FIRST;

    private static final int CORRUPT_AT = 40;

    private final Path directory;
    private final Duration electionMin;

    /// Reserved for restarts, so that no outgoing connection takes a node's port meanwhile.
    private final LoopbackPorts ports = new LoopbackPorts(new SplittableRandom());

    private final ConcurrentSkipListMap<String, StorageNode> running =
            new ConcurrentSkipListMap<>();
    private final TreeMap<String, Node> known = new TreeMap<>();
    private final ConcurrentSkipListMap<String, ManagedChannel> channels =
            new ConcurrentSkipListMap<>();
    private final Set<String> crashed = ConcurrentHashMap.newKeySet();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private long version;

    /// The setting `change-logs-max` by node, for its next start.
    final Map<String, Long> changeLogLimits = new HashMap<>();

    /// The setting `erase-period` of the nodes that start next.
    Duration erasePeriod = NodeConfig.Timing.DEFAULT.erasePeriod();

    /// The disks that replace the real one, by node, for its next start.
    final Map<String, DiskSpace> disks = new HashMap<>();

    /// The nodes that later assignments list as avoided.
    final Set<String> avoided = new HashSet<>();

    /// The addresses to which the nodes that start next send heartbeats.
    final List<String> controlPlanes = new ArrayList<>();

    /// 0 if the cluster has no id.
    private long cluster = 7;

    TestNodes(Path directory) {
        this(directory, NodeConfig.Timing.DEFAULT.electionMin());
    }

    /// @param electionMin the minimum election timeout, and how long a request waits for an
    ///   election
    TestNodes(Path directory, Duration electionMin) {
        this.directory = directory;
        this.electionMin = electionMin;
    }

    void start(String name) {
        start(name, StorageNode.Hooks.NONE);
    }

    void start(String name, StorageNode.Hooks hooks) {
        crashed.remove(name);
        Node before = known.get(name);
        NodeConfig config =
                new NodeConfig(
                        new NodeId(name),
                        "127.0.0.1",
                        "127.0.0.1",
                        before == null ? ports.next() : port(before.storageAddress()),
                        before == null ? ports.next() : port(before.raftAddress()),
                        0,
                        directory.resolve(name),
                        "",
                        List.copyOf(controlPlanes),
                        new NodeConfig.Memory(32 << 20, 8 << 20, 8 << 20),
                        new NodeConfig.Timing(
                                Duration.ofMillis(200),
                                Duration.ofSeconds(5),
                                electionMin,
                                electionMin.multipliedBy(2),
                                Duration.ZERO,
                                NodeConfig.Timing.DEFAULT.slowRequest(),
                                false,
                                erasePeriod),
                        NodeConfig.COPY_BYTES_PER_SECOND_DEFAULT,
                        changeLogLimits.getOrDefault(name, 0L),
                        TlsConfig.OFF,
                        TracingConfig.OFF,
                        Optional.empty());
        StorageNode node =
                StorageNode.start(
                        config,
                        (message, cause) -> {
                            if (!crashed.contains(name)) {
                                faults.add(message + ": " + cause);
                            }
                        },
                        hooks,
                        disks.getOrDefault(name, new DiskSpace(config.data())));
        running.put(name, node);
        known.put(name, node.node());
        ManagedChannel old =
                channels.put(
                        name,
                        NettyChannelBuilder.forTarget("dns:///" + node.storageAddress())
                                .usePlaintext()
                                .build());
        if (old != null) {
            old.shutdownNow();
        }
    }

    void restartOnOtherPorts(String name) {
        stop(name);
        known.remove(name);
        start(name);
    }

    /// Names a table, as the control plane does for the keyspaces that nodes report.
    void name(KeyspaceId keyspace, String table) {
        var shares = KeyspaceShares.newBuilder().setKeyspace(keyspace.value()).setTable(table);
        running.values().forEach(node -> node.assign(respond().addShares(shares).build()));
    }

    /// Sends the lowest share of background work among the peers, as the control plane does.
    void reportPeerShare(double share) {
        running.values().forEach(node -> node.assign(respond().setPeerShare(share).build()));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /// Later faults in the node are ignored.
    void expectCrash(String name) {
        crashed.add(name);
    }

    void stop(String name) {
        Objects.requireNonNull(running.remove(name)).close();
    }

    /// Several at once.
    void stop(Set<String> names) {
        List<Thread> stops =
                names.stream().map(name -> Thread.ofPlatform().start(() -> stop(name))).toList();
        for (Thread stop : stops) {
            try {
                stop.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Flips a bit in the first block of every table file of a node.
    void corruptTables(String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(name))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                try (RandomAccessFile table = new RandomAccessFile(file.toFile(), "rw")) {
                    table.seek(CORRUPT_AT);
                    int before = table.read();
                    table.seek(CORRUPT_AT);
                    table.write(before ^ 1);
                }
            }
        }
    }

    void wipe(String name) {
        delete(directory.resolve(name));
    }

    /// Deletes part of a node's data directory.
    void lose(String name, String part) {
        delete(directory.resolve(name).resolve(part));
    }

    private static void delete(Path root) {
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    StorageNode node(String name) {
        return Objects.requireNonNull(running.get(name));
    }

    Replica replicaOf(String name, PartitionId partition) {
        return Objects.requireNonNull(node(name).replicas().get(partition));
    }

    void bootstrap(PartitionId partition, String... members) {
        order(partition, true, List.of(), members);
    }

    void assign(PartitionId partition, String... members) {
        order(partition, false, List.of(), members);
    }

    void drop(PartitionId partition, KeyspaceId keyspace) {
        order(partition, false, List.of(keyspace), "n1", "n2", "n3");
    }

    /// Assigns a split at a global key to the partition, which was created in the first epoch.
    void split(PartitionId partition, PartitionId child, Bytes at, String... members) {
        order(
                partition,
                false,
                List.of(),
                Optional.of(
                        SplitOrder.newBuilder()
                                .setChild(child.value())
                                .setEpoch(EPOCH.value())
                                .setAt(ItemCodec.toWire(at))
                                .build()),
                members);
    }

    /// A node's assignment for one partition.
    Assignment.Builder assignment(
            PartitionId partition, KeyRange range, boolean bootstrap, String... members) {
        List<ReplicaId> replicas = replicas(members);
        Assignment.Builder assignment =
                Assignment.newBuilder()
                        .setPartition(
                                ClusterCodec.toWire(
                                        new Partition(
                                                partition,
                                                EPOCH,
                                                range,
                                                replicas,
                                                Optional.empty())))
                        .setBootstrap(bootstrap);
        replicas.forEach(replica -> assignment.addMembers(replica.toString()));
        return assignment;
    }

    /// Sends every node its assignments and the merged partitions.
    void report(Set<PartitionId> gone, Assignment... assignments) {
        version++;
        running.forEach((name, node) -> {
            HeartbeatResponse.Builder response = respond().setVersion(version);
            known.values().forEach(each -> response.addNodes(ClusterCodec.toWire(each)));
            gone.forEach(each -> response.addGonePartitions(each.value()));
            for (Assignment each : assignments) {
                if (each.getReleased()
                        || each.getPartition().getReplicasList().contains(node.self().toString())) {
                    response.addAssignments(each);
                }
            }
            node.assign(response.build());
        });
    }

    /// All nodes belong to the cluster from now on.
    void join(ClusterId id, PartitionId partition, String... members) {
        cluster = id.value();
        order(partition, false, List.of(), Optional.empty(), members);
    }

    private HeartbeatResponse.Builder respond() {
        return HeartbeatResponse.newBuilder()
                .addAllAvoidedNodes(avoided)
                .setCluster(cluster)
                .setLevel(Level.OF_BUILD.value());
    }

    private List<ReplicaId> replicas(String... members) {
        List<ReplicaId> replicas = new ArrayList<>();
        for (String member : members) {
            Node node = Objects.requireNonNull(known.get(member));
            replicas.add(new ReplicaId(node.id(), node.storageId()));
        }
        return replicas;
    }

    /// A node's replica, while the node runs and has one.
    Optional<Replica> replica(String name, PartitionId partition) {
        return Optional.ofNullable(running.get(name)).map(node -> node.replicas().get(partition));
    }

    Set<String> running() {
        return Set.copyOf(running.keySet());
    }

    private void order(
            PartitionId partition, boolean bootstrap, List<KeyspaceId> dropped, String... members) {
        order(partition, bootstrap, dropped, Optional.empty(), members);
    }

    private void order(
            PartitionId partition,
            boolean bootstrap,
            List<KeyspaceId> dropped,
            Optional<SplitOrder> split,
            String... members) {
        Assignment.Builder assignment = assignment(partition, KeyRange.ALL, bootstrap, members);
        split.ifPresent(assignment::setSplit);
        dropped.forEach(keyspace -> assignment.addDropKeyspaces(keyspace.value()));
        HeartbeatResponse.Builder response =
                respond().setVersion(++version).addAssignments(assignment);
        known.values().forEach(node -> response.addNodes(ClusterCodec.toWire(node)));
        running.values().forEach(node -> node.assign(response.build()));
    }

    String leader(PartitionId partition) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> leaderNow(partition), Optional::isPresent)
                .orElseThrow();
    }

    Optional<String> leaderNow(PartitionId partition) {
        return running.entrySet().stream()
                .filter(each -> {
                    Replica replica = each.getValue().replicas().get(partition);
                    // The proposer learns of a change of leadership a moment after the replica.
                    return replica != null
                            && replica.leadership().ready()
                            && replica.proposer().acceptsCommands();
                })
                .map(Map.Entry::getKey)
                .findFirst();
    }

    String follower(PartitionId partition) {
        String leader = leader(partition);
        return running.keySet().stream()
                .filter(name -> !name.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /// Waits until the node's replica follows, and has applied the current leader's commit index.
    void awaitCaughtUp(PartitionId partition, String name) {
        awaitApplied(partition, name, ReplicaStatus.Role.FOLLOWER);
    }

    /// Waits until the node's replica has applied the current leader's commit index.
    void awaitReplicaCaughtUp(PartitionId partition, String name) {
        awaitApplied(partition, name, ReplicaStatus.Role.values());
    }

    private void awaitApplied(PartitionId partition, String name, ReplicaStatus.Role... roles) {
        long committed = replicaOf(leader(partition), partition).status().commitIndex();
        Predicate<Replica> done =
                replica ->
                        List.of(roles).contains(replica.status().role())
                                && replica.state().applied().index() >= committed;
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(replica(name, partition).filter(done))
                                .as(() ->
                                        name
                                                + " at index "
                                                + committed
                                                + ": "
                                                + statuses(partition))
                                .isPresent());
    }

    private List<String> statuses(PartitionId partition) {
        return running.keySet().stream()
                .map(name -> name + "=" + replica(name, partition).map(Replica::status))
                .toList();
    }

    WriteResult write(PartitionId partition, WriteOperation operation) {
        return writeAll(partition, List.of(operation)).getResults(0);
    }

    /// Writes at the leader, following leader changes.
    WriteResponse writeAll(PartitionId partition, List<WriteOperation> operations) {
        WriteRequest request =
                WriteRequest.newBuilder()
                        .setPartition(reference(partition, EPOCH.value()))
                        .addAllOperations(operations)
                        .build();
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> stub(leader(partition)).write(request),
                        response ->
                                !isAgain(response.getError().getCode())
                                        && response.getResultsList().stream()
                                                .noneMatch(each ->
                                                        isAgain(each.getError().getCode())));
    }

    ReadResponse readLeader(PartitionId partition, ReadRequest request) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> read(leader(partition), partition, request),
                        response -> !isAgain(response.getError().getCode()));
    }

    ReadResponse readUntilResponse(String name, PartitionId partition, ReadRequest request) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> read(name, partition, request), response -> !response.hasError());
    }

    ReadResponse read(String name, PartitionId partition, ReadRequest request) {
        return read(name, partition, request, EPOCH.value());
    }

    ReadResponse read(String name, PartitionId partition, ReadRequest request, long epoch) {
        return stub(name)
                .read(request.toBuilder().setPartition(reference(partition, epoch)).build());
    }

    private static boolean isAgain(int code) {
        return code == ErrorCode.NOT_LEADER.number()
                || code == ErrorCode.WRONG_PARTITION.number()
                || code == ErrorCode.REJECTED.number();
    }

    static PartitionRef reference(PartitionId partition, long epoch) {
        return PartitionRef.newBuilder().setId(partition.value()).setEpoch(epoch).build();
    }

    StorageGrpc.StorageBlockingStub stub(String name) {
        return StorageGrpc.newBlockingStub(Objects.requireNonNull(channels.get(name)))
                .withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        stop(running());
        assertThat(faults).isEmpty();
    }
}
