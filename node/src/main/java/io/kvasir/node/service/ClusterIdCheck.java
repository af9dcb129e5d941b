package io.kvasir.node.service;

import io.kvasir.model.cluster.ClusterId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The id of this node's cluster. Every request between servers carries a cluster id, because
/// partition ids repeat across clusters and an address may have belonged to another cluster.
public final class ClusterIdCheck {
    private volatile @Nullable ClusterId id;

    /// @param id empty if not yet known
    public ClusterIdCheck(Optional<ClusterId> id) {
        this.id = id.orElse(null);
    }

    public void joined(ClusterId cluster) {
        id = cluster;
    }

    /// The id in its wire form; 0 if unknown.
    public long named() {
        ClusterId known = id;
        return known == null ? 0 : known.value();
    }

    /// The reason to reject a request for this cluster id; empty if it matches or either id is
    /// unknown.
    Optional<String> unavailableReason(long named) {
        ClusterId known = id;
        return named == 0 || known == null || known.value() == named
                ? Optional.empty()
                : Optional.of(
                        "this node belongs to cluster "
                                + known
                                + ", but the request is for cluster "
                                + new ClusterId(named));
    }
}
