package io.kvasir.routing.transaction;

/// A token bucket for one coordinator's retries after conflicts. New transactions fill it, so
/// contention cannot multiply the load on partitions.
final class RetryBudget {
    static final int RETRIES_MAX = 256;
    static final int TRANSACTIONS_PER_RETRY = 2;
    private static final int TOKENS_MAX = RETRIES_MAX * TRANSACTIONS_PER_RETRY;

    private int tokens = TOKENS_MAX;

    synchronized void onTransaction() {
        tokens = Math.min(TOKENS_MAX, tokens + 1);
    }

    synchronized boolean tryRetry() {
        if (tokens < TRANSACTIONS_PER_RETRY) {
            return false;
        }
        tokens -= TRANSACTIONS_PER_RETRY;
        return true;
    }
}
