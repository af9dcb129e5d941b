package io.kvasir.chaos.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.jobs.region.ReplicaTables;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TtlStatus;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.internal.v1.MemberState;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// A region with one storage node and a minimal control plane for one table, whose rules reach the
/// partitions one by one.
final class SimulatedRegion implements ReplicaTables {
    static final TableName TABLE = new TableName("global");
    static final String TTL_ATTRIBUTE = "until";

    private static final int SPLITS_MAX = 8;
    private static final int SKEW_MS_MAX = 2_000;
    private static final int LOG_RETENTION_SECONDS = 8;

    final String name;
    final SimulatedNodes nodes;
    final ScriptedControlPlane controlPlane;
    final SimulatedRouters routers;

    private final SimulatedRegions world;
    private final RandomGenerator random;
    private final AtomicLong skewMs = new AtomicLong();
    private Optional<Table> table = Optional.empty();
    private Optional<Table> cached = Optional.empty();

    SimulatedRegion(String name, Simulation simulation, SimulatedRegions world) {

        LongSupplier millis = () -> simulation.clock().instant().toEpochMilli() + skewMs.get();
        this.nodes =
                new SimulatedNodes(
                        simulation,
                        ClusterOptions.DEFAULT.calm(),
                        true,
                        _ ->
                                new ProposerClock(
                                        simulation::nanoTime,
                                        millis,
                                        () -> millis.getAsLong() / 1000),
                        name);
        this.random = simulation.random("region " + name);
        this.name = name;
        this.world = world;

        this.controlPlane = new ScriptedControlPlane(nodes, SPLITS_MAX);
        this.routers = new SimulatedRouters(this, world);
    }

    Instant now() {
        return nodes.simulation.clock().instant().plusMillis(skewMs.get());
    }

    Optional<Table> table() {
        return table;
    }

    List<TableReplica> replicas() {
        return table.map(GlobalTables::replicas).orElse(List.of());
    }

    boolean isOpen() {
        return table.filter(each -> each.state() == Table.State.ACTIVE).isPresent();
    }

    boolean isGlobal() {
        return !replicas().isEmpty();
    }

    /// Whether the other region's present table is a replica in this region's view.
    boolean lists(SimulatedRegion other) {
        return other.equals(this)
                ? isGlobal()
                : table.flatMap(own -> GlobalTables.route(own, other.name))
                        .filter(route -> route.getTo().equals(other.member().getSelf()))
                        .isPresent();
    }

    /// Whether the table will be deleted, even if no other replica remains.
    boolean isDeleting() {
        return member().getDeleted();
    }

    long settled() {
        return member().getSettled();
    }

    private MemberState member() {
        try {
            return MemberState.parseFrom(
                    table.flatMap(each -> each.managed().replication())
                            .map(Replication::state)
                            .orElse(Bytes.EMPTY)
                            .array());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    void provision(Capacity capacity) {
        table.ifPresent(current -> store(current.with(current.settings().withCapacity(capacity))));
    }

    @Override
    public Optional<Table> describe(TableName wanted) {
        world.interleave();
        return table;
    }

    @Override
    public Optional<Table> cached(TableName wanted) {
        return cached;
    }

    Table create(Table.State state, TableSettings settings) {
        KeyspaceId keyspace = KeyspaceId.ofCounter(world.nextId());
        world.history.created(this);
        return store(
                new Table(
                                TABLE,
                                keyspace.toString(),
                                keyspace,
                                KeySchema.of("key", KeyType.S),
                                state,
                                now())
                        .with(TableChange.ofTimeToLive(TTL_ATTRIBUTE).appliedTo(settings))
                        .with(TtlStatus.ENABLED));
    }

    @Override
    public Table create(CreateTableRequest definition, Replication replication) {
        if (table.isPresent()) {
            throw new RequestFailedException(ErrorCode.TABLE_ALREADY_EXISTS, "the table exists");
        }
        return store(
                create(Table.State.CREATING, TableSettingsCodec.fromWire(definition.getSettings())),
                replication);
    }

    @Override
    public Table update(Table expected, UpdateTableRequest settings, Replication replication) {
        Table stored = same(expected);
        Optional<Replication> before = stored.managed().replication();
        if (replication.revision() != before.map(Replication::revision).orElse(0L) + 1) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, "another revision");
        }
        return store(
                stored.with(TableSettingsCodec.fromWire(settings).appliedTo(stored.settings())),
                replication.withAppliedRevision(
                        before.map(Replication::appliedRevision).orElse(0L)));
    }

    @Override
    public void open(Table expected) {
        Table stored = same(expected);
        if (!isOpen()) {
            store(stored.in(Table.State.ACTIVE));
            world.history.opened(this);
        }
    }

    @Override
    public void delete(Table expected) {
        same(expected);
        table = Optional.empty();
        cached = table;
    }

