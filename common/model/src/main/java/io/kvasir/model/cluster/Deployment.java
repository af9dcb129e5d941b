package io.kvasir.model.cluster;

/// The way in which a cluster's servers are run, and the remedies in error messages that depend on
/// it. A remedy for one deployment can do harm in the other: a separate node with an empty
/// directory is rebuilt from its peers, but a machine with an empty directory founds a new cluster.
public enum Deployment {
    /// Control planes, nodes and routers are processes of their own, also on Kubernetes.
    SEPARATE_SERVERS,

    /// Each machine runs `kvasir start`.
    MACHINES;

    /// The remedy for a server whose data directory cannot be used any more.
    public String rebuild() {
        return switch (this) {
            case SEPARATE_SERVERS ->
                    "empty the whole directory to rebuild the server from its peers";
            case MACHINES ->
                    "keep the directory, and replace this machine as in docs/THREE-MACHINES.md#with-the-same-address";
        };
    }

    /// The remedy for data that has too few replicas to do without one node.
    public String addReplicas() {
        return switch (this) {
            case SEPARATE_SERVERS -> "drain the node, or raise the replication factor";
            case MACHINES ->
                    "join machines until three run, with a token from `kvasir machine token`";
        };
    }

    /// The remedy for a node that is to be removed, but still has replicas.
    public String vacate(NodeId node) {
        return switch (this) {
            case SEPARATE_SERVERS -> "drain it first";
            case MACHINES -> "run `kvasir machine remove " + node + "` instead";
        };
    }
}
