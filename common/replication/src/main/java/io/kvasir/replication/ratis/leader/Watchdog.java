package io.kvasir.replication.ratis.leader;

/// Raft's CheckQuorum rule: a leader steps down if no majority responds. Ratis checks this only
/// while nothing is written, so a trickle of writes would keep an isolated leader forever.
public final class Watchdog {
    private final long silenceNanosMax;
    private final long repeatNanos;
    private long term;
    private long termNanos;
    private long reportedNanos;

    public Watchdog(long electionTimeoutMaxNanos) {
        silenceNanosMax = 2 * electionTimeoutMaxNanos;
        repeatNanos = electionTimeoutMaxNanos;
    }

    /// @param leadingTerm the term in which this replica is the leader; 0 if it is not
    /// @param silentNanos the time since a majority responded, at most since it became the leader
    /// @return whether to step down now; true at most once per election timeout
    public boolean stepsDown(long leadingTerm, long silentNanos, long nowNanos) {
        if (leadingTerm != term) {
            term = leadingTerm;
            termNanos = nowNanos;
            reportedNanos = nowNanos - repeatNanos;
        }
        if (term == 0
                || silentNanos <= silenceNanosMax
                || nowNanos - termNanos <= silenceNanosMax
                || nowNanos - reportedNanos < repeatNanos) {
            return false;
        }
        reportedNanos = nowNanos;
        return true;
    }
}
