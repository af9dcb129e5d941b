package io.kvasir.node.app;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Desired;
import io.kvasir.node.assignment.MergeCommand;
import io.kvasir.node.assignment.Origin;
import io.kvasir.node.assignment.SplitCommand;
import io.kvasir.node.assignment.TransferSchedule.Advice;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.TableRules;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.TableRulesOrder;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest assignments from the control plane. They are persisted for the node addresses they
/// contain, so a node that starts without a control plane can find its peers. The node executes no
/// assignment until it receives a fresh response.
public final class Assignments {
    private static final Logger LOG = LoggerFactory.getLogger(Assignments.class);
    static final String FILE = "assignments.pb";

    private final NodeRecords directory;
    private final LongSupplier nanoTime;

    /// Orders the writes of the file. Readers never take it, so they do not wait for the disk.
    private final Object writing = new Object();

    private HeartbeatResponse kept;
    private @Nullable HeartbeatResponse fresh;

    /// The decoded assignments of `fresh`; null until they are needed.
    private @Nullable SequencedMap<PartitionId, Desired> decoded;

    private long freshNanos;
    private volatile Map<NodeId, Node> nodes;

    public Assignments(NodeRecords directory, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.directory = directory;
        this.kept = directory.read(FILE).map(Assignments::parse).orElse(empty());
        this.nodes = nodes(kept);
    }

    private static HeartbeatResponse parse(byte[] bytes) {
        try {
            return HeartbeatResponse.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            LOG.warn(
                    "{} is damaged; ignoring it until the control plane sends assignments",
                    FILE,
                    e);
            return empty();
        }
    }

    private static HeartbeatResponse empty() {
        return HeartbeatResponse.getDefaultInstance();
    }

    /// Accepts a heartbeat response, unless a response with a higher version came first.
    void accept(HeartbeatResponse response) {
        synchronized (writing) {
            if (replace(response)) {
                directory.write(FILE, response.toByteArray());
            }
        }
    }

    /// @return whether the file is outdated
    private synchronized boolean replace(HeartbeatResponse response) {
        if (response.getVersion() < kept.getVersion()) {
            LOG.info(
                    "ignoring stale assignments of version {}; the current version is {}",
                    response.getVersion(),
                    kept.getVersion());
            return false;
        }
        boolean changed = !withoutVolatileFields(response).equals(withoutVolatileFields(kept));
        if (!response.getAssignmentsList().equals(kept.getAssignmentsList())) {
            decoded = null;
        }
        fresh = response;
        freshNanos = nanoTime.getAsLong();
        kept = response;
        if (changed) {
            nodes = nodes(response);
        }
        return changed;
    }

    /// Returns the response without the fields whose changes do not require rewriting the file.
    /// Leaders are among those fields, so a node whose disk hangs can still learn that it should
    /// transfer a leadership.
    private static HeartbeatResponse withoutVolatileFields(HeartbeatResponse response) {
        HeartbeatResponse.Builder lasting = response.toBuilder();
        for (Assignment.Builder each : lasting.getAssignmentsBuilderList()) {
            each.clearPreferredLeader().getPartitionBuilder().clearLeader();
        }
        return lasting.clearAvoidedNodes()
                .clearStrainedNodes()
                .clearVersion()
                .clearUnderReplicated()
                .clearNowMs()
                .clearNowLagMsMax()
                .build();
    }

    /// The control plane's time in the retained response, in milliseconds; 0 if unknown. After a
    /// restart, this is the last response that changed the assignments.
    public synchronized long keptMs() {
        return kept.getNowMs();
    }

    /// The number of under-replicated partitions in the cluster; empty until the first response
    /// since startup.
    synchronized OptionalInt underReplicated() {
        return fresh == null ? OptionalInt.empty() : OptionalInt.of(fresh.getUnderReplicated());
    }

    /// The replicas that this node should hold; empty until the first response since startup.
    synchronized Optional<SequencedMap<PartitionId, Desired>> desired() {
        if (fresh == null) {
            return Optional.empty();
        }
        if (decoded == null) {
            SequencedMap<PartitionId, Desired> desired = new LinkedHashMap<>();
            for (Assignment assignment : fresh.getAssignmentsList()) {
                Desired each = desired(assignment);
                desired.put(each.partition().id(), each);
            }
            decoded = Collections.unmodifiableSequencedMap(desired);
        }
        return Optional.of(decoded);
    }

