package io.kvasir.router.console;

import io.grpc.Deadline;
import io.grpc.Status;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.router.grpc.NodePing;
import io.kvasir.routing.node.NodeConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Pings that find the nodes which this router cannot reach, also while it has no requests. They
/// advance with the router's reports, so a pause of the router counts as one failure at most.
public final class NodePings {
    /// A node that responds is pinged once in this many reports. Any other node is pinged with
    /// each.
    static final int REPORTS_PER_PING = 5;

    static final int FAILURES_MIN = 5;

    private static final Logger LOG = LoggerFactory.getLogger(NodePings.class);
    private static final long TIMEOUT_SECONDS = 3;

    private final Supplier<List<NodeConnection>> connections;
    private Map<NodeConnection, Target> targets = Map.of();

    public NodePings(Supplier<List<NodeConnection>> connections) {
        this.connections = connections;
    }

    /// Sends the pings that are due, and adds the results of earlier ones to a self-check.
    public synchronized void check(SelfCheck.Builder check) {
        send();
        targets.values().stream()
                .filter(Target::isUnreachable)
                .forEach(each -> check.addUnreachableNodes(each.connection.node().id().value()));
    }

    /// The nodes that have responded to a ping, and have not become unreachable since.
    public synchronized Set<NodeId> responding() {
        return targets.values().stream()
                .filter(Target::isResponding)
                .map(each -> each.connection.node().id())
                .collect(Collectors.toSet());
    }

    /// Sends the pings that are due.
    public synchronized void send() {
        Map<NodeConnection, Target> current = new LinkedHashMap<>();
        for (NodeConnection connection : connections.get()) {
            Target target = targets.getOrDefault(connection, new Target(connection));
            current.put(connection, target);
            if (target.takeTurn()) {
                var _ =
                        NodePing.send(connection, Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                                .thenAccept(target::record);
            }
        }
        targets = current;
    }

    private static final class Target {
        private final NodeConnection connection;
        private boolean isPending;
        private boolean hasResponded;
        private int reportsUntilPing;
        private long failures;

        Target(NodeConnection connection) {
            this.connection = connection;
        }

        synchronized boolean takeTurn() {
            if (isPending || --reportsUntilPing > 0) {
                return false;
            }
            isPending = true;
            return true;
        }

        synchronized boolean isUnreachable() {
            return failures >= FAILURES_MIN;
        }

        synchronized boolean isResponding() {
            return hasResponded && !isUnreachable();
        }

        synchronized void record(Optional<Status> failure) {
            failures = failure.isPresent() ? failures + 1 : 0;
            hasResponded |= failures == 0;
            reportsUntilPing = failures == 0 ? REPORTS_PER_PING : 1;
            isPending = false;
            if (failures == FAILURES_MIN) {
                Status status = failure.orElseThrow();
                LOG.warn(
                        "Cannot reach node {} at {}: {}",
                        connection.node().id(),
                        connection.node().storageAddress(),
                        status.getCause() == null
                                ? status.getDescription()
                                : status.getCause().getMessage());
            }
        }
    }
}