    private Table same(Table expected) {
        return describe(TABLE)
                .filter(stored -> stored.id().equals(expected.id()))
                .orElseThrow(() ->
                        new RequestFailedException(ErrorCode.TABLE_NOT_FOUND, "another table"));
    }

    private Table store(Table changed, Replication replication) {
        return store(changed.with(changed.managed().withReplication(replication)));
    }

    private Table store(Table changed) {
        boolean wasGlobal = isGlobal();
        table = Optional.of(changed);
        if (wasGlobal && !isGlobal()) {
            world.history.becameOrdinary(this);
        }
        return changed;
    }

    /// Does the periodic work of the control plane and the node.
    void maintain() {
        controlPlane.abortMerges();
        if (world.expires) {
            deleteExpired();
        }
        cached = table;
        table.ifPresent(this::maintain);
    }

    void deleteExpired() {
        nodes.replicas(name).map(Replicas::sweeps).ifPresent(Sweeps::sweepExpired);
    }

    private void maintain(Table current) {
        KeyspaceId keyspace = current.keyspace();
        TableRules rules = rules(current);
        boolean isApplied = controlPlane.isWhole();
        for (Replica leader : controlPlane.serving()) {
            if (leader.state()
                    .tables()
                    .rules(keyspace)
                    .filter(known -> known.version() == rules.version())
                    .isEmpty()) {
                isApplied = false;
                if (!world.faultOneIn(4)) {
                    ScriptedControlPlane.proposeRules(leader, keyspace, rules);
                }
            }
            long due = LogTrims.due(leader.state(), leader.store(), keyspace, now().toEpochMilli());
            if (due != 0) {
                var _ =
                        leader.proposer()
                                .submit(
                                        SystemCommand.exclusive((state, _, _) ->
                                                LogTrims.trim(state, keyspace, due)));
            }
            List<Bytes> keys = tombstones(leader, keyspace);
            if (!keys.isEmpty()) {
                var _ =
                        leader.proposer()
                                .submit((state, _, view) ->
                                        world.keepsTombstones
                                                ? Tombstones.sweep(state, keys, view)
                                                : keys.stream()
                                                        .<Mutation>map(Mutation.Delete::new)
                                                        .toList());
            }
        }
        if (isApplied) {
            current.managed()
                    .replication()
                    .ifPresent(stored ->
                            store(current, stored.withAppliedRevision(stored.revision())));
        }
    }

    private static TableRules rules(Table table) {
        var rules =
                io.kvasir.proto.internal.v1.TableRules.newBuilder()
                        .setVersion(
                                1
                                        + table.managed()
                                                .replication()
                                                .map(Replication::revision)
                                                .orElse(0L));
        rules.getExpiryBuilder().setAttribute(TTL_ATTRIBUTE).setSince(1);
        if (table.managed().isReplicated()) {
            Replication replication = table.managed().replication().orElseThrow();
            rules.getLogBuilder().setRetentionSeconds(LOG_RETENTION_SECONDS);
            rules.getRegionBuilder()
                    .setOrigin(replication.origin())
                    .setGeneration(replication.generation())
                    .setSettled(replication.settled());
        }
        if (table.managed().replication().filter(Replication::readOnly).isPresent()) {
            rules.setWriteMode(WriteMode.WRITE_MODE_READ_ONLY);
        }
        return TableRules.fromWire(rules.build());
    }

    private static List<Bytes> tombstones(Replica leader, KeyspaceId keyspace) {
        KeyRange owned = leader.state().range().intersection(GlobalKey.keyspaceRange(keyspace));
        return owned == null
                ? List.of()
                : List.copyOf(
                        ClusterScenario.records(leader, Space.TOMBSTONE.range(owned)).keySet());
    }

    /// Whether all keys are served, and the table has no tombstones.
    boolean isSwept() {
        return controlPlane.isWhole()
                && table.isPresent()
                && controlPlane.serving().stream()
                        .allMatch(leader -> tombstones(leader, table.get().keyspace()).isEmpty());
    }

    /// Splits, merges, restarts the node, or steps the clock.
    void injectFault() {

        switch (random.nextInt(8)) {
            case 0, 1, 2 ->
                    table.ifPresent(current ->
                            controlPlane.split(
                                    RegionHistory.key(
                                            current, random.nextInt(RegionHistory.KEYS))));
            case 3, 4 -> controlPlane.merge();
            case 5 -> {
                nodes.crash(name);
                nodes.restart(name);
            }
            default -> skewMs.set(random.nextInt(-SKEW_MS_MAX, SKEW_MS_MAX));
        }
    }

    Replica holder(Bytes key) {
        return controlPlane.leader(key).orElseThrow(() -> SimulatedRegions.failure("no leader"));
    }

    long deadlineNanos() {
        return nodes.simulation.nanoTime() + SimulatedNodes.SOON.toNanos();
    }

    <T> T result(CompletableFuture<T> future) {
        return nodes.simulation.await(future, SimulatedNodes.SOON);
    }
}
