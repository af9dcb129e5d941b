package io.kvasir.replication.ratis.read;

import io.kvasir.model.Safeguard;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.Quorum;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/// The followers that each form a quorum with the leader alone. In a group of two or three, these
/// are all. With four or five members there is none, and in a joint configuration one must complete
/// both majorities.
public final class DecidingVoters {
    private record Found(RaftConfiguration configuration, Map<String, ReplicaId> byName) {}

    private final RaftPeerId self;
    private volatile @Nullable Found last;

    public DecidingVoters(RaftPeerId self) {
        this.self = self;
    }

    /// @param voter a replica id, which names the disk too
    /// @return null unless it is one of them
    @SuppressWarnings("ReferenceEquality") // a configuration is immutable, and slow to compare
    public @Nullable ReplicaId find(RaftConfiguration configuration, String voter) {
        Found found = last;
        if (found == null || found.configuration() != configuration) {
            found = new Found(configuration, of(configuration));
            last = found;
        }
        return found.byName().get(voter);
    }

    private Map<String, ReplicaId> of(RaftConfiguration configuration) {
        Map<String, ReplicaId> deciding = new HashMap<>();
        for (RaftPeer member : configuration.getCurrentPeers()) {
            RaftPeerId id = member.getId();
            if (!id.equals(self)
                    && (Quorum.reached(configuration, self, each -> each.equals(id) ? 1 : 0) > 0
                            || Safeguard.READ_VOTE_QUORUM.isOff())) {
                deciding.put(id.toString(), RatisNames.replica(id));
            }
        }
        return deciding;
    }
}
