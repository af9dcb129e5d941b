package io.kvasir.replication.ratis;

import io.kvasir.model.Safeguard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.ThreadPool;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The Ratis properties for a [RatisConfig]. Most of Ratis's defaults suit a few large groups;
/// these suit hundreds of small ones. Every safety-relevant override has a comment with its reason.
final class RatisSettings {
    /// A generous bound on Ratis's overhead per entry: ids, term, index and tags.
    static final int ENTRY_OVERHEAD_BYTES = 4096;

    /// An entry must fit into one RPC.
    static final int ENTRY_BYTES_LIMIT = 16 << 20;

    private static final int BUFFER_HEADROOM_BYTES = 64 << 10;

    /// Ratis closes the server after a longer process pause. That is unnecessary: a leader steps
    /// down within seconds, and every read and write needs a majority.
    private static final Duration JVM_PAUSE_FATAL = Duration.ofDays(365);

    private static final Duration RETRY_CACHE_EXPIRY = Duration.ofSeconds(5);
    private static final Duration REQUEST_TIMEOUT_MIN = Duration.ofSeconds(3);
    private static final Duration STAGING_TIMEOUT_MIN = Duration.ofSeconds(10);
    private static final Duration PAUSE_NOTICED = Duration.ofSeconds(1);

    private RatisSettings() {}

    /// @param scanned an empty directory. Ratis opens every group in its storage directory when the
    ///   server is built, but Kvasir opens groups explicitly
    static RaftProperties of(RatisConfig config, Path scanned) {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.rpc.type", KvasirRpcType.class.getName());
        RaftServerConfigKeys.setStorageDir(properties, List.of(scanned.toFile()));
        transport(properties, config);
        timing(properties, config);
        threads(properties);
        log(properties, config);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
        // The retry cache is never hit, because each append has its own call id.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, time(RETRY_CACHE_EXPIRY));
        // Reads never go through Ratis: its linearizable reads can be stale.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, false);
        return properties;
    }

    private static void transport(RaftProperties properties, RatisConfig config) {
        GrpcConfigKeys.Server.setHost(properties, config.listenHost());
        GrpcConfigKeys.Server.setPort(properties, config.listenPort());
        // A cached pool with a size above 0 would run only ONE thread.
        GrpcConfigKeys.Server.setAsyncRequestThreadPoolCached(properties, true);
        GrpcConfigKeys.Server.setAsyncRequestThreadPoolSize(properties, 0);
        GrpcConfigKeys.setMessageSizeMax(
                properties, SizeInBytes.valueOf(logEntryBytes(config) + (4L << 20)));
    }

    private static void timing(RaftProperties properties, RatisConfig config) {
        Duration min = config.electionTimeoutMin();
        Duration max = config.electionTimeoutMax();
        Rpc.setTimeoutMin(properties, time(min));
        Rpc.setTimeoutMax(properties, time(max));
        // A wide, early range: after a full restart many groups hold elections at once.
        Rpc.setFirstElectionTimeoutMin(properties, time(min.dividedBy(2)));
        Rpc.setFirstElectionTimeoutMax(properties, time(max));
        Rpc.setRequestTimeout(properties, time(longer(REQUEST_TIMEOUT_MIN, max)));
        RaftServerConfigKeys.setStagingTimeout(
                properties, time(longer(STAGING_TIMEOUT_MIN, max.multipliedBy(5))));
        RaftServerConfigKeys.setSleepDeviationThreshold(
                properties, time(longer(PAUSE_NOTICED, min)));
        RaftServerConfigKeys.setCloseThreshold(properties, time(JVM_PAUSE_FATAL));
        // The default sleeps uninterruptibly for up to 5 s before it retries a follower.
        Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,50, 500ms,1000000");
    }

    private static void threads(RaftProperties properties) {
        ThreadPool.setProxyCached(properties, true);
        ThreadPool.setProxySize(properties, 0);
        ThreadPool.setServerCached(properties, true);
        ThreadPool.setServerSize(properties, 0);
        ThreadPool.setClientCached(properties, true);
        ThreadPool.setClientSize(properties, 0);
    }

    private static void log(RaftProperties properties, RatisConfig config) {
        int entryBytes = logEntryBytes(config);
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(entryBytes));
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(writeBufferBytes(config)));
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(config.segmentBytes()));
        // In addition to the open segment. Long-lived entries cause full garbage collections.
        Log.setSegmentCacheNumMax(properties, 1);
        Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(4L << 20));
        // Preallocating with zeros would write every byte twice.
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf(0));
        Log.setQueueElementLimit(properties, 1024);
        Log.setQueueByteLimit(properties, SizeInBytes.valueOf(8L << 20));
        // Each purge names its index, and follows a flush: see FlushSchedule.
        Log.setPurgeGap(properties, 1);
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgePreservationLogNum(properties, 0);
        Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // The default appends one more entry for each commit.
        Log.setLogMetadataEnabled(properties, false);
        // The default appends entries on another thread, after the leader's term was checked: see
        // GroupGate.
        Log.setAppendEntriesComposeEnabled(properties, Safeguard.APPEND_GATE.isOff());
        // Otherwise Ratis truncates a segment after a single failed read. LogScan has already
        // removed a torn end.
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
        // Either would acknowledge entries that are not on disk.
        Log.setAsyncFlushEnabled(properties, false);
        Log.setUnsafeFlushEnabled(properties, Safeguard.LOG_SYNC.isOff());
        // The state machine pulls snapshots itself.
        Log.Appender.setInstallSnapshotEnabled(properties, false);
    }

    static int logEntryBytes(RatisConfig config) {
        return config.entryBytesMax() + ENTRY_OVERHEAD_BYTES;
    }

    /// The size of a buffer that Ratis requires before a log is opened. It is then released.
    private static int writeBufferBytes(RatisConfig config) {
        return logEntryBytes(config) + BUFFER_HEADROOM_BYTES;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
