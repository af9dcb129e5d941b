package io.kvasir.streams.group;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;
import java.util.Optional;

/// A request to lease a group's next available changes.
///
/// @param start where the group begins, if it is new
/// @param limit the maximum number of changes
/// @param maxWait how long to wait if there are no changes
/// @param done the receipt of processed changes to acknowledge, if any
public record TakeChanges(
        GroupName group, Start start, int limit, Duration maxWait, Optional<ByteString> done) {
    public static final int LIMIT_MAX = 1000;
    public static final Duration WAIT_MAX = Duration.ofSeconds(20);

    public TakeChanges {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new InvalidArgumentException(
                    "limit is " + limit + "; it must be 1 to " + LIMIT_MAX);
        }
        if (maxWait.isNegative() || maxWait.compareTo(WAIT_MAX) > 0) {
            throw new InvalidArgumentException(
                    "wait_ms is "
                            + maxWait.toMillis()
                            + "; it must be 0 to "
                            + WAIT_MAX.toMillis());
        }
    }

    /// The start position of a new group.
    public enum Start {
        /// The oldest retained change.
        BEGINNING,
        /// The next change to be made.
        NOW
    }
}
