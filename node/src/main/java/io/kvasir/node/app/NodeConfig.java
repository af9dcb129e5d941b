package io.kvasir.node.app;

import com.sun.management.OperatingSystemMXBean;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.Role;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.Exposure;
import io.kvasir.runtime.tls.TlsConfig;
import io.kvasir.runtime.trace.TracingConfig;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The configuration of a storage node.
///
/// @param id the node name, independent of machine and disk
/// @param host the advertised host name or address
/// @param bind the host name or address to bind
/// @param storagePort the storage service's port; 0 picks a free one and reuses it on restart
/// @param raftPort the Raft server's port; 0 as for `storagePort`
/// @param adminPort the port of `/metrics`, `/healthz` and `/readyz`; 0 picks a free one
/// @param data the data directory, exclusive to this process
/// @param zone the failure domain; empty for none
/// @param controlPlanes `host:port` of each control plane; empty if assignments are made manually
/// @param memory the store's cache and buffer sizes
/// @param timing heartbeat, read and election timing
/// @param copyBytesPerSecond the bandwidth limit for outgoing snapshots
/// @param changeLogBytesMax the disk space for retained changes; 0 derives it from the free space
/// @param overridable the source of these settings, if `cluster-config` is on
public record NodeConfig(
        NodeId id,
        String host,
        String bind,
        int storagePort,
        int raftPort,
        int adminPort,
        Path data,
        String zone,
        List<String> controlPlanes,
        Memory memory,
        Timing timing,
        long copyBytesPerSecond,
        long changeLogBytesMax,
        TlsConfig tls,
        TracingConfig tracing,
        Optional<Settings> overridable) {
    private static final int CONTROL_PLANES_MAX = 16;
    private static final int STORAGE_PORT_DEFAULT = 7600;
    private static final int RAFT_PORT_DEFAULT = 7601;
    private static final int HTTP_PORT_DEFAULT = 7602;
    static final long COPY_BYTES_PER_SECOND_DEFAULT = 64L << 20;

    /// @param blockCacheBytes the cache of decompressed blocks; write buffers are charged to it
    /// @param writeBufferBytes the total for all partitions
    /// @param itemCacheBytes the heap cache of frequently read items; 0 disables it
    public record Memory(long blockCacheBytes, long writeBufferBytes, long itemCacheBytes) {
        private static final long MIN = 1 << 20;
        private static final long TOTAL_MIN = 1L << 30;

        /// The JVM's code and threads, network buffers and RocksDB's working memory.
        private static final long OVERHEAD_BYTES = 300L << 20;

        private static final long BLOCK_CACHE_MIN = 256L << 20;
        private static final long WRITE_BUFFER_MAX = 1L << 30;
        private static final long ITEM_CACHE_DEFAULT = 64L << 20;

        /// Reads the sizes, and derives those that are not set from the setting `memory`. A quarter
        /// of it is left to the page cache and to fragmentation.
        ///
        /// @param totalDefault the default of `memory`
        /// @param heapBytes the JVM's heap limit, which the launcher derives from the same setting
        static Memory from(Settings settings, long totalDefault, long heapBytes) {
            long total = settings.bytes("memory", Math.max(TOTAL_MIN, totalDefault));
            if (total < TOTAL_MIN) {
                throw new SettingsException(
                        "memory is " + total + " bytes; it must be at least 1GB");
            }
            long left = total - total / 4 - heapBytes - OVERHEAD_BYTES;
            long cache = settings.bytes("block-cache", Math.max(BLOCK_CACHE_MIN, left));
            return new Memory(
                    cache,
                    settings.bytes(
                            "write-buffer", Math.clamp(cache / 8 * 3, MIN, WRITE_BUFFER_MAX)),
                    settings.bytes("item-cache", Math.max(ITEM_CACHE_DEFAULT, heapBytes / 32)));
        }

        /// The launcher knows whether the node has a container to itself. Otherwise other servers
        /// may share the machine.
        private static long totalDefault() {
            OperatingSystemMXBean system =
                    ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
            return Long.getLong("kvasir.memory-default", system.getTotalMemorySize() / 4);
        }

        public Memory {
            if (writeBufferBytes < MIN || blockCacheBytes < writeBufferBytes) {
                throw new InvalidArgumentException(
                        "block-cache is "
                                + blockCacheBytes
                                + " bytes; it must be at least write-buffer, which is "
                                + writeBufferBytes
                                + " and must be at least "
                                + MIN);
            }
        }
    }

    /// @param heartbeat the interval between heartbeats
    /// @param stalenessMax the default staleness bound of eventually consistent reads
    /// @param electionMin,electionMax the range of the randomized election timeout
    /// @param scrubPeriod the time between a partition's scrubs; zero for none
    /// @param erasePeriod the time for which deleted data may stay in the store and the Raft logs
    /// @param leaderLeases whether this node's leaders serve strong reads under leases
    public record Timing(
            Duration heartbeat,
            Duration stalenessMax,
            Duration electionMin,
            Duration electionMax,
            Duration scrubPeriod,
            Duration slowRequest,
            boolean leaderLeases,
            Duration erasePeriod) {
        public static final Timing DEFAULT =
                new Timing(
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        Duration.ofDays(7),
                        SlowRequests.THRESHOLD_DEFAULT,
                        false,
                        Duration.ofDays(7));
    }

    public NodeConfig {
        controlPlanes = List.copyOf(controlPlanes);
        if (copyBytesPerSecond < 1) {
            throw new InvalidArgumentException(
                    "copy-rate is " + copyBytesPerSecond + " bytes a second; it must be positive");
        }
        if (controlPlanes.size() > CONTROL_PLANES_MAX) {
            throw new InvalidArgumentException(
                    "control-planes names "
                            + controlPlanes.size()
                            + " addresses; the limit is "
                            + CONTROL_PLANES_MAX);
        }
    }

    /// Reads the node's settings. The caller must reject unknown ones.
    ///
    /// @throws io.kvasir.runtime.settings.SettingsException if a setting is invalid
    public static NodeConfig from(Settings settings) {
        String host = settings.reachableHost("host", "127.0.0.1");
        return new NodeConfig(
                new NodeId(settings.text("id", "node-1")),
                host,
                settings.text("bind", host),
                settings.port("storage-port", STORAGE_PORT_DEFAULT),
                settings.port("raft-port", RAFT_PORT_DEFAULT),
                settings.port("http-port", HTTP_PORT_DEFAULT),
                settings.path("data", Path.of("data", "node")),
                settings.text("zone", ""),
                settings.list("control-planes", List.of("127.0.0.1:7500")),
                Memory.from(settings, Memory.totalDefault(), Runtime.getRuntime().maxMemory()),
                new Timing(
                        settings.duration("heartbeat", Timing.DEFAULT.heartbeat()),
                        ClusterSetting.STALENESS_MAX.duration(
                                settings, Timing.DEFAULT.stalenessMax()),
                        settings.duration("election-timeout-min", Timing.DEFAULT.electionMin()),
                        settings.duration("election-timeout-max", Timing.DEFAULT.electionMax()),
                        ClusterSetting.SCRUB_PERIOD.duration(
                                settings, Timing.DEFAULT.scrubPeriod()),
                        ClusterSetting.SLOW_REQUEST.duration(
                                settings, SlowRequests.THRESHOLD_DEFAULT),
                        ClusterSetting.LEADER_LEASES.flag(settings, false),
                        settings.duration(
                                "erase-period",
                                Timing.DEFAULT.erasePeriod(),
                                Duration.ofSeconds(1),
                                Duration.ofDays(365))),
                ClusterSetting.COPY_RATE.bytes(settings, COPY_BYTES_PER_SECOND_DEFAULT),
                settings.bytes("change-logs-max", 0),
                TlsConfig.forMember(settings),
                TracingConfig.forNode(settings),
                ClusterSetting.overridable(settings));
    }

    public Exposure exposure() {
        return new Exposure(bind, Role.MEMBER, tls, /* lacksUsers= */ false);
    }
}
