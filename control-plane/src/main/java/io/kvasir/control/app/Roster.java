package io.kvasir.control.app;

import static io.kvasir.control.app.ControlPlaneConfig.MEMBERS_MAX;
import static io.kvasir.proto.HealthReports.degraded;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The control planes as one poll found them, and the rules for changing the voters. Pure.
///
/// @param voters each voter's Raft identity, and its addresses
/// @param running all that responded, voters or not
/// @param silent the voters that have not responded to Raft recently
record Roster(
        SequencedMap<Member, Peer> voters,
        SequencedMap<Peer, IdentifyResponse> running,
        List<ReplicaId> silent,
        ClusterState state) {
    List<Member> members() {
        return List.copyOf(voters.keySet());
    }

    List<ReplicaId> replicas() {
        return members().stream().map(Member::replica).toList();
    }

    /// Returns the control planes of this cluster that are the leader of a group with other members
    /// than the voters.
    List<IdentifyResponse> rivals() {
        Set<String> own = replicas().stream().map(ReplicaId::toString).collect(Collectors.toSet());
        return running.values().stream()
                .filter(IdentifyResponse::getRunning)
                .filter(each -> each.getCluster() == state.id().map(ClusterId::value).orElse(0L))
                .filter(IdentifyResponse::getLeading)
                .filter(each -> !Set.copyOf(each.getMembersList()).equals(own))
                .toList();
    }

    boolean isUp(Member voter) {
        return !silent.contains(voter.replica())
                && running.keySet().stream().map(this::replica).anyMatch(voter.replica()::equals);
    }

    ControlPlanePoll levels(long startNanos) {
        SortedMap<String, Optional<Level>> levels = new TreeMap<>();
        List<String> holders = new ArrayList<>();
        for (var each : voters.entrySet()) {
            Peer voter = each.getValue();
            Optional<IdentifyResponse> self = Optional.ofNullable(running.get(voter));
            // A control plane whose disk hangs still responds to the poll. It counts as reachable
            // only if it responds to Raft too.
            boolean replicates = !silent.contains(each.getKey().replica());
            levels.put(
                    voter.id(),
                    self.filter(_ -> replicates).map(known -> Level.ofWire(known.getLevel())));
            self.filter(IdentifyResponse::getHoldsLevel).ifPresent(_ -> holders.add(voter.id()));
        }
        return new ControlPlanePoll(levels, holders, startNanos);
    }

    /// @throws RequestFailedException if the change is not possible or not safe
    List<Member> adding(String id) {
        List<String> down = down(members());
        if (without(id).size() < voters.size() && !down.contains(id)) {
            return members();
        }
        require(down.isEmpty(), "a new voter raises the quorum; first start or remove " + down);
        require(voters.size() < MEMBERS_MAX, "the limit is " + MEMBERS_MAX + " control planes");
        List<Peer> found = waiting().filter(each -> each.id().equals(id)).toList();
        require(!found.isEmpty(), id + " is not running, or its peers lack " + entries());
        require(found.size() == 1, "several control planes have that id: " + found);
        obstacle(found.getFirst()).ifPresent(why -> require(false, id + " cannot vote: " + why));
        return with(found.getFirst());
    }

    /// @throws RequestFailedException if the change is not possible or not safe
    List<Member> removing(String id) {
        List<Member> rest = without(id);
        List<String> down = down(rest);
        require(rest.size() < voters.size(), id + " is not among the voters " + entries());
        require(!rest.isEmpty(), id + " is the only control plane");
        require(2 * down.size() < rest.size(), "that would lose the quorum; down: " + down);
        return rest;
    }

    /// Returns the new members if the leader should change them without an operator's command. It
    /// does so in two cases. A voter that has lost its disk is added again under its new storage
    /// id. An empty control plane is added if all voters are up and have the same `peers` as it.
    Optional<List<Member>> repair() {
        return waiting()
                .filter(each -> obstacle(each).isEmpty())
                .filter(each -> voters.containsValue(each) || isAgreed(response(each)))
                .findFirst()
                .map(this::with);
    }

    private boolean isAgreed(IdentifyResponse newcomer) {
        return newcomer.getCluster() == 0
                && down(members()).isEmpty()
                && newcomer.getPeersList().containsAll(entries())
                && differingFrom(newcomer.getPeersList()).isEmpty();
    }

    /// The differences between the voters and the settings or the running processes.
    List<HealthProblem> problems() {
        List<HealthProblem> problems = new ArrayList<>();
        for (Peer peer : waiting().toList()) {
            String reason = "control plane " + peer.id() + " is running but is not a voter";
            String next = "run `kvasir control-plane add " + peer.id() + "`, or stop it";
            problems.add(degraded("not-a-voter", reason, obstacle(peer).orElse(next)));
        }
        List<String> ids = differingFrom(entries());
        if (!ids.isEmpty()) {
            String reason = "the setting peers of " + ids + " differs from the voters " + entries();
            String next = "add or remove voters, or correct peers and restart one at a time";
            problems.add(degraded("peers-differ", reason, next));
        }
        return problems;
    }

    /// Returns the ids of the voters whose setting `peers` differs from this list. Older builds do
    /// not report the setting, and are left out.
    private List<String> differingFrom(List<String> peers) {
        return running.values().stream()
                .filter(each -> without(each.getId()).size() < voters.size())
                .filter(each -> each.getPeersCount() > 0)
                .filter(each -> !Set.copyOf(each.getPeersList()).equals(Set.copyOf(peers)))
                .map(IdentifyResponse::getId)
                .toList();
    }

    private Optional<String> obstacle(Peer newcomer) {
        IdentifyResponse self = response(newcomer);
        long cluster = self.getCluster();
        if (cluster != 0 && cluster != state.id().map(ClusterId::value).orElse(0L)) {
            return Optional.of("stop it; it belongs to cluster " + new ClusterId(cluster));
        } else if (!Level.ofWire(self.getLevel()).has(state.buildLevelMin())) {
            return Optional.of("upgrade it; the cluster needs level " + state.buildLevelMin());
        } else if (cluster != 0 && !rivals().isEmpty()) {
            // Adding it could overwrite commands that only the other leader and its followers have.
            return Optional.of("keep its data directory; the control plane has two leaders");
        } else if (!self.getRunning()) {
            return Optional.of("wait until it has started; stop it if it was removed");
        } else if (voters.size() == 1 && !self.getPeersList().containsAll(entries())) {
            return Optional.of("its peers and the only voter's must agree on " + entries());
        }
        return Optional.empty();
    }

    /// Returns the members with the newcomer added. If its id is already a member with another
    /// storage id, the same change removes that one, so that a crash cannot leave the group
    /// smaller. A sole voter's Raft address is updated too: it may be out of date, because no other
    /// member has had to connect to it.
    private List<Member> with(Peer newcomer) {
        List<Member> all = new ArrayList<>(without(newcomer.id()));
        if (voters.size() == 1) {
            String address = voters.firstEntry().getValue().raftAddress();
            all.replaceAll(sole -> new Member(sole.replica(), address));
        }
        all.add(new Member(replica(newcomer), newcomer.raftAddress()));
        return all;
    }

    private List<Member> without(String id) {
        return members().stream().filter(each -> !id(each).equals(id)).toList();
    }

    private Stream<Peer> waiting() {
        List<ReplicaId> replicas = replicas();
        return running.keySet().stream().filter(each -> !replicas.contains(replica(each)));
    }

    private ReplicaId replica(Peer peer) {
        return ReplicaId.parse(peer.id() + "." + response(peer).getStorageId());
    }

    private IdentifyResponse response(Peer peer) {
        return running.getOrDefault(peer, IdentifyResponse.getDefaultInstance());
    }

    private List<String> entries() {
        return voters.values().stream().map(Peer::toString).sorted().toList();
    }

    private List<String> down(List<Member> members) {
        return members.stream().filter(each -> !isUp(each)).map(Roster::id).toList();
    }

    private static String id(Member member) {
        return member.replica().node().value();
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, otherwise);
        }
    }
}
