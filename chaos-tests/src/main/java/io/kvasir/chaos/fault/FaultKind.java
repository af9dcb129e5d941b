package io.kvasir.chaos.fault;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The kinds of fault, named as in `--faults`.
public enum FaultKind {
    KILL_FOLLOWER(Needs.NOTHING, "kill -9 of a follower"),
    KILL_LEADER(Needs.NOTHING, "kill -9 of a partition leader"),
    KILL_MAJORITY(Needs.NOTHING, "kill -9 of a majority of the nodes"),
    KILL_ALL_NODES(Needs.NOTHING, "kill -9 of every storage node"),
    KILL_EVERYTHING(Needs.NOTHING, "kill -9 of every process"),
    KILL_CONTROL_LEADER(Needs.NOTHING, "kill -9 of the control plane leader"),
    KILL_CONTROL_PLANES(Needs.NOTHING, "kill -9 of all control planes"),
    KILL_ROUTER(Needs.NOTHING, "kill -9 of a router"),
    PAUSE_LEADER(Needs.NOTHING, "SIGSTOP and SIGCONT of a partition leader"),
    PAUSE_FOLLOWER(Needs.NOTHING, "SIGSTOP and SIGCONT of a follower"),
    PAUSE_MAJORITY(Needs.NOTHING, "SIGSTOP and SIGCONT of a majority of the nodes"),
    PAUSE_CONTROL_LEADER(Needs.NOTHING, "SIGSTOP and SIGCONT of the control plane leader"),
    PAUSE_ROUTER(Needs.NOTHING, "SIGSTOP and SIGCONT of a router"),
    RESTART(Needs.NOTHING, "a node shuts down gracefully and restarts"),
    ROLLING_RESTART(Needs.NOTHING, "all nodes restart, one at a time"),
    WIPE(Needs.NOTHING, "a node loses its disk"),
    MACHINE_WIPE(Needs.MACHINES, "a machine loses its whole directory, and replaces itself"),
    MACHINE_MOVE(Needs.MACHINES, "a machine restarts at another address, and later returns"),
    MACHINE_REVERT(Needs.MACHINES, "a machine is restored from a snapshot of its disk"),
    MACHINE_REVERT_OUTAGE(
            Needs.MACHINES,
            "the same, and it starts with a lagging machine while the third is off"),
    MACHINE_TAKE_OVER(
            Needs.MACHINES, "two voters are lost for good; the survivors take over, and two join"),
    COPY_DISTURBED(
            Needs.NOTHING,
            "a node loses its disk, and a leader is killed during snapshot transfer"),
    COPY_SLOW(
            Needs.NETWORK,
            "a node loses its disk; its snapshot takes over a minute, and the leader changes"),
    TORN_LOG(Needs.NOTHING, "a Raft log is truncated on a stopped node"),
    FLIPPED_LOG(Needs.NOTHING, "a bit of a Raft log flips on a stopped node"),
    FLIPPED_JOURNAL(Needs.NOTHING, "a bit of the shared Raft journal flips on a stopped node"),
    LOST_LOG(Needs.NOTHING, "a replica's Raft log is deleted on a stopped node"),
    FLIPPED_TABLE(Needs.NOTHING, "a bit of the store flips on a stopped node"),
    SPLIT(Needs.NOTHING, "an operator splits a partition"),
    MERGE(Needs.NOTHING, "an operator merges two adjacent partitions"),
    TRANSFER(Needs.NOTHING, "an operator transfers the leadership of a partition"),
    MOVE(Needs.SPARE_NODE, "an operator moves a replica to another node"),
    DRAIN(Needs.SPARE_NODE, "an operator drains a node and soon cancels the drain"),
    DRAIN_OUT(Needs.SPARE_NODE, "an operator drains a node completely"),
    MAINTENANCE(
            Needs.NOTHING, "an operator puts a node in maintenance; it must become safe to stop"),
    REJOIN(
            Needs.SPARE_NODE_AND_NETWORK,
            "a replica moves away and back while the network is partitioned"),
    CPU_STARVED(Needs.CGROUPS, "a node is limited to 10% of one CPU"),
    ISOLATED_LEADER(Needs.NETWORK, "a partition leader is isolated from all other servers"),
    ISOLATED_FOLLOWER(Needs.NETWORK, "a follower is isolated from all other servers"),
    HALVES(Needs.NETWORK, "the network is partitioned into two halves"),
    BRIDGE(Needs.NETWORK, "two nodes cannot reach each other; the third reaches both"),
    DEAF_LEADER(Needs.NETWORK, "a partition leader can send to other nodes but not receive"),
    MUTE_LEADER(Needs.NETWORK, "a partition leader can receive from other nodes but not send"),
    CLIENTS_ONLY(Needs.NETWORK, "a partition leader is reachable by clients but not by nodes"),
    PEERS_ONLY(Needs.NETWORK, "a partition leader is reachable by nodes but not by clients"),
    CONTROL_CUT_OFF(Needs.NETWORK, "nodes and routers cannot reach the control planes"),
    PACKET_LOSS(Needs.NETWORK, "a node loses packets"),
    PACKET_DELAY(Needs.NETWORK, "a node's outgoing packets are delayed, with jitter"),
    SLOW_LINK(Needs.NETWORK, "a node's outgoing bandwidth is limited"),
    FLAPPING_LINK(Needs.NETWORK, "a partition leader is isolated briefly and repeatedly"),
    CLOCK_JUMP(Needs.FAKETIME, "the wall clock of a node jumps"),
    CLOCK_DRIFT(Needs.FAKETIME, "all clocks of a node run fast"),
    DISK_FULL(Needs.LOOP_DISKS, "the disk of a node is full"),
    DISK_READ_ONLY(Needs.LOOP_DISKS, "the disk of a node becomes read-only"),
    DISK_SLOW(Needs.LOOP_DISKS, "the disk of a node is slow"),
    DISK_STALLED(Needs.LOOP_DISKS, "all disk writes of a node block for a while"),
    DISK_HUNG(Needs.LOOP_DISKS, "the same for 50 s; its partitions must find other leaders"),
    DISK_FAILING(Needs.LOOP_DISKS, "all writes and syncs of a running node fail"),
    DISK_OUTAGE(
            Needs.LOOP_DISKS,
            "writes fail briefly on all nodes, which restart and later lose power"),
    POWER_CUT(Needs.LOOP_DISKS, "a node loses power and its unsynced data"),
    POWER_CUT_ALL(Needs.LOOP_DISKS, "all nodes lose power at once"),
    ARCHIVE_OUTAGE(Needs.NOTHING, "every access to the backup archive fails"),
    TIMED_KILL(Needs.NOTHING, "a leader is down for 15 s; service must resume within 10 s"),
    TIMED_PAUSE(Needs.NOTHING, "the same with SIGSTOP and SIGCONT"),
    TIMED_FOLLOWER_CUT(Needs.NETWORK, "the same with the link from a leader to one follower"),
    TIMED_SLOW_SYNC(Needs.LOOP_DISKS, "a leader's syncs take 100 ms; latency must recover"),
    TIMED_STUTTER(Needs.NOTHING, "the same with a leader that stops for 200 of every 300 ms"),
    TIMED_RESTART(Needs.NOTHING, "all servers restart, one at a time; no request may fail"),
    OVERLOAD(
            Needs.NOTHING,
            "a table is flooded for 15 s; no write may be lost and no leader change"),
    REGION_CUT(Needs.REGIONS, "links between regions are cut, in one direction or both"),
    REGION_SLOW(Needs.REGIONS, "links between regions are delayed by up to 3 s"),
    REPLICA_LEAVE_ONE(Needs.REGIONS, "a replica of a global table is removed during a cut"),
    REPLICA_LEAVE_TWO(Needs.THREE_REGIONS, "two replicas leave on either side of a cut"),
    REPLICA_LEAVE_ALL(Needs.REGIONS, "all replicas leave while all links are cut"),
    REPLICA_FORCE(Needs.REGIONS, "a replica that is cut off is removed by force"),
    REPLICA_JOIN_CUT(
            Needs.THREE_REGIONS, "a replica is added while its source is cut off from the third"),
    REPLICA_JOIN_LEAVE(Needs.THREE_REGIONS, "the same, and the source leaves"),
    REPLICA_JOIN_FORCE(Needs.THREE_REGIONS, "the same, and the source is removed by force"),
    REPLICA_JOIN_ORPHANS(Needs.THREE_REGIONS, "two new replicas lose their only source"),
    REPLICA_TTL(Needs.THREE_REGIONS, "items expire during a cut, and a replica is removed"),
    ZONE_LOST(Needs.ZONES, "kill -9 of all servers in one zone of a stretched cluster"),
    ZONE_ISOLATED(Needs.ZONES, "one zone of a stretched cluster is cut off"),
    UPGRADE(Needs.OTHER_BUILD, "a server switches to another build"),
    TLS_ROLLOUT(Needs.NOTHING, "a step of switching TLS on or of rotating the authority");

