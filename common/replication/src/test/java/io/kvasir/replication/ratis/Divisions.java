package io.kvasir.replication.ratis;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;

/// Access to Ratis's own state of a replica, for tests in other packages.
public final class Divisions {
    private Divisions() {}

    /// Empty if the group is not running on the server.
    public static Optional<RaftServer.Division> of(RatisReplicationServer server, GroupId group) {
        try {
            return Optional.of(server.raft().getDivision(RatisNames.group(group)));
        } catch (IOException absent) {
            return Optional.empty();
        }
    }
}
