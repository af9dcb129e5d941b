package io.kvasir.machine.takeover;

import io.kvasir.proto.internal.v1.ConfigDocument;
import java.time.Instant;

/// The age of a copy of the cluster's users.
///
/// @param version 0 if there is no copy
public record UsersCopy(long version, Instant changedAt) {
    public static final UsersCopy NONE = new UsersCopy(0, Instant.EPOCH);

    public static UsersCopy of(ConfigDocument users) {
        return new UsersCopy(users.getVersion(), Instant.ofEpochMilli(users.getChangedAtMs()));
    }

    /// Whether the other copy may be this one, or an earlier one of its history.
    boolean covers(UsersCopy other) {
        return version >= other.version && !changedAt.isBefore(other.changedAt);
    }
}
