package io.kvasir.client.transport;

import org.jspecify.annotations.Nullable;

/// The region of a request's sequential attempts. Idempotency tokens are regional, so a write stays
/// in the region where an attempt may have had an effect.
public final class Route {
    private Failover.@Nullable Region last;
    private boolean isPinned;

    /// Sends all later attempts to the region of the last one.
    public synchronized void pin() {
        isPinned = true;
    }

    synchronized Failover.Region next(Failover regions) {
        if (last == null || !isPinned) {
            last = regions.choose();
        }
        return last;
    }
}
