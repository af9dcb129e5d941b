package io.kvasir.testkit.simulation;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// A simulated cluster of servers, their disks and the network between them. It implements a
/// simplified Raft with logs, terms, elections that need an up-to-date majority, and joint
/// consensus. An election is a single event in which voters respond immediately.
public final class SimulatedCluster {
    private final Simulation simulation;
    private final ClusterOptions options;
    private final RandomGenerator network;
    private final TreeMap<String, SimulatedServer> servers = new TreeMap<>();
    private final TreeMap<ReplicaId, TreeMap<GroupId, ReplicaDisk>> disks = new TreeMap<>();
    private final TreeMap<ReplicaId, TreeSet<GroupId>> removed = new TreeMap<>();
    private final TreeSet<String> blocked = new TreeSet<>();
    private final Map<String, Duration> applyDelaysMax = new HashMap<>();
    private int storages;

    public SimulatedCluster(Simulation simulation, ClusterOptions options) {
        this.simulation = simulation;
        this.options = options;
        this.network = simulation.random("network");
    }

    public Simulation simulation() {
        return simulation;
    }

    ClusterOptions options() {
        return options;
    }

    /// Starts a node on its existing disk, or on an empty one if it is new.
    public SimulatedServer start(String node) {
        SimulatedServer before = servers.get(node);
        if (before != null && before.isRunning()) {
            throw new IllegalStateException(node + " is running");
        }
        Member member = before == null ? newMember(node) : before.member();
        return start(node, member);
    }

    /// Starts a stopped node on an empty disk, as a new replica with the same node name.
    public SimulatedServer startWiped(String node) {
        SimulatedServer before = server(node);
        if (before.isRunning()) {
            throw new IllegalStateException(node + " is running");
        }
        disks.remove(before.member().replica());
        removed.remove(before.member().replica());
        return start(node, newMember(node));
    }

    private SimulatedServer start(String node, Member member) {
        SimulatedServer server =
                new SimulatedServer(
                        this,
                        member,
                        disks.computeIfAbsent(member.replica(), id -> new TreeMap<>()),
                        removed.computeIfAbsent(member.replica(), id -> new TreeSet<>()));
        servers.put(node, server);
        simulation.trace("start " + member.replica());
        return server;
    }

    private Member newMember(String node) {
        StorageId storage = new StorageId("s" + ++storages);
        return new Member(new ReplicaId(new NodeId(node), storage), node + ":1");
    }

    /// Stops a node abruptly and discards the unsynced tail of its log. State machines must discard
    /// their own non-durable state.
    public void crash(String node) {
        simulation.trace("crash " + node);
        server(node).crash();
    }

    /// Takes a snapshot of a node's log of a group.
    ///
    /// @return puts it back; the node must be stopped then
    public Runnable snapshot(String node, GroupId group) {
        Map<GroupId, ReplicaDisk> logs =
                Objects.requireNonNull(disks.get(server(node).member().replica()));
        ReplicaDisk copy = Objects.requireNonNull(logs.get(group)).snapshot();
        return () -> logs.put(group, copy);
    }

    public SimulatedServer server(String node) {
        SimulatedServer server = servers.get(node);
        if (server == null) {
            throw new IllegalArgumentException("no node " + node + " was started");
        }
        return server;
    }

    /// Returns all nodes ever started, running or not.
    public Collection<SimulatedServer> servers() {
        return List.copyOf(servers.values());
    }

    /// Blocks the link in one direction.
    public void block(String from, String to) {
        simulation.trace("block " + from + " to " + to);
        blocked.add(link(from, to));
    }

    /// Disconnects a node from all others in both directions.
    public void isolate(String node) {
        for (String other : servers.keySet()) {
            if (!other.equals(node)) {
                block(node, other);
                block(other, node);
            }
        }
    }

    /// Makes a node's replicas apply their entries late, until [#heal]. They still acknowledge and
    /// vote at once.
    public void delayApplying(String node, Duration delayMax) {
        simulation.trace("slow " + node);
        applyDelaysMax.put(node, delayMax);
    }

    Duration applyDelayMax(String node) {
        return applyDelaysMax.getOrDefault(node, options.applyDelayMax());
    }

    public void heal() {
        simulation.trace("heal");
        applyDelaysMax.clear();
        blocked.clear();
    }

    /// Returns whether `to` is running and reachable from `from`. For snapshot transfers that the
    /// test itself implements.
    public boolean canReach(String from, String to) {
        SimulatedServer target = servers.get(to);
        return target != null && target.isRunning() && !isBlocked(from, to);
    }

    public boolean isBlocked(String from, String to) {
        return !from.equals(to) && blocked.contains(link(from, to));
    }

    /// Returns the server that leads the group in the highest term, if any.
    public Optional<SimulatedServer> leader(GroupId group) {
        Optional<SimulatedServer> leader = Optional.empty();
        long term = -1;
        for (SimulatedServer server : servers.values()) {
            Optional<SimulatedReplica> replica = server.replica(group);
            if (replica.isPresent() && replica.get().isLeader() && replica.get().term() > term) {
                term = replica.get().term();
                leader = Optional.of(server);
            }
        }
        return leader;
    }

    /// Forces an election of the node, as in a leadership transfer or a spontaneous election. It
    /// needs the votes of a reachable majority. The old leader may not notice.
    ///
    /// @return whether the node is now the leader
    public boolean elect(GroupId group, String node) {
        return server(node).replica(group).map(replica -> replica.stand(true)).orElse(false);
    }

    /// Delivers the message to the process running at `to` on arrival, unless the message is lost.
    void send(Member from, Member to, GroupId group, Message message) {
        boolean lost = network.nextDouble() < options.lostMessageShare();
        long delay = network.nextLong(options.messageDelayMax().toNanos() + 1);
        if (lost) {
            return;
        }
        simulation.scheduleNanos(
                delay,
                () -> {
                    Optional<SimulatedReplica> target = running(to.replica(), group);
                    if (target.isPresent() && canReach(node(from), node(to))) {
                        target.get().receive(from, message);
                    }
                });
    }

    Optional<SimulatedReplica> running(ReplicaId id, GroupId group) {
        SimulatedServer server = servers.get(id.node().value());
        return server == null || !server.isRunning() || !server.member().replica().equals(id)
                ? Optional.empty()
                : server.replica(group);
    }

    /// Returns the running members that are connected to the candidate in both directions.
    List<SimulatedReplica> votersInReach(Member candidate, Configuration of, GroupId group) {
        List<SimulatedReplica> voters = new ArrayList<>();
        for (Member member : of.all()) {
            Optional<SimulatedReplica> voter = running(member.replica(), group);
            if (voter.isPresent()
                    && canReach(node(candidate), node(member))
                    && canReach(node(member), node(candidate))) {
                voters.add(voter.get());
            }
        }
        return voters;
    }

    private static String node(Member member) {
        return member.replica().node().value();
    }

    private static String link(String from, String to) {
        return from + ">" + to;
    }
}
