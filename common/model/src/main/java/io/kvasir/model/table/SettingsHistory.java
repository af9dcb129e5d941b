package io.kvasir.model.table;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// The times of the latest changes to the settings of a table or global index. A time is empty if
/// no such change was recorded.
///
/// @param increasedAt the latest increase of provisioned units
/// @param decreasedAt the latest decrease of provisioned units
/// @param decreases the number of decreases on the UTC day of `decreasedAt`
/// @param onDemandAt the start of the latest on-demand period; empty if the billing mode never
///   changed
/// @param warmPeak the highest warm throughput that an earlier capacity implied; zeros if none was
///   higher than its successor's
@RecordBuilder
public record SettingsHistory(
        Optional<Instant> increasedAt,
        Optional<Instant> decreasedAt,
        int decreases,
        Optional<Instant> onDemandAt,
        Optional<Instant> tableClassAt,
        Optional<Instant> insightsAt,
        WarmThroughput warmPeak)
        implements SettingsHistoryBuilder.With {
    public static final SettingsHistory NONE =
            new SettingsHistory(
                    Optional.empty(),
                    Optional.empty(),
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    /// Creates a history without a peak of warm throughput.
    public SettingsHistory(
            Optional<Instant> increasedAt,
            Optional<Instant> decreasedAt,
            int decreases,
            Optional<Instant> onDemandAt,
            Optional<Instant> tableClassAt,
            Optional<Instant> insightsAt) {
        this(
                increasedAt,
                decreasedAt,
                decreases,
                onDemandAt,
                tableClassAt,
                insightsAt,
                WarmThroughput.NONE);
    }

    /// Returns the warm throughput to report. As in DynamoDB, less capacity does not lower it.
    public WarmThroughput warm(ThroughputSettings settings, Capacity capacity) {
        return WarmThroughput.NONE.effective(capacity).max(settings.warm()).max(warmPeak);
    }

    SettingsHistory keepingWarm(Capacity before, Capacity after) {
        WarmThroughput next = WarmThroughput.NONE.effective(after);
        WarmThroughput peak = warmPeak.max(WarmThroughput.NONE.effective(before));
        return next.max(peak).equals(next) ? this : withWarmPeak(peak);
    }

    /// Returns the number of decreases on the UTC day of `now`.
    public int decreasesOn(Instant now) {
        Instant day = now.truncatedTo(ChronoUnit.DAYS);
        return decreasedAt.filter(at -> !at.isBefore(day)).isPresent() ? decreases : 0;
    }

    /// @param createdAt the start of the first billing period
    SettingsHistory withCapacity(Capacity before, Capacity after, Instant createdAt, Instant at) {
        boolean isIncrease = false;
        boolean isDecrease = false;
        Optional<Instant> onDemand = onDemandAt;
        if (before instanceof Capacity.Provisioned from
                && after instanceof Capacity.Provisioned to) {
            isIncrease = to.readUnits() > from.readUnits() || to.writeUnits() > from.writeUnits();
            isDecrease = to.readUnits() < from.readUnits() || to.writeUnits() < from.writeUnits();
        } else if (before instanceof Capacity.Provisioned) {
            onDemand = Optional.of(at);
        } else if (after instanceof Capacity.Provisioned) {
            onDemand = Optional.of(onDemandAt.orElse(createdAt));
        }
        return new SettingsHistory(
                isIncrease ? Optional.of(at) : increasedAt,
                isDecrease ? Optional.of(at) : decreasedAt,
                isDecrease ? decreasesOn(at) + 1 : decreases,
                onDemand,
                tableClassAt,
                insightsAt,
                warmPeak);
    }

    SettingsHistory withTableClass(TableClass before, TableClass after, Instant at) {
        return before == after ? this : withTableClassAt(Optional.of(at));
    }

    SettingsHistory withInsights(ThroughputSettings before, ThroughputSettings after, Instant at) {
        return before.insights() == after.insights() ? this : withInsightsAt(Optional.of(at));
    }
}
