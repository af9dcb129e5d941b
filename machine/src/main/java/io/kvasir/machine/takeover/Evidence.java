package io.kvasir.machine.takeover;

import java.time.Duration;
import java.util.Optional;

/// The facts that show whether a survivor is up to date. One that was off has missed all changes
/// since, such as the removal of a key, and cannot notice that by itself.
///
/// @param users the survivor's own copy
/// @param withoutLeader the time since the survivor last reached the control plane's leader; empty
///   unless it has been running ever since
public record Evidence(UsersCopy users, Optional<Duration> withoutLeader, ArchiveState archive) {
    /// A survivor cannot tell whether the leader was lost, or only cut off from it. This limits the
    /// time in which it may have missed a change.
    static final Duration WITHOUT_LEADER_MAX = Duration.ofMinutes(15);

    boolean archiveHasNewerUsers() {
        return archive.users().version() > users.version();
    }

    /// Whether the take-over will have the newest users.
    boolean vouchesForUsers() {
        long archived = archive.users().version();
        return (archived > 0 && archived >= users.version())
                || withoutLeader
                        .filter(time -> !time.isNegative())
                        .filter(time -> time.compareTo(WITHOUT_LEADER_MAX) <= 0)
                        .isPresent();
    }
}
