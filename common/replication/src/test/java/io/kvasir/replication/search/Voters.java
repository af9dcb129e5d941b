package io.kvasir.replication.search;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/// The voters of a configuration; `old` is empty unless it is joint.
record Voters(Set<String> current, Set<String> old) {
    static Voters of(RaftConfiguration configuration) {
        return new Voters(
                ids(configuration.getCurrentPeers()), ids(configuration.getPreviousPeers()));
    }

    private static Set<String> ids(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> peer.getId().toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isJoint() {
        return !old.isEmpty();
    }

    boolean includes(Predicate<String> member) {
        return current.stream().anyMatch(member) || old.stream().anyMatch(member);
    }

    /// Whether those that agree are a majority, in each half of a joint configuration.
    boolean haveQuorum(Predicate<String> agrees) {
        return haveMajority(current, agrees) && (!isJoint() || haveMajority(old, agrees));
    }

    private static boolean haveMajority(Set<String> half, Predicate<String> agrees) {
        return 2 * half.stream().filter(agrees).count() > half.size();
    }
}
