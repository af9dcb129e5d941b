package io.kvasir.control.app;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.replication.Member;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/// The addresses of the control planes: those in the settings, and those that others announce. The
/// Raft configuration names the voters, but not their gRPC addresses. Nothing here is stored, so
/// the voters can change while an upgrade is held.
final class PeerDirectory {
    private static final int ANNOUNCED_MAX = 32;

    private final String self;
    private final Set<Peer> announced = new LinkedHashSet<>();
    private volatile List<Peer> configured;
    private volatile List<Peer> voters = List.of();

    PeerDirectory(String self, List<Peer> configured) {
        this.self = self;
        this.configured = configured;
    }

    /// Sets the addresses of a control plane without `peers`, which knows them only once it has
    /// bound its ports.
    void configure(Peer sole) {
        configured = List.of(sole);
    }

    List<Peer> configured() {
        return configured;
    }

    Peer self() {
        return find(self, configured.stream());
    }

    List<Peer> voters() {
        return voters;
    }

    SequencedMap<Member, Peer> setVoters(List<Member> members) {
        SequencedMap<Member, Peer> resolved = new LinkedHashMap<>();
        members.forEach(member -> resolved.put(member, of(member)));
        voters = List.copyOf(resolved.values());
        return resolved;
    }

    synchronized List<Peer> all() {
        return Stream.concat(configured.stream(), announced.stream()).distinct().toList();
    }

    /// Ignores an entry without addresses.
    synchronized void learn(String entry) {
        boolean isOfOther = entry.matches(".+@.+/.+") && !entry.startsWith(self + "@");
        if (isOfOther && announced.size() < ANNOUNCED_MAX) {
            announced.add(Peer.parse(entry));
        }
    }

    /// Returns whether the peer was dropped; a voter never is.
    synchronized boolean forget(Peer silent) {
        return !voters.contains(silent) && announced.remove(silent);
    }

    Peer voter(String id) {
        return find(id, voters.stream());
    }

    /// Returns the addresses of a Raft member. An entry with the member's Raft address is preferred
    /// to one that only has its id, because the id may have moved to another machine.
    Peer of(Member member) {
        String address = member.raftAddress();
        Stream<Peer> there = all().stream().filter(peer -> peer.raftAddress().equals(address));
        return find(member.replica().node().value(), there);
    }

    /// Returns the entry with this id from `preferred`, or else from the settings. If neither has
    /// one, the result has empty addresses.
    private Peer find(String id, Stream<Peer> preferred) {
        return Stream.concat(preferred, configured.stream())
                .filter(peer -> peer.id().equals(id))
                .findFirst()
                .orElse(new Peer(id, "", ""));
    }
}
