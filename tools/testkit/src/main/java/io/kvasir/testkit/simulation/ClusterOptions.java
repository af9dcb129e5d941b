package io.kvasir.testkit.simulation;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/// Timing and fault settings of the simulated replicated log. Delays are uniformly distributed
/// between zero and their maximum.
///
/// @param electionTimeout a follower starts an election after one to two timeouts without leader
///   contact; a leader steps down after two without a response from a majority
/// @param submitDelayMax the maximum delay between an append and its insertion in the leader's log,
///   so in-flight appends can be reordered, and the leader can lose and regain its leadership
/// @param syncDelayMax the maximum delay until the leader's own log is durable; an earlier crash
///   loses the entry
/// @param rejectedShare the fraction of appends that are rejected although the replica is the
///   leader
/// @param unknownShare the fraction of appends that report an unknown outcome although they are
///   appended
/// @param duplicatedShare the fraction of appends that reach the log twice
/// @param lostMessageShare the fraction of messages between replicas that are dropped
/// @param flushInterval the time between calls of `StateMachine.flush`
/// @param preservedEntries the number of entries kept in the log below the flushed position, for
///   lagging followers
/// @param readIndexConfirmed false deliberately breaks the read barrier: it passes whenever the
///   replica believes that it is the leader
/// @param logSynced false deliberately breaks the log: an entry counts as stored before it is
///   durable
@RecordBuilder
public record ClusterOptions(
        Duration electionTimeout,
        Duration heartbeatInterval,
        Duration messageDelayMax,
        Duration submitDelayMax,
        Duration syncDelayMax,
        Duration applyDelayMax,
        double rejectedShare,
        double unknownShare,
        double duplicatedShare,
        double lostMessageShare,
        Duration flushInterval,
        int preservedEntries,
        int entryBytesMax,
        boolean readIndexConfirmed,
        boolean logSynced)
        implements ClusterOptionsBuilder.With {
    public static final ClusterOptions DEFAULT =
            new ClusterOptions(
                    Duration.ofMillis(1_000),
                    Duration.ofMillis(250),
                    Duration.ofMillis(4),
                    Duration.ofMillis(1),
                    Duration.ofMillis(2),
                    Duration.ofMillis(1),
                    0.01,
                    0.005,
                    0,
                    0.005,
                    Duration.ofMillis(700),
                    20,
                    1 << 20,
                    true,
                    true);

    /// Disables fault injection, for tests of normal operation.
    public ClusterOptions calm() {
        return withAppendShares(0, 0, 0).withLostMessageShare(0);
    }

    public ClusterOptions withAppendShares(double rejected, double unknown, double duplicated) {
        return withRejectedShare(rejected)
                .withUnknownShare(unknown)
                .withDuplicatedShare(duplicated);
    }

    /// Sets how quickly logs are purged. Small values force lagging followers to install a
    /// snapshot.
    public ClusterOptions withFlushes(Duration interval, int preserved) {
        return withFlushInterval(interval).withPreservedEntries(preserved);
    }
}
