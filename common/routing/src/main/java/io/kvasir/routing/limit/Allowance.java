package io.kvasir.routing.limit;

import io.kvasir.model.error.RequestFailure;
import java.util.Optional;

/// The memory that one request may fill with the nodes' responses. Thread-safe, and never waits.
///
/// A response's size is not known before it is read, and reserving the largest possible would admit
/// few requests. So each *part* of a request (a key, a page of one partition, a write's returned
/// attributes) takes [#partBytes] and sends that as a limit. A node omits a larger result and
/// reports its size, without applying the write or charging the read. The part then takes that
/// size, and is sent again.
public interface Allowance {
    Allowance UNLIMITED = new Allowance() {};

    /// The limit of a part's first attempt; 0 for none.
    default int partBytes() {
        return 0;
    }

    /// Reserves memory for a part that is about to be sent.
    ///
    /// @return the failure with which the part must end instead, if there is no memory
    default Optional<RequestFailure> take(long bytes) {
        return Optional.empty();
    }

    /// Replaces what a part has taken with what it has received, which an older node does not
    /// limit.
    default void settle(long takenBytes, long receivedBytes) {}

    /// Gives taken bytes back, and with them all memory that was reserved in advance.
    default void release(long takenBytes) {}

    /// The limit for a result of this size: the next power of two, so that similar requests have
    /// equal limits and can share a call, and an item that keeps growing is soon read.
    static int limitFor(int bytes) {
        return Integer.highestOneBit(bytes) << 1;
    }
}
