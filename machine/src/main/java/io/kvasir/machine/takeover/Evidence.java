package io.kvasir.machine.takeover;

/// The facts that show whether a survivor is up to date. One that was off has missed all changes
/// since, such as the removal of a key, and cannot notice that by itself. Its clock is no evidence,
/// because a virtual machine can resume with its memory.
///
/// @param users the survivor's own copy
public record Evidence(UsersCopy users, ArchiveState archive) {
    /// The [TakeOverRequest#usersVersion] with which the archive's users replace all other copies.
    static final long ABOVE_ALL_COPIES = Long.MAX_VALUE;

    /// The version that a new control plane's users must reach; 0 if the survivors' copies suffice.
    long requiredUsers() {
        if (overridesAbandonedUsers()) {
            return ABOVE_ALL_COPIES;
        }
        return archive.users().version() > users.version() ? archive.users().version() : 0;
    }

    /// Whether a survivor may have users of an abandoned history (decision 62), which would win by
    /// their version. This is false if the own copy is later than all that the archive has.
    boolean overridesAbandonedUsers() {
        UsersCopy archived = archive.users();
        return archived.version() > 0
                && archive.abandonedUsers().stream()
                        .filter(each ->
                                each.version() >= archived.version() && !each.equals(archived))
                        .anyMatch(each -> archived.covers(users) || each.covers(users));
    }

    /// Whether the take-over will have the newest users.
    boolean vouchesForUsers() {
        long archived = archive.users().version();
        return archive.successors().isEmpty()
                && archived > 0
                && (archived >= users.version() || overridesAbandonedUsers());
    }
}
