package io.kvasir.model.table;

/// The time to live (TTL) status of a table.
public enum TtlStatus {
    /// No item expires. If the settings name an attribute anyway, they predate TTL support and it
    /// must be set again.
    DISABLED,
    /// New items expire; existing items are still being backfilled.
    ENABLING,
    ENABLED,
    /// Some partitions still expire items.
    DISABLING;

    /// Whether TTL is enabled or being enabled.
    public boolean isOn() {
        return this == ENABLING || this == ENABLED;
    }

    /// Whether TTL is being enabled or disabled.
    public boolean isInProgress() {
        return this == ENABLING || this == DISABLING;
    }
}
