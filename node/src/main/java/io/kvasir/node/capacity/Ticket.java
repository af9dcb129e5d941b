package io.kvasir.node.capacity;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.Throttling;
import io.kvasir.node.capacity.UnitMeter.Shortage;
import io.kvasir.proto.internal.v1.IndexUnits;
import io.kvasir.proto.v1.IndexScope;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The admission decision for one read or write. An admitted request pays its minimum cost in
/// advance, so that concurrent requests cannot all spend the same units, and settles the rest when
/// it ends. Exactly one of `settle`, `refund` and `countThrottled` ends a ticket.
public final class Ticket {
    /// The advance payment to each global index: the cost of one small entry.
    private static final double INDEX_UNITS = 1;

    private final UnitMeter meter;
    private final double advance;
    private final List<KeyspaceMeter> indexes;

    /// The lack of units that this request met, or null. A request with a shortage pays nothing,
    /// even if it is served because the limit is not enforced. The bucket then behaves just as it
    /// would with enforcement.
    private final @Nullable Shortage shortage;

    /// The item's key or the range's start, for hot key samples; null if it is not sampled.
    private @Nullable ByteString key;

    private @Nullable ByteString rangeEnd;

    private Ticket(
            UnitMeter meter,
            double advance,
            List<KeyspaceMeter> indexes,
            @Nullable Shortage shortage) {
        this.meter = meter;
        this.advance = advance;
        this.indexes = indexes;
        this.shortage = shortage;
    }

    /// Takes the advance from all buckets or from none.
    ///
    /// @param force take it even from empty buckets
    static Ticket issue(UnitMeter meter, double units, List<KeyspaceMeter> indexes, boolean force) {
        Shortage shortage = take(meter, units, force);
        for (int i = 0; shortage == null && i < indexes.size(); i++) {
            shortage = take(indexes.get(i).writes, INDEX_UNITS, force);
            if (shortage != null) {
                new Ticket(meter, units, indexes.subList(0, i), null).refund(false);
            }
        }
        return new Ticket(meter, units, indexes, shortage);
    }

    private static @Nullable Shortage take(UnitMeter meter, double units, boolean force) {
        if (force) {
            meter.take(units);
            return null;
        }
        return meter.tryTake(units);
    }

    /// Names the requested item, so that the ticket's outcome counts for its key.
    public Ticket forItem(ByteString itemKey) {
        key = itemKey;
        return this;
    }

    /// Like [#forItem], for a range read.
    public Ticket forRange(ByteString start, ByteString end) {
        key = start;
        rangeEnd = end;
        return this;
    }

    private void addTo(@Nullable KeySample sample) {
        if (sample == null || key == null) {
            return;
        }
        if (rangeEnd == null) {
            sample.addItem(key);
        } else {
            sample.addRange(key, rangeEnd);
        }
        meter.hotKeys.dirty.set();
    }

    boolean isPaid() {
        return shortage == null;
    }

    public boolean isThrottled() {
        return shortage != null && shortage.enforced();
    }

    /// Ends the ticket of a throttled request.
    ///
    /// @return the limit that throttled it
    public Throttling countThrottled() {
        Shortage cause = Objects.requireNonNull(shortage);
        cause.meter().throttledByLimit.increment();
        addTo(meter.hotKeys.throttled());
        return cause.throttling();
    }

    /// Ends the ticket of a request that was served.
    ///
    /// @param units its cost in the table or index itself
    /// @param inIndexes a write's cost in secondary indexes; local ones use the table's capacity
    public void settle(double units, List<IndexUnits> inIndexes) {
        double own = units;
        for (int i = 0; i < inIndexes.size(); i++) {
            IndexUnits each = inIndexes.get(i);
            own += each.getScope() == IndexScope.LOCAL ? each.getUnits() : 0;
        }
        meter.consume(own);
        addTo(meter.hotKeys.accessed());
        if (shortage != null) {
            shortage.meter().unenforced.increment();
            return;
        }
        meter.take(own - advance);
        for (int i = 0; i < indexes.size(); i++) {
            KeyspaceMeter index = indexes.get(i);
            double cost = 0;
            for (IndexUnits each : inIndexes) {
                cost += each.getIndex().equals(index.index()) ? each.getUnits() : 0;
            }
            index.writes.take(cost - INDEX_UNITS);
        }
    }

    /// Ends the ticket of a request that was not evaluated, and so costs nothing.
    ///
    /// @param overloaded a full queue or a lagging index throttled it
    public void refund(boolean overloaded) {
        if (overloaded) {
            meter.throttledByOverload.increment();
            addTo(meter.hotKeys.throttled());
        }
        if (shortage == null) {
            meter.take(-advance);
            indexes.forEach(index -> index.writes.take(-INDEX_UNITS));
        }
    }
}
