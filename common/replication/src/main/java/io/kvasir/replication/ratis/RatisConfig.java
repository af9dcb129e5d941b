package io.kvasir.replication.ratis;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.ratis.transport.PeerTls;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The configuration of a replication server. All members of a group must agree on `entryBytesMax`,
/// and it must never be lowered, because longer stored entries would become unreadable.
///
/// @param self this process's replica identity, which is also its Raft peer id
/// @param listenHost the address to bind; empty binds all
/// @param listenPort the port to bind; 0 lets the system choose
/// @param directory the log directory, for this server's exclusive use
/// @param electionTimeoutMin,electionTimeoutMax a follower starts an election after a random time
///   in this range without leader contact; the heartbeat interval is about a quarter to half of the
///   minimum
/// @param entryBytesMax the longest entry that `append` accepts
/// @param segmentBytes the size of a log file, which is the unit of purging
/// @param flush the limits that trigger a state machine flush
/// @param kept the log retention for lagging followers
/// @param entryAgeMax the time after which no file holds an entry, whatever the retention; empty
///   for no limit
/// @param installsMax the limit on concurrent snapshot pulls, over all groups
/// @param installPause the initial backoff after a failed snapshot pull; it doubles up to 32 times
///   this value
/// @param stallTimeout how long a hold on the log, and a membership change, last without progress
/// @param appendWait how long an append waits for its outcome after leadership is lost
/// @param tls the transport's certificates; empty means plaintext
/// @param leases whether leaders request leases; replicas always grant them
@RecordBuilder
public record RatisConfig(
        ReplicaId self,
        String listenHost,
        int listenPort,
        Path directory,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        int entryBytesMax,
        int segmentBytes,
        Flush flush,
        Retention kept,
        Optional<Duration> entryAgeMax,
        int installsMax,
        Duration installPause,
        Duration stallTimeout,
        Duration appendWait,
        Optional<PeerTls> tls,
        LocalDisk disk,
        BooleanSupplier leases)
        implements RatisConfigBuilder.With {
    public static final int ENTRY_BYTES_MAX = (1 << 20) - RatisSettings.ENTRY_OVERHEAD_BYTES;

    /// A larger limit, for groups whose members can hold back such entries until all can read them.
    public static final int LARGE_ENTRY_BYTES_MAX = (4 << 20) - RatisSettings.ENTRY_OVERHEAD_BYTES;

    /// Flush triggers: the entries or bytes applied since the last flush, or the elapsed time if
    /// anything was applied.
    public record Flush(long entries, long logBytes, Duration interval) {
        public static final Flush DEFAULT = new Flush(50_000, 64L << 20, Duration.ofMinutes(5));

        public Flush {
            if (entries < 1 || logBytes < 1 || interval.isNegative() || interval.isZero()) {
                throw new InvalidArgumentException(
                        "flush limits must be positive, but are "
                                + entries
                                + " entries, "
                                + logBytes
                                + " bytes, "
                                + interval);
            }
        }
    }

    /// Log retention: the newest entries within both limits, with higher limits for a large state.
    /// A follower that lags further receives a snapshot.
    public record Retention(long entries, long bytes) {
        public static final Retention DEFAULT = new Retention(10_000, 128L << 20);

        public Retention {
            if (entries < 1 || bytes < 1) {
                throw new InvalidArgumentException(
                        "log retention limits must be positive, but are "
                                + entries
                                + " entries, "
                                + bytes
                                + " bytes");
            }
        }
    }

    public RatisConfig {
        if (electionTimeoutMin.toMillis() < 1
                || electionTimeoutMax.compareTo(electionTimeoutMin) <= 0) {
            throw new InvalidArgumentException(
                    "election timeouts must satisfy 0 < min < max, but are "
                            + electionTimeoutMin
                            + " and "
                            + electionTimeoutMax);
        }
        if (entryBytesMax < 1024 || entryBytesMax > RatisSettings.ENTRY_BYTES_LIMIT) {
            throw new InvalidArgumentException(
                    "entryBytesMax is "
                            + entryBytesMax
                            + "; it must be 1024 to "
                            + RatisSettings.ENTRY_BYTES_LIMIT);
        }
        if (installsMax < 1) {
            throw new InvalidArgumentException(
                    "installsMax must be positive, but is " + installsMax);
        }
    }

    /// The defaults: election after 1 to 2 s, entries up to 1 MB.
    public static RatisConfig of(ReplicaId self, String host, int port, Path directory) {
        return new RatisConfig(
                self,
                host,
                port,
                directory,
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                ENTRY_BYTES_MAX,
                4 << 20,
                Flush.DEFAULT,
                Retention.DEFAULT,
                Optional.empty(),
                2,
                Duration.ofSeconds(1),
                Duration.ofSeconds(90),
                Duration.ofSeconds(10),
                Optional.empty(),
                LocalDisk.AMPLE,
                () -> false);
    }

    /// Sets both at once, because each is validated against the other.
    public RatisConfig withElectionTimeouts(Duration min, Duration max) {
        return with().electionTimeoutMin(min).electionTimeoutMax(max).build();
    }

    public RatisConfig withInstalls(int max, Duration pause) {
        return withInstallsMax(max).withInstallPause(pause);
    }
}
