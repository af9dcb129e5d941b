package io.kvasir.chaos.simulation;

import io.grpc.MethodDescriptor;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedControlPlanes;
import io.kvasir.chaos.simulation.cluster.SimulatedNetwork;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MergePartitionsRequest;
import io.kvasir.proto.v1.OperationResponse;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TransferLeaderRequest;
import io.kvasir.replication.GroupId;
import io.kvasir.routing.Caller;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A simulation of a whole cluster: real routers, control planes and nodes. They start with empty
/// disks and in any order, while an operator already tries to create a table with a global index.
/// Then servers crash and are cut off, messages are lost and late, and the operator adds an index,
/// splits and merges partitions and moves leaders. Clients must read their writes, and the cluster
/// must finish all that it has begun.
final class ClusterRun extends ClusterScenario {
    private static final TableName TABLE = new TableName("items");
    private static final String INDEX = "first";
    private static final List<String> ROUTERS = List.of("router1", "router2");
    private static final int CLIENTS = 2;
    private static final int STEPS = 16;
    private static final int STEP_MS_MAX = 1_200;
    private static final int START_MS_MAX = 2_000;
    private static final Duration SWEEPS = Duration.ofSeconds(2);
    private static final Duration AGAIN = Duration.ofMillis(300);
    private static final SimulatedNetwork.Faults ROUGH = new SimulatedNetwork.Faults(0.01, 0.002);

    private final SimulatedControlPlanes controlPlanes;
    private final List<String> servers = new ArrayList<>(SimulatedControlPlanes.NAMES);
    private final Map<String, SimulatedRouter> routers = new TreeMap<>();
    private final List<BurstClient> clients = new ArrayList<>();
    private final List<String> missed = new ArrayList<>();

    ClusterRun(Seed seed) {
        SimulatedControlPlanes planes =
                new SimulatedControlPlanes(
                        new Simulation(seed), 1 + seed.random("partitions").nextInt(3));
        super(planes.nodes, "cluster", 0);
        controlPlanes = planes;
        servers.addAll(nodes.names);
        servers.addAll(ROUTERS);
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(servers, 1, STEPS)
                .add(3, this::toggle)
                .add(2, nodes.cluster::isolate)
                .add(1, _ -> elect(any(nodes.names)))
                .add(
                        1,
                        _ ->
                                nodes.cluster.elect(
                                        GroupId.CONTROL_PLANE, any(SimulatedControlPlanes.NAMES)))
                .add(3, _ -> operate(ClusterGrpc.getSplitPartitionMethod(), this::split))
                .add(2, _ -> operate(ClusterGrpc.getMergePartitionsMethod(), ClusterRun::merge))
                .add(1, _ -> operate(ClusterGrpc.getTransferLeaderMethod(), this::transfer))
                .add(1, _ -> addIndex())
                .add(4, _ -> startAll());
    }

    @Override
    protected void start() {
        List<String> order = new ArrayList<>(servers);
        Collections.shuffle(order, random);
        createTable();
        for (String server : order) {
            toggle(server);
            pause(START_MS_MAX);
        }
        every(
                SWEEPS,
                () ->
                        nodes.onEachNode(replicas -> {
                            replicas.sweeps().sweepStrays();
                            replicas.sweeps().sweepRetention();
                            replicas.sweeps().sweepChanges();
                        }));
        await(
                () -> table().filter(table -> table.state() == Table.State.ACTIVE).isPresent(),
                "the table is not created");
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(
                    new BurstClient(
                            simulation, "client" + i, TABLE, INDEX, this::router, missed::add));
        }
        clients.forEach(BurstClient::next);
        nodes.network.setFaults(ROUGH);
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private SimulatedRouter router() {
        return any(List.copyOf(routers.values()));
    }

    private boolean isRunning(String server) {
        return ROUTERS.contains(server)
                ? routers.containsKey(server) && routers.get(server).host.isAlive()
                : nodes.isRunning(server);
    }

    /// Crashes a server, or starts it if it is down.
    private void toggle(String server) {
        if (nodes.names.contains(server)) {
            crashOrRestart(server);
        } else if (!ROUTERS.contains(server)) {
            Consumer<String> action =
                    isRunning(server) ? controlPlanes::crash : controlPlanes::start;
            action.accept(server);
        } else if (isRunning(server)) {
            Objects.requireNonNull(routers.get(server)).host.kill();
        } else {
            routers.put(
                    server,
                    new SimulatedRouter(
                            nodes.network,
                            server,
                            SimulatedControlPlanes.NAMES,
                            RoutingEvents.NONE));
        }
    }

    private void startAll() {
        nodes.cluster.heal();
        servers.stream().filter(server -> !isRunning(server)).forEach(this::toggle);
    }

    private Optional<Table> table() {
        return controlPlanes.state().flatMap(state -> state.table(TABLE)).map(TableEntry::table);
    }

