package io.kvasir.model.table;

import io.kvasir.model.error.InvalidArgumentException;

/// The throughput that a table or global index should be ready to serve, in units per second. It is
/// not a limit.
///
/// @param readUnits 0 if not set
/// @param writeUnits 0 if not set
public record WarmThroughput(long readUnits, long writeUnits) {
    public static final WarmThroughput NONE = new WarmThroughput(0, 0);

    /// DynamoDB's initial warm throughput of an on-demand table.
    public static final WarmThroughput ON_DEMAND = new WarmThroughput(12_000, 4_000);

    public WarmThroughput {
        if (readUnits < 0 || writeUnits < 0) {
            throw new InvalidArgumentException(
                    "warm throughput of "
                            + readUnits
                            + " read and "
                            + writeUnits
                            + " write units; neither may be negative");
        }
    }

    /// Returns a copy whose unset values come from `fallback`.
    public WarmThroughput orElse(WarmThroughput fallback) {
        return new WarmThroughput(
                readUnits == 0 ? fallback.readUnits : readUnits,
                writeUnits == 0 ? fallback.writeUnits : writeUnits);
    }

    WarmThroughput max(WarmThroughput other) {
        return new WarmThroughput(
                Math.max(readUnits, other.readUnits), Math.max(writeUnits, other.writeUnits));
    }

    /// Returns the values to report: unset ones default to the provisioned units, or to
    /// [#ON_DEMAND].
    public WarmThroughput effective(Capacity capacity) {
        return orElse(
                switch (capacity) {
                    case Capacity.Provisioned units ->
                            new WarmThroughput(units.readUnits(), units.writeUnits());
                    case Capacity.OnDemand limits -> ON_DEMAND;
                });
    }
}
