package io.kvasir.control.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluation;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.StateCodec;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.ReplicaDetail;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.proto.v1.Partition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/// Hand-built heartbeats of the nodes n0 to n2. Keys are single bytes, and 0 is an open end.
final class Heartbeats {
    static final long CLUSTER = 77;
    static final long VERSION = 500;
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    static final List<String> MEMBERS = List.of("n0.s0", "n1.s1", "n2.s2");

    private Heartbeats() {}

    static Node node(int number) {
        return new Node(new NodeId("n" + number), new StorageId("s" + number), "n:1", "n:2", "");
    }

    static KeyRange range(int start, int end) {
        return new KeyRange(
                start == 0 ? Bytes.EMPTY : Bytes.ofOwned(new byte[] {(byte) start}),
                end == 0 ? null : Bytes.ofOwned(new byte[] {(byte) end}));
    }

    /// A replica without a leader, whose progress grows with its epoch.
    static ReplicaReport.Builder replica(long id, long epoch, int start, int end) {
        return ReplicaReport.newBuilder()
                .setPartition(id)
                .setEpoch(epoch)
                .setRange(ClusterCodec.toWire(range(start, end)))
                .setRole(ReplicaRole.FOLLOWER)
                .setAppliedIndex(10 * epoch)
                .setDetail(ReplicaDetail.newBuilder().addAllMembers(MEMBERS).setVersion(epoch));
    }

    static ReplicaReport.Builder leading(ReplicaReport.Builder replica) {
        return replica.clone().setRole(ReplicaRole.LEADER).addAllMembers(MEMBERS);
    }

    static Assignment.Builder assignment(long id) {
        return Assignment.newBuilder()
                .setPartition(Partition.newBuilder().setId(id).setEpoch(1).addAllReplicas(MEMBERS));
    }

    static HeartbeatRequest heartbeat(
            int number, List<ReplicaReport.Builder> replicas, Assignment.Builder... assignments) {
        HeartbeatRequest.Builder request =
                HeartbeatRequest.newBuilder()
                        .setCluster(CLUSTER)
                        .setNode(ClusterCodec.toWire(node(number)));
        replicas.forEach(request::addReplicas);
        HeartbeatResponse.Builder last =
                request.getInventoryBuilder().getAssignmentsBuilder().setVersion(VERSION);
        List.of(assignments).forEach(last::addAssignments);
        IntStream.range(0, MEMBERS.size())
                .forEach(each -> last.addNodes(ClusterCodec.toWire(node(each))));
        return request.build();
    }

    static ClusterState empty() {
        return run(
                ClusterState.EMPTY,
                List.of(new Command.RaiseLevel(Level.OF_BUILD, new ClusterId(1))));
    }

    /// Applies commands through the codecs of the log and the snapshot.
    static ClusterState run(ClusterState start, List<Command> commands) {
        ClusterState state = start;
        for (Command command : commands) {
            Evaluation result = Evaluator.evaluate(state, command);
            assertThat(result.reply()).isNotInstanceOf(Reply.Refused.class);
            StateCodec.Entry entry =
                    StateCodec.entry(
                            Bytes.ofOwned(
                                    StateCodec.entry(state.lastEntry().next(1), result.records())));
            state = state.apply(entry.stamp(), entry.records());
            assertThat(StateCodec.snapshot(StateCodec.snapshot(state))).isEqualTo(state);
        }
        return state;
    }

    /// A snapshot in which only the senders are alive.
    static ClusterSnapshot snapshot(ClusterState state, List<HeartbeatRequest> heartbeats) {
        long nanos = Duration.ofMinutes(1).toNanos();
        Observed observed = Observed.since(0);
        for (HeartbeatRequest each : heartbeats) {
            observed =
                    observed.with(
                            NodeReport.of(
                                    ClusterCodec.fromWire(each.getNode()),
                                    nanos,
                                    List.of(),
                                    NodeCapacity.UNKNOWN));
        }
        return new ClusterSnapshot(state, observed, nanos, Duration.ofSeconds(5), NOW);
    }

    static QuorumRecovery planner(ClusterState state, HeartbeatRequest... heartbeats) {
        return new QuorumRecovery(snapshot(state, List.of(heartbeats)), List.of(heartbeats));
    }
}