    /// Tries until the table exists.
    private void createTable() {
        if (table().isPresent()) {
            if (nodes.leaders().isEmpty()) {
                simulation.count("the table precedes the partitions");
            }
            return;
        }
        if (!routers.isEmpty()) {
            SimulatedRouter router = router();
            KeySchema key = KeySchema.of(BurstClient.KEY, KeyType.S);
            var _ =
                    router.call(deadline ->
                            router.core
                                    .tables()
                                    .create(
                                            TABLE,
                                            key,
                                            List.of(index(INDEX)),
                                            TableSettings.DEFAULT,
                                            Optional.empty(),
                                            Caller.anonymous("CreateTable", deadline)));
        }
        simulation.schedule(AGAIN, this::createTable);
    }

    /// The control plane assigns the number and the keyspace.
    private static Index index(String name) {
        return new Index(
                name,
                Index.Scope.GLOBAL,
                0,
                new KeyspaceId(0),
                List.of(new KeyAttribute(BurstClient.GROUP, KeyType.S)),
                List.of(),
                IndexProjection.ALL,
                Capacity.OnDemand.UNLIMITED,
                Index.State.CREATING);
    }

    private void addIndex() {
        SimulatedRouter router = router();
        TableChange change =
                TableChange.NONE.with(List.of(new IndexChange.Create(index("second"))));
        var _ =
                router.call(deadline ->
                        router.core
                                .tables()
                                .update(TABLE, change, Caller.anonymous("UpdateTable", deadline)));
    }

    /// Sends an operator's request about a random partition of a router's map. It may be rejected.
    private <Q> void operate(
            MethodDescriptor<Q, OperationResponse> method, Function<Partition, Q> request) {
        SimulatedRouter router = router();
        if (router.core.map().isComplete()) {
            Q sent = request.apply(any(router.core.map().partitions()));
            router.call(
                    deadline -> router.core.controlPlane().call(method, sent, true, deadline),
                    _ -> simulation.count(String.valueOf(method.getBareMethodName())),
                    () -> {});
        }
    }

    /// Splits at the key of a random item, or else where the node finds the middle.
    private SplitPartitionRequest split(Partition partition) {
        List<Bytes> keys = List.copyOf(storedItems(partition.range()).keySet());
        return SplitPartitionRequest.newBuilder()
                .setPartition(partition.id().value())
                .setAt(ItemCodec.toWire(keys.isEmpty() ? Bytes.EMPTY : any(keys)))
                .build();
    }

    private static MergePartitionsRequest merge(Partition left) {
        return MergePartitionsRequest.newBuilder().setLeft(left.id().value()).build();
    }

    private TransferLeaderRequest transfer(Partition partition) {
        return TransferLeaderRequest.newBuilder()
                .setPartition(partition.id().value())
                .setToNode(any(nodes.names))
                .build();
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void heal() {
        startAll();
        nodes.network.setFaults(SimulatedNetwork.Faults.NONE);
    }

    @Override
    protected void settle() {
        clients.forEach(BurstClient::stop);
        await(() -> clients.stream().allMatch(BurstClient::isDone), "the clients are not done");
        await(this::isAtRest, "the cluster does not finish its operations");
    }

    private boolean isAtRest() {
        return nodes.network.isIdle()
                && controlPlanes
                        .state()
                        .filter(state ->
                                state.splits().isEmpty()
                                        && state.merges().isEmpty()
                                        && state.changingTables().isEmpty())
                        .isPresent()
                && controlPlane.isWhole();
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        Table table = table().orElseThrow();
        simulation.runUntil(() -> isAtRest() && differences(table).isEmpty(), SimulatedNodes.SOON);
        verdicts.put(
                "index-equality",
                verdict(
                        "an index does not match its table's items",
                        differences(table),
                        items(table.keyspace()).size()));
        for (SimulatedRouter router : routers.values()) {
            clients.forEach(client -> client.readAll(router));
        }
        verdicts.put(
                "session-guarantees",
                verdict(
                        "a strong read missed a write",
                        missed,
                        clients.stream().mapToInt(BurstClient::readings).sum()));
        checkReplicas(verdicts);
    }

    private static Verdict verdict(String violation, List<String> wrong, int checked) {
        return wrong.isEmpty()
                ? new Verdict.Holds(checked)
                : new Verdict.Violated(violation, wrong);
    }

    private List<String> differences(Table table) {
        Set<Item> expected = items(table.keyspace());
        return table.indexes().stream()
                .filter(index ->
                        index.state() != Index.State.ACTIVE
                                || !items(index.keyspace()).equals(expected))
                .map(index ->
                        "%s is %s with %d of %d items"
                                .formatted(
                                        index.name(),
                                        index.state(),
                                        items(index.keyspace()).size(),
                                        expected.size()))
                .toList();
    }

    private Set<Item> items(KeyspaceId keyspace) {
        return storedItems(GlobalKey.keyspaceRange(keyspace)).values().stream()
                .map(ClusterScenario::attributes)
                .collect(Collectors.toSet());
    }
}
