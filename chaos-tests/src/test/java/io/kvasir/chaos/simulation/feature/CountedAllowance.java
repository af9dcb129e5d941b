package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.routing.limit.Allowance;
import java.util.Optional;
import java.util.function.LongPredicate;

/// An allowance that counts what requests take and receive.
final class CountedAllowance implements Allowance {
    private final int partBytes;
    LongPredicate isRefused = _ -> false;
    int refusals;
    long receivedBytes;

    /// The bytes that arrived without having been taken.
    long unreservedBytes;

    CountedAllowance(int partBytes) {
        this.partBytes = partBytes;
    }

    @Override
    public int partBytes() {
        return partBytes;
    }

    @Override
    public Optional<RequestFailure> take(long bytes) {
        if (!isRefused.test(bytes)) {
            return Optional.empty();
        }
        refusals++;
        return Optional.of(RequestFailure.of(ErrorCode.THROTTLED, "no memory"));
    }

    @Override
    public void settle(long takenBytes, long bytes) {
        receivedBytes += bytes;
        unreservedBytes += Math.max(0, bytes - takenBytes);
    }
}