    /// What a fault needs besides processes.
    public enum Needs {
        NOTHING,
        NETWORK,
        SPARE_NODE,
        SPARE_NODE_AND_NETWORK,
        CGROUPS,
        FAKETIME,
        LOOP_DISKS,
        REGIONS,
        THREE_REGIONS,
        ZONES,
        MACHINES,
        OTHER_BUILD
    }

    private final Needs needs;
    private final String description;

    FaultKind(Needs needs, String description) {
        this.needs = needs;
        this.description = description;
    }

    public Needs needs() {
        return needs;
    }

    public String description() {
        return description;
    }

    /// The name on the command line, such as `kill-leader`.
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Whether the other fault may overlap this one. Restarting a control plane waits until it has
    /// a leader, but peers that were killed with it or cut off from it return only afterwards.
    public boolean mayMeet(FaultKind other) {
        boolean noControlPlane =
                this == KILL_EVERYTHING || this == KILL_CONTROL_PLANES || this == HALVES;
        // Without a control plane, versions follow a node's monotonic clock by design.
        boolean losesTime =
                this == CLOCK_DRIFT
                        && (other == KILL_CONTROL_LEADER || other == PAUSE_CONTROL_LEADER);
        return !destroys()
                && !isTimed()
                // A second failed node would excuse a leader that stays on its hung disk.
                && this != DISK_HUNG
                && !losesTime
                && needs != Needs.ZONES
                && !(noControlPlane && other == KILL_CONTROL_LEADER);
    }

