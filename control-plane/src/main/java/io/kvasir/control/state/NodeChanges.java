package io.kvasir.control.state;

import io.kvasir.control.state.StateRecord.NodeMarked;
import io.kvasir.control.state.StateRecord.NodeRemoved;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.HealthReports;
import java.time.Instant;

/// The evaluation of commands that drain, maintain and remove nodes.
final class NodeChanges {
    private NodeChanges() {}

    static Evaluation mark(ClusterState state, Command.MarkNode mark) {
        if (state.node(mark.node()).isEmpty()) {
            return unknown(state, mark.node(), mark.draining() ? "drained" : "changed");
        }
        return state.draining().contains(mark.node()) == mark.draining()
                ? Evaluation.unchanged(new Reply.Done())
                : Evaluation.done(new NodeMarked(mark.node(), mark.draining()));
    }

    static Evaluation maintain(ClusterState state, Command.SetMaintenance set) {
        if (state.node(set.node()).isEmpty()) {
            return unknown(state, set.node(), "changed");
        }
        return state.maintenance().getOrDefault(set.node(), Instant.EPOCH).equals(set.until())
                ? Evaluation.unchanged(new Reply.Done())
                : Evaluation.done(new StateRecord.MaintenancePut(set.node(), set.until()));
    }

    static Evaluation remove(ClusterState state, Command.RemoveNode remove) {
        if (state.node(remove.node()).isEmpty()) {
            return unknown(state, remove.node(), "removed");
        }
        int replicas = state.replicasOn(remove.node());
        return replicas > 0
                ? Evaluator.rejected(
                        ErrorCode.PRECONDITION_FAILED,
                        "node "
                                + remove.node()
                                + " is still assigned "
                                + Plural.of(replicas, "replica")
                                + "; "
                                + state.registry().deployment().vacate(remove.node()))
                : Evaluation.done(new NodeRemoved(remove.node()));
    }

    private static Evaluation unknown(ClusterState state, NodeId node, String effect) {
        return Evaluator.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "there is no node %s, so nothing was %s; %s"
                        .formatted(node, effect, HealthReports.knownNodes(state.nodes().keySet())));
    }
}
