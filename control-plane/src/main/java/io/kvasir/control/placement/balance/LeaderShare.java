package io.kvasir.control.placement.balance;

/// The acceptable range of leaders per node. Within it, counts alone cause no transfer.
record LeaderShare(double least, double most) {
    /// A node may lead this many times the mean number of partitions, and always the mean rounded
    /// up.
    private static final double MOST = 1.1;

    /// A node may lead as little as this fraction of the mean, and always the mean rounded down.
    /// The fraction is low, because a node that leads busy partitions should lead fewer of them.
    private static final double LEAST = 0.5;

    static LeaderShare of(double mean) {
        return new LeaderShare(
                Math.min(Math.floor(mean), mean * LEAST), Math.max(Math.ceil(mean), mean * MOST));
    }

    /// Whether a transfer for another reason keeps the counts in range, or at least no worse.
    boolean mayTransfer(int from, int to) {
        return from > to || (from - 1 >= least && to + 1 <= most);
    }

    /// Whether the counts alone call for a transfer.
    boolean isUneven(int from, int to) {
        return from - to >= 2 && (from > most || to < least);
    }
}
