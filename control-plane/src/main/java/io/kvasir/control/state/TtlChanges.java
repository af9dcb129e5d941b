package io.kvasir.control.state;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TtlStatus;

/// The evaluation of TTL changes. A change produces new table rules and is in progress until all
/// partitions have applied them.
final class TtlChanges {
    private TtlChanges() {}

    /// @param settings the settings after the change
    static TableEntry applied(TableEntry entry, TableChange change, TableSettings settings) {
        Table table = entry.table();
        TableEntry changed = entry.with(table.with(settings));
        boolean wasOn = table.expiry().isOn();
        boolean isNamed = change.timeToLiveAttribute().isPresent();
        boolean isOn = settings.timeToLiveAttribute().isPresent() && (wasOn || isNamed);
        boolean isSame =
                settings.timeToLiveAttribute().equals(table.settings().timeToLiveAttribute());
        if (isOn && !(wasOn && isSame)) {
            return changed.withTtlStatus(TtlStatus.ENABLING, entry.rulesVersion() + 1);
        }
        if (isOn && settings.returnsExpired() != table.settings().returnsExpired()) {
            return changed.withTtlStatus(TtlStatus.ENABLING, entry.expirySince());
        }
        return wasOn && !isOn ? changed.withTtlStatus(TtlStatus.DISABLING, 0) : changed;
    }
}
