package io.kvasir.node.app;

import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.v1.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The cluster level and the nodes that a stopped server has last known.
///
/// @param nodes their storage addresses; empty if the server has never been in a cluster with
///   partitions
public record StoredMembership(Level level, List<String> nodes) {
    public static final StoredMembership NONE = new StoredMembership(Level.FIRST, List.of());

    public StoredMembership {
        nodes = List.copyOf(nodes);
    }

    /// Reads a node's data directory, and changes no file. The node itself reports a file that is
    /// missing or corrupt.
    public static StoredMembership ofNode(Path directory) {
        try {
            HeartbeatResponse last =
                    HeartbeatResponse.parseFrom(
                            Files.readAllBytes(directory.resolve(Assignments.FILE)));
            return new StoredMembership(
                    Level.ofWire(last.getLevel()),
                    last.getNodesList().stream().map(Node::getStorageAddress).toList());
        } catch (IOException _) {
            return NONE;
        }
    }
}
