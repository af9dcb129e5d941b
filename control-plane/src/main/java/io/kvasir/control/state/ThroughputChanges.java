package io.kvasir.control.state;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableChangeBuilder;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.ThroughputSettings;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The evaluation of throughput settings. Like capacity, they reach routers with the map and need
/// no new table rules.
final class ThroughputChanges {
    private ThroughputChanges() {}

    /// Applies the throughput changes of global indexes, and records the times of all changes.
    ///
    /// @param before the table before the request
    /// @param entry the table with all other parts of the request applied
    /// @throws InvalidArgumentException if the result is invalid
    static TableEntry applied(Table before, TableEntry entry, TableChange change, Instant at) {
        TableEntry changed = entry;
        for (ThroughputChange each : change.throughput()) {
            if (each.index().isPresent()) {
                Index index = IndexChanges.required(changed.table(), each.index().get(), "update");
                changed =
                        IndexChanges.replaced(
                                changed, index.with(each.appliedTo(index.throughput())));
            }
        }
        check(changed.table());
        return changed.with(changed.table().changedFrom(before, at.truncatedTo(ChronoUnit.MILLIS)));
    }

    /// Returns the change of an update, plus the capacity that a table or index keeps when its auto
    /// scaling ends. A capacity in the update itself has priority.
    static TableChange keepingScaledUnits(Table stored, Command.UpdateTable update) {
        TableChange change = update.change();
        Table scaled = update.scaled().filter(each -> each.id().equals(stored.id())).orElse(stored);
        Optional<Capacity> capacity = change.capacity();
        List<IndexChange> indexes = new ArrayList<>(change.indexes());
        for (Index index : stored.indexes()) {
            Optional<String> name = Optional.of(index.name());
            Capacity now = scaled.index(index.name()).orElse(index).capacity();
            if (change.indexes().stream().noneMatch(each -> each.name().equals(index.name()))) {
                kept(index.capacity(), now, index.throughput(), change, name)
                        .ifPresent(
                                units -> indexes.add(new IndexChange.Update(index.name(), units)));
            }
        }
        if (capacity.isEmpty()) {
            TableSettings own = stored.settings();
            Capacity now = scaled.settings().capacity();
            capacity = kept(own.capacity(), now, own.throughput(), change, Optional.empty());
        }
        return TableChangeBuilder.builder(change).capacity(capacity).indexes(indexes).build();
    }

    /// @return empty if the stored capacity stays
    private static Optional<Capacity> kept(
            Capacity stored,
            Capacity scaled,
            ThroughputSettings before,
            TableChange change,
            Optional<String> index) {
        if (!(stored instanceof Capacity.Provisioned was
                && scaled instanceof Capacity.Provisioned now)) {
            return Optional.empty();
        }
        ThroughputSettings after = before;
        for (ThroughputChange each : change.throughput()) {
            after = each.index().equals(index) ? each.appliedTo(after) : after;
        }
        boolean endsReads = before.readScaling().isEnabled() && !after.readScaling().isEnabled();
        boolean endsWrites = before.writeScaling().isEnabled() && !after.writeScaling().isEnabled();
        Capacity kept =
                new Capacity.Provisioned(
                        (endsReads ? now : was).readUnits(), (endsWrites ? now : was).writeUnits());
        return Optional.of(kept).filter(units -> !units.equals(stored));
    }

    /// @throws InvalidArgumentException if a setting does not fit the table
    static void check(Table table) {
        check("table " + table.name(), table.settings().throughput(), table.settings().capacity());
        for (Index index : table.indexes()) {
            if (!index.isGlobal() && !index.throughput().equals(ThroughputSettings.DEFAULT)) {
                throw new InvalidArgumentException(
                        "local index " + index.name() + " cannot have throughput settings");
            }
            check("index " + index.name(), index.throughput(), index.capacity());
            if (index.isVector() && index.state() != Index.State.DELETING) {
                checkVector(table, index);
            }
        }
    }

    private static void check(String subject, ThroughputSettings settings, Capacity capacity) {

        if (settings.hasAutoScaling() && capacity instanceof Capacity.OnDemand) {
            throw new InvalidArgumentException(
                    "auto scaling requires provisioned capacity, but " + subject + " is on demand");
        }
    }

    private static void checkVector(Table table, Index index) {

        if (table.settings().capacity() instanceof Capacity.Provisioned
                || index.capacity() instanceof Capacity.Provisioned) {
            throw new InvalidArgumentException(
                    "vector index "
                            + index.name()
                            + " requires on-demand capacity (PAY_PER_REQUEST), for itself and its table");
        }
    }
}
