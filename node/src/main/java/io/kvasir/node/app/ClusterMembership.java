package io.kvasir.node.app;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.service.ClusterIdCheck;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node's cluster id and cluster feature version, as reported by the control plane and
/// persisted in the data directory. Confined to the heartbeat thread unless noted otherwise.
public final class ClusterMembership {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

    private final NodeRecords directory;
    private final ClusterIdCheck own;
    private volatile Level level;
    private boolean warned;

    public ClusterMembership(NodeRecords directory) {
        this.directory = directory;
        this.own = new ClusterIdCheck(directory.cluster());
        this.level = directory.level();
    }

    public ClusterIdCheck cluster() {
        return own;
    }

    /// The cluster feature version. Thread-safe.
    public Level level() {
        return level;
    }

    void report(HeartbeatRequest.Builder report) {
        report.setLevel(Level.OF_BUILD.value()).setCluster(own.named());
    }

    /// Whether the response comes from this node's cluster; assignments from any other must be
    /// ignored. A raised feature version is durable when this returns.
    boolean isOwn(HeartbeatResponse response) {
        Optional<ClusterId> known = directory.cluster();
        if (response.getCluster() == 0 || (known.isPresent() && isOther(known.get(), response))) {
            boolean isOwn = known.isEmpty();
            if (!isOwn && !warned) {
                LOG.error(
                        "cluster mismatch: this node belongs to {}, the control plane to {};"
                                + " ignoring its assignments: check the setting control-planes",
                        known.get(),
                        response.getCluster() == 0
                                ? "a cluster without an id"
                                : new ClusterId(response.getCluster()));
            }
            warned = !isOwn;
            return isOwn;
        }
        Level reported = Level.ofWire(response.getLevel());
        if (known.isEmpty() || reported.compareTo(level) > 0) {
            ClusterId cluster = new ClusterId(response.getCluster());
            directory.join(cluster, reported);
            level = reported;
            own.joined(cluster);
            LOG.info("cluster {} is at level {}", cluster, level);
        }
        warned = false;
        return true;
    }

    private static boolean isOther(ClusterId known, HeartbeatResponse response) {
        return known.value() != response.getCluster();
    }
}
