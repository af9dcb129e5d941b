package io.kvasir.control.log;

import io.kvasir.control.state.ClusterState;
import io.kvasir.replication.LogPosition;

/// The cluster state at a log position.
public record Applied(LogPosition position, ClusterState state) {
    public static final Applied NOTHING = new Applied(LogPosition.NONE, ClusterState.EMPTY);
}
