package io.kvasir.node.app;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.TlsConfig;
import io.kvasir.runtime.trace.TracingConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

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
        TracingConfig tracing) {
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
        public static final Memory DEFAULT = new Memory(256L << 20, 96L << 20, 64L << 20);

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
    public record Timing(
            Duration heartbeat, Duration stalenessMax, Duration electionMin, Duration electionMax) {
        public static final Timing DEFAULT =
                new Timing(
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2));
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
                new Memory(
                        settings.bytes("block-cache", Memory.DEFAULT.blockCacheBytes()),
                        settings.bytes("write-buffer", Memory.DEFAULT.writeBufferBytes()),
                        settings.bytes("item-cache", Memory.DEFAULT.itemCacheBytes())),
                new Timing(
                        settings.duration("heartbeat", Timing.DEFAULT.heartbeat()),
                        settings.duration("staleness-max", Timing.DEFAULT.stalenessMax()),
                        settings.duration("election-timeout-min", Timing.DEFAULT.electionMin()),
                        settings.duration("election-timeout-max", Timing.DEFAULT.electionMax())),
                settings.bytes("copy-rate", COPY_BYTES_PER_SECOND_DEFAULT),
                settings.bytes("change-logs-max", 0),
                TlsConfig.forMember(settings),
                TracingConfig.forNode(settings));
    }
}
