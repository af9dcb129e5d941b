package io.kvasir.node.replica;

import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.proposer.SystemCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// The sealing of a partition before it is merged into its left neighbour.
public final class Seals {
    private static final long ENTRY_SECONDS_MAX = 30;

    private Seals() {}

    /// Blocks until the seal is committed.
    ///
    /// @return whether the partition is sealed for this request, by this call or an earlier one
    public static boolean seal(Replica right, SealedSource.Request request)
            throws InterruptedException {
        if (isSealed(right, request)) {
            return true;
        }
        SystemCommand seal =
                SystemCommand.exclusive((state, nowMs, view) ->
                        Merges.seal(state, request.epoch(), request.seal()));
        try {
            right.timers()
                    .await(right.proposer().submit(seal), Duration.ofSeconds(ENTRY_SECONDS_MAX));
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a proposer's reply failed", e);
        }
        return isSealed(right, request);
    }

    public static boolean isSealed(Replica right, SealedSource.Request request) {
        return right.state().merging().equals(Optional.of(request.seal()));
    }
}