    /// Whether the fault hits a healthy cluster alone, and outlasts the time allowed for failover.
    /// That time needs an otherwise idle machine, so `all` omits these faults.
    public boolean isTimed() {
        return this == TIMED_KILL
                || this == TIMED_PAUSE
                || this == TIMED_FOLLOWER_CUT
                || this == OVERLOAD
                || boundsLatency();
    }

    /// Whether latency and errors during this timed fault are checked.
    public boolean boundsLatency() {
        return this == TIMED_SLOW_SYNC || this == TIMED_STUTTER || this == TIMED_RESTART;
    }

    /// Whether the fault adds or removes replicas of a global table.
    public boolean changesMembership() {
        return name().startsWith("REPLICA_");
    }

    /// How many of a partition's three replicas the fault may disable at once; two leave no quorum.
    public int replicasLost() {
        return switch (this) {
            case KILL_CONTROL_LEADER,
                    KILL_CONTROL_PLANES,
                    KILL_ROUTER,
                    PAUSE_CONTROL_LEADER,
                    PAUSE_ROUTER,
                    CONTROL_CUT_OFF,
                    PACKET_LOSS,
                    PACKET_DELAY,
                    SPLIT,
                    MERGE,
                    TRANSFER,
                    MOVE,
                    DRAIN,
                    DRAIN_OUT,
                    MAINTENANCE,
                    ARCHIVE_OUTAGE,
                    OVERLOAD,
                    REGION_CUT,
                    REGION_SLOW ->
                    0;
            case KILL_MAJORITY,
                    KILL_ALL_NODES,
                    KILL_EVERYTHING,
                    PAUSE_MAJORITY,
                    ROLLING_RESTART,
                    COPY_DISTURBED,
                    MACHINE_REVERT_OUTAGE,
                    MACHINE_TAKE_OVER,
                    REJOIN,
                    DISK_OUTAGE,
                    POWER_CUT_ALL,
                    HALVES,
                    BRIDGE ->
                    2;
            // The leader stays in place but is unreachable for clients. Direct clients have no
            // address book, and so do not find a machine that has moved.
            case PEERS_ONLY, MACHINE_MOVE -> 2;
            default -> 1;
        };
    }

    /// Whether the fault destroys a replica's data. Such a fault must not run while another replica
    /// may lack that data too.
    public boolean destroys() {
        return switch (this) {
            case WIPE,
                    MACHINE_WIPE,
                    MACHINE_REVERT,
                    MACHINE_REVERT_OUTAGE,
                    MACHINE_TAKE_OVER,
                    COPY_SLOW,
                    COPY_DISTURBED,
                    TORN_LOG,
                    FLIPPED_LOG,
                    FLIPPED_JOURNAL,
                    LOST_LOG,
                    FLIPPED_TABLE ->
                    true;
            default -> false;
        };
    }

    @Override
    public String toString() {
        return word();
    }

    /// The kinds that `--faults` accepts: all but the upgrade and the TLS rollout, which have their
    /// own sequences and options.
    public static List<FaultKind> choice() {
        return Arrays.stream(values())
                .filter(kind -> kind != UPGRADE && kind != TLS_ROLLOUT)
                .toList();
    }

    /// Parses `all`, `none`, or comma-separated names. A name may be a prefix, such as `kill`, and
    /// `-name` removes kinds listed before it.
    ///
    /// @throws InvalidArgumentException if a name matches no fault
    public static List<FaultKind> parse(String text) {
        LinkedHashSet<FaultKind> kinds = new LinkedHashSet<>();
        for (String part : text.split(",", -1)) {
            String word = part.strip().toLowerCase(Locale.ROOT);
            if (word.equals("none")) {
                continue;
            }
            boolean out = word.startsWith("-");
            String name = out ? word.substring(1) : word;
            List<FaultKind> named =
                    choice().stream()
                            .filter(kind ->
                                    (name.equals("all") && !kind.isTimed())
                                            || kind.word().equals(name)
                                            || kind.word().startsWith(name + "-"))
                            .toList();
            if (named.isEmpty()) {
                throw new InvalidArgumentException(
                        "faults: '"
                                + part
                                + "' is not a known fault; valid names: all, none, "
                                + choice().stream()
                                        .map(FaultKind::word)
                                        .collect(Collectors.joining(", ")));
            }
            if (out) {
                named.forEach(kinds::remove);
            } else {
                kinds.addAll(named);
            }
        }
        return new ArrayList<>(kinds);
    }
}
