package io.kvasir.routing.limit;

import io.kvasir.model.error.RequestFailure;
import java.util.Optional;

/// One part's share of an [Allowance], over all its attempts. Not thread-safe.
public final class PartAllowance {
    private static final int RETRY_BYTES = 1024;

    private final Allowance allowance;
    private int bytesMax;
    private int wantedBytes;
    private int takenBytes;
    private boolean hasFailed;

    public PartAllowance(Allowance allowance) {
        this(allowance, allowance.partBytes());
    }

    /// @param bytesMax the limit of the first attempt; 0 for none
    public PartAllowance(Allowance allowance, int bytesMax) {
        this.allowance = allowance;
        this.bytesMax = bytesMax;
        this.wantedBytes = bytesMax;
    }

    /// Must be called before each attempt.
    ///
    /// @return the failure with which the part must end instead, if there is no memory
    public Optional<RequestFailure> take() {
        if (takenBytes == wantedBytes) {
            return Optional.empty();
        }
        Optional<RequestFailure> failure = allowance.take(wantedBytes);
        takenBytes = failure.isEmpty() ? wantedBytes : 0;
        return failure;
    }

    /// The limit to send.
    public int bytesMax() {
        return bytesMax;
    }

    /// Raises the limit for the next attempt, because the node has omitted a result of this size.
    public void omitted(int bytes) {
        received(0);
        wantedBytes = bytes;
        bytesMax = Allowance.limitFor(bytes);
    }

    /// Lowers the limit after a failed attempt, so that requests for a partition that is
    /// unavailable do not keep memory from others.
    public void failed() {
        hasFailed = true;
        if (takenBytes > RETRY_BYTES) {
            allowance.release(takenBytes - RETRY_BYTES);
            takenBytes = RETRY_BYTES;
            wantedBytes = RETRY_BYTES;
            bytesMax = RETRY_BYTES;
        }
    }

    public boolean hasFailed() {
        return hasFailed;
    }

    public void received(int bytes) {
        allowance.settle(takenBytes, bytes);
        takenBytes = 0;
    }
}
