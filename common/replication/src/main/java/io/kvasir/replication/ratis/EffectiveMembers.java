package io.kvasir.replication.ratis;

import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/// The members that a replica reports. A Raft configuration takes effect when it enters the log,
/// but until it is committed it can be lost, and the previous one then applies again. So a member
/// of either configuration must not consider itself removed, and only a member of both can be
/// relied on.
final class EffectiveMembers {
    /// @param all the members of any configuration that may be in effect
    /// @param joined the members whose addition is fully committed
    record Members(List<Member> all, List<Member> joined) {}

    private Collection<RaftPeer> settled = List.of();
    private Collection<RaftPeer> joined = List.of();

    /// The result for a committed configuration, which rarely changes.
    private @Nullable Stable stable;

    private record Stable(RaftConfiguration configuration, Members members) {}

    /// Like the other method, for a replica's current configuration.
    @SuppressWarnings("ReferenceEquality") // a configuration is immutable, and slow to compare
    synchronized Members of(
            RaftConfiguration configuration, boolean committed, @Nullable RaftPeer self) {
        if (committed && stable != null && stable.configuration() == configuration) {
            return stable.members();
        }
        Members members =
                of(
                        configuration.getCurrentPeers(),
                        configuration.getPreviousPeers(),
                        committed,
                        self);
        stable = committed ? new Stable(configuration, members) : null;
        return members;
    }

    /// The members for the last configuration in the log.
    ///
    /// @param former the old peers of a joint configuration; otherwise empty
    /// @param self null if the replica has been in no configuration. After a restart, this is all
    ///   that is known of the previous one
    synchronized Members of(
            Collection<RaftPeer> peers,
            Collection<RaftPeer> former,
            boolean committed,
            @Nullable RaftPeer self) {
        Set<RaftPeer> all = new LinkedHashSet<>(peers);
        all.addAll(former);
        if (committed) {
            settled = all;
        } else {
            all.addAll(settled);
            if (self != null) {
                all.add(self);
            }
        }
        if (!former.isEmpty()) {
            joined = former;
        } else if (committed) {
            joined = peers;
        }
        return new Members(RatisNames.members(all), RatisNames.members(joined));
    }
}
