package io.kvasir.machine.takeover;

/// A loss or risk that a take-over accepts only with its flag.
public enum Consent {
    /// Keys of which no replica survives continue without items.
    EMPTY_PARTITIONS("--allow-empty"),
    /// The control plane is rebuilt although table definitions may be lost.
    TABLE_RISKS("--force"),
    /// Keys that were removed while the survivor was off may become valid again.
    OLD_USERS("--accept-old-users"),
    /// The archive is unreadable, or does not rule out that the cluster runs elsewhere.
    ARCHIVE_DOUBTS("--ignore-archive");

    private final String flag;

    Consent(String flag) {
        this.flag = flag;
    }

    public String flag() {
        return flag;
    }
}