    synchronized Advice advice() {
        HeartbeatResponse response = fresh == null ? empty() : fresh;
        return new Advice(
                ids(response.getAvoidedNodesList()), ids(response.getStrainedNodesList()));
    }

    private static Set<NodeId> ids(List<String> names) {
        return names.stream().map(NodeId::new).collect(Collectors.toSet());
    }

    /// The first few nodes after `self`, in a ring of those that share a partition with it.
    List<NodeId> peers(NodeId self, int most) {
        return nodes.keySet().stream()
                .filter(each -> !each.equals(self))
                .sorted(Comparator.comparing(each -> each.compareTo(self) < 0))
                .limit(most)
                .toList();
    }

    /// The partitions that this node reported but that have been merged into others.
    synchronized Set<PartitionId> gone() {
        Set<PartitionId> gone = new TreeSet<>();
        if (fresh != null) {
            fresh.getGonePartitionsList().forEach(id -> gone.add(new PartitionId(id)));
        }
        return gone;
    }

    /// The partitions that this node reported but that were replaced after losing their quorum.
    synchronized List<PartitionId> retired() {
        return fresh == null
                ? List.of()
                : fresh.getRetiredPartitionsList().stream().map(PartitionId::new).toList();
    }

    /// The last accepted response, which may predate this process.
    synchronized HeartbeatResponse last() {
        return kept;
    }

    /// The time since the last response arrived.
    synchronized long ageNanos(long nowNanos) {
        return nowNanos - freshNanos;
    }

    private static Desired desired(Assignment wire) {
        return new Desired(
                ClusterCodec.fromWire(wire.getPartition()),
                wire.getBootstrap(),
                wire.getPreferredLeader().isEmpty()
                        ? Optional.empty()
                        : Optional.of(preferred(wire.getPreferredLeader())),
                wire.getMembersList().stream().map(ReplicaId::parse).toList(),
                wire.getDropKeyspacesList().stream().map(KeyspaceId::new).toList(),
                wire.hasSplit() ? Optional.of(split(wire.getSplit())) : Optional.empty(),
                wire.hasOrigin()
                        ? Optional.of(
                                new Origin(
                                        new PartitionId(wire.getOrigin().getParent()),
                                        new Epoch(wire.getOrigin().getParentEpoch())))
                        : Optional.empty(),
                wire.hasMerge() ? Optional.of(merge(wire.getMerge())) : Optional.empty(),
                wire.hasUnseal()
                        ? Optional.of(
                                new Merging.Sealed(
                                        new PartitionId(wire.getUnseal().getInto()),
                                        new Epoch(wire.getUnseal().getIntoEpoch())))
                        : Optional.empty(),
                wire.getReleased(),
                rules(wire.getRulesList()));
    }

    private static SequencedMap<KeyspaceId, TableRules> rules(List<TableRulesOrder> wire) {
        SequencedMap<KeyspaceId, TableRules> rules = new LinkedHashMap<>();
        wire.forEach(order ->
                rules.put(
                        new KeyspaceId(order.getKeyspace()),
                        TableRules.fromWire(order.getRules())));
        return rules;
    }

    private static MergeCommand merge(io.kvasir.proto.internal.v1.MergeOrder wire) {
        return new MergeCommand(
                new Epoch(wire.getEpoch()),
                ClusterCodec.fromWire(wire.getRight()),
                wire.getBytesMax(),
                wire.getAbandon());
    }

    private static SplitCommand split(io.kvasir.proto.internal.v1.SplitOrder wire) {
        return new SplitCommand(
                new PartitionId(wire.getChild()),
                new Epoch(wire.getEpoch()),
                wire.getAt().isEmpty()
                        ? Optional.empty()
                        : Optional.of(ItemCodec.fromWire(wire.getAt())),
                wire.getByLoad());
    }

    /// Parses either a replica id (`node.storage`) or a plain node id.
    private static NodeId preferred(String text) {
        return text.indexOf('.') < 0 ? new NodeId(text) : ReplicaId.parse(text).node();
    }

    private static Map<NodeId, Node> nodes(HeartbeatResponse response) {
        Map<NodeId, Node> nodes = new TreeMap<>();
        response.getNodesList().stream()
                .map(ClusterCodec::fromWire)
                .forEach(node -> nodes.put(node.id(), node));
        return nodes;
    }

    Optional<Node> node(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }
}
