package io.kvasir.control.app;

import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.MergeLimits;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.Role;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.Exposure;
import io.kvasir.runtime.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The configuration of one control plane.
///
/// @param id member name: 1 to 63 characters of `a-z 0-9 -`
/// @param host address to bind
/// @param grpcPort,raftPort,adminPort 0 picks a free port, if this is the only member
/// @param data private directory for the identity, log and snapshot
/// @param peers all members, including this one; empty for a single member
/// @param replicationFactor replicas per partition
/// @param initialNodes nodes that must be alive before the initial partitions are created
/// @param initialPartitions number of initial partitions; 0 means one per node
/// @param nodeDeadAfter a node without a heartbeat for longer counts as dead
/// @param electionTimeoutMin,electionTimeoutMax of the control plane's own Raft group
/// @param elastic thresholds for automatic splits, merges and rebalancing
/// @param enforceCapacity the throughput limits to enforce for tables without an overriding tag
/// @param users the users file; if present, the console requires a login
/// @param auditFile receives the console's denials; empty for standard error
/// @param consoleData whether the console may access items although there are no users
/// @param consoleTableChanges whether the console's data access includes changing and deleting
///   tables
/// @param holdLevel whether the cluster level rises only on an operator's command
/// @param overridable the source of these settings, if `cluster-config` is on
public record ControlPlaneConfig(
        String id,
        String host,
        int grpcPort,
        int raftPort,
        int adminPort,
        Path data,
        List<Peer> peers,
        int replicationFactor,
        int initialNodes,
        int initialPartitions,
        Duration nodeDeadAfter,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        ElasticLimits elastic,
        Enforcement enforceCapacity,
        TlsConfig tls,
        Optional<Path> users,
        Optional<Path> auditFile,
        ZonePolicy zones,
        boolean consoleData,
        boolean consoleTableChanges,
        boolean holdLevel,
        Optional<Settings> overridable) {
    static final int MEMBERS_MAX = 7;
    private static final int ACTIONS_PER_ROUND_MAX = 64;

    /// A control plane's id and advertised addresses, each `host:port`.
    public record Peer(String id, String grpcAddress, String raftAddress) {
        /// Parses `id@grpc-host:port/raft-host:port`.
        ///
        /// @throws SettingsException if the text does not have that form
        public static Peer parse(String text) {
            int at = text.indexOf('@');
            int slash = text.indexOf('/', at + 1);
            if (at < 1 || slash < 0 || slash == text.length() - 1) {
                throw new SettingsException(
                        "peer '" + text + "' must have the form id@grpc-host:port/raft-host:port");
            }
            return new Peer(
                    text.substring(0, at),
                    text.substring(at + 1, slash),
                    text.substring(slash + 1));
        }

        @Override
        public String toString() {
            return id + "@" + grpcAddress + "/" + raftAddress;
        }
    }

    public ControlPlaneConfig {
        peers = List.copyOf(peers);
        new NodeId(id);
        if (peers.size() > MEMBERS_MAX) {
            throw new InvalidArgumentException(
                    "peers: " + peers.size() + " given; the limit is " + MEMBERS_MAX);
        }
        if (zones.isStretched() && replicationFactor != ZonePolicy.REGIONS) {
            throw new InvalidArgumentException(
                    "replication-factor is "
                            + replicationFactor
                            + "; with regions it must be "
                            + ZonePolicy.REGIONS);
        }
        String self = id;
        if (!peers.isEmpty() && peers.stream().noneMatch(peer -> peer.id().equals(self))) {
            throw new InvalidArgumentException(
                    "peers must name this control plane too, and '" + id + "' is not among them");
        }
        if (peers.stream().map(Peer::id).distinct().count() != peers.size()) {
            throw new InvalidArgumentException(
                    "peers: two entries have the same id; ids must be unique");
        }
        limits(replicationFactor, initialNodes, initialPartitions, elastic);
    }

    /// Reads the component's settings. The caller must reject unknown ones.
    ///
    /// @throws SettingsException if a setting is invalid
    public static ControlPlaneConfig from(Settings settings) {
        settings.rejectBlank("users");
        int replicationFactor = settings.integer("replication-factor", 3, 1, 7);
        return new ControlPlaneConfig(
                settings.text("id", "cp1"),
                settings.text("host", "127.0.0.1"),
                settings.port("grpc-port", 7500),
                settings.port("raft-port", 7501),
                settings.port("http-port", 7502),
                settings.path("data", Path.of("data", "control-plane")),
                settings.list("peers", List.of()).stream().map(Peer::parse).toList(),
                replicationFactor,
                settings.integer("initial-nodes", replicationFactor, replicationFactor, 10_000),
                settings.integer(
                        "initial-partitions", 0, 0, PlacementLimits.INITIAL_PARTITIONS_MAX),
                settings.duration("node-dead-after", Duration.ofSeconds(5)),
                settings.duration("election-timeout-min", Duration.ofSeconds(1)),
                settings.duration("election-timeout-max", Duration.ofSeconds(2)),
                elastic(settings),
                Enforcement.parse(
                        "setting enforce-capacity",
                        ClusterSetting.ENFORCE_CAPACITY.text(settings, "off")),
                TlsConfig.forMember(settings),
                settings.optionalPath("users"),
                settings.optionalPath("audit-file"),
                new ZonePolicy(
                        settings.list("regions", List.of()), settings.text("leader-zone", "")),
                settings.flag("console-data", false),
                settings.flag("console-table-changes", false),
                settings.flag("hold-level", false),
                ClusterSetting.overridable(settings));
    }

    private static ElasticLimits elastic(Settings settings) {
        ElasticLimits defaults = ElasticLimits.DEFAULT;
        return new ElasticLimits(
                ClusterSetting.AUTOMATIC_SPLIT.flag(settings, defaults.automaticSplit()),
                ClusterSetting.AUTOMATIC_BALANCE.flag(settings, defaults.automaticBalance()),
                ClusterSetting.SPLIT_SIZE.bytes(settings, defaults.splitBytes()),
                ClusterSetting.SPLIT_READ_UNITS.integer(settings, (int) defaults.splitReadUnits()),
                ClusterSetting.SPLIT_WRITE_UNITS.integer(
                        settings, (int) defaults.splitWriteUnits()),
                ClusterSetting.SPLIT_SETTLE.duration(settings, defaults.splitSettle()),
                ClusterSetting.REPAIR_AFTER.duration(settings, defaults.repairAfter()),
                ClusterSetting.MOVES_MAX.integer(settings, defaults.movesMax()),
                new MergeLimits(
                        ClusterSetting.AUTOMATIC_MERGE.flag(settings, defaults.merge().automatic()),
                        ClusterSetting.MERGE_SIZE.bytes(settings, defaults.merge().bytesMax()),
                        ClusterSetting.MERGE_AFTER.duration(settings, defaults.merge().after())));
    }

    /// Whether the console requires a login.
    boolean hasUsers() {
        return users.isPresent() || overridable.isPresent();
    }

    public Exposure exposure() {
        return new Exposure(host, Role.MEMBER, tls, !hasUsers());
    }

    PlacementLimits limits() {
        return limits(replicationFactor, initialNodes, initialPartitions, elastic);
    }

    private static PlacementLimits limits(
            int replicationFactor, int initialNodes, int initialPartitions, ElasticLimits elastic) {
        return new PlacementLimits(
                replicationFactor, initialNodes, initialPartitions, ACTIONS_PER_ROUND_MAX, elastic);
    }
}
