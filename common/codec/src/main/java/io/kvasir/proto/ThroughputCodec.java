package io.kvasir.proto;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.ContributorInsights;
import io.kvasir.model.table.SettingsHistory;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// The protobuf codec for throughput settings, their changes and the history of settings. Defaults
/// are encoded as absent fields, so a table without these settings has the format of earlier
/// cluster levels.
public final class ThroughputCodec {
    private ThroughputCodec() {}

    static Optional<io.kvasir.proto.v1.ThroughputSettings> toWire(ThroughputSettings settings) {
        if (settings.equals(ThroughputSettings.DEFAULT)) {
            return Optional.empty();
        }
        var wire =
                io.kvasir.proto.v1.ThroughputSettings.newBuilder()
                        .setWarmReadUnits(settings.warm().readUnits())
                        .setWarmWriteUnits(settings.warm().writeUnits())
                        .setInsights(toWire(settings.insights()));
        if (settings.readScaling().isEnabled()) {
            wire.setReadScaling(toWire(settings.readScaling()));
        }
        if (settings.writeScaling().isEnabled()) {
            wire.setWriteScaling(toWire(settings.writeScaling()));
        }
        return Optional.of(wire.build());
    }

    /// @throws InvalidArgumentException if a value is not allowed
    static ThroughputSettings fromWire(io.kvasir.proto.v1.ThroughputSettings wire) {
        if (wire.equals(io.kvasir.proto.v1.ThroughputSettings.getDefaultInstance())) {
            return ThroughputSettings.DEFAULT;
        }
        return new ThroughputSettings(
                new WarmThroughput(wire.getWarmReadUnits(), wire.getWarmWriteUnits()),
                fromWire(wire.getReadScaling()),
                fromWire(wire.getWriteScaling()),
                fromWire(wire.getInsights()));
    }

    static io.kvasir.proto.v1.ThroughputChange toWire(ThroughputChange change) {
        var wire =
                io.kvasir.proto.v1.ThroughputChange.newBuilder()
                        .setWarmReadUnits(change.warm().readUnits())
                        .setWarmWriteUnits(change.warm().writeUnits());
        change.index().ifPresent(wire::setIndex);
        change.readScaling().ifPresent(scaling -> wire.setReadScaling(toWire(scaling)));
        change.writeScaling().ifPresent(scaling -> wire.setWriteScaling(toWire(scaling)));
        change.insights().ifPresent(insights -> wire.setInsights(toWire(insights)));
        return wire.build();
    }

    /// @throws InvalidArgumentException if a value is not allowed
    static ThroughputChange fromWire(io.kvasir.proto.v1.ThroughputChange wire) {
        return new ThroughputChange(
                wire.hasIndex() ? Optional.of(wire.getIndex()) : Optional.empty(),
                new WarmThroughput(wire.getWarmReadUnits(), wire.getWarmWriteUnits()),
                wire.hasReadScaling()
                        ? Optional.of(fromWire(wire.getReadScaling()))
                        : Optional.empty(),
                wire.hasWriteScaling()
                        ? Optional.of(fromWire(wire.getWriteScaling()))
                        : Optional.empty(),
                wire.hasInsights() ? Optional.of(fromWire(wire.getInsights())) : Optional.empty());
    }

    static Optional<io.kvasir.proto.v1.SettingsHistory> toWire(SettingsHistory history) {
        if (history.equals(SettingsHistory.NONE)) {
            return Optional.empty();
        }
        return Optional.of(
                io.kvasir.proto.v1.SettingsHistory.newBuilder()
                        .setIncreasedAtMs(millis(history.increasedAt()))
                        .setDecreasedAtMs(millis(history.decreasedAt()))
                        .setDecreases(history.decreases())
                        .setOnDemandAtMs(millis(history.onDemandAt()))
                        .setTableClassAtMs(millis(history.tableClassAt()))
                        .setInsightsAtMs(millis(history.insightsAt()))
                        .setWarmPeakReadUnits(history.warmPeak().readUnits())
                        .setWarmPeakWriteUnits(history.warmPeak().writeUnits())
                        .build());
    }

    static SettingsHistory fromWire(io.kvasir.proto.v1.SettingsHistory wire) {
        if (wire.equals(io.kvasir.proto.v1.SettingsHistory.getDefaultInstance())) {
            return SettingsHistory.NONE;
        }
        return new SettingsHistory(
                time(wire.getIncreasedAtMs()),
                time(wire.getDecreasedAtMs()),
                wire.getDecreases(),
                time(wire.getOnDemandAtMs()),
                time(wire.getTableClassAtMs()),
                time(wire.getInsightsAtMs()),
                new WarmThroughput(wire.getWarmPeakReadUnits(), wire.getWarmPeakWriteUnits()));
    }

    private static long millis(Optional<Instant> time) {
        return time.map(Instant::toEpochMilli).orElse(0L);
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    private static io.kvasir.proto.v1.AutoScaling toWire(AutoScaling scaling) {
        AutoScaling.Policy policy = scaling.policy();
        var wire =
                io.kvasir.proto.v1.AutoScaling.newBuilder()
                        .setUnitsMin(scaling.unitsMin())
                        .setUnitsMax(scaling.unitsMax())
                        .setTargetPercent(scaling.targetPercent())
                        .setPolicyName(policy.name())
                        .setRoleArn(policy.roleArn())
                        .setDisableScaleIn(policy.disableScaleIn());
        policy.scaleInCooldownSeconds().ifPresent(wire::setScaleInCooldownSeconds);
        policy.scaleOutCooldownSeconds().ifPresent(wire::setScaleOutCooldownSeconds);
        return wire.build();
    }

    private static AutoScaling fromWire(io.kvasir.proto.v1.AutoScaling wire) {
        return new AutoScaling(
                wire.getUnitsMin(),
                wire.getUnitsMax(),
                wire.getTargetPercent(),
                new AutoScaling.Policy(
                        wire.getPolicyName(),
                        wire.getRoleArn(),
                        wire.getDisableScaleIn(),
                        wire.hasScaleInCooldownSeconds()
                                ? OptionalInt.of(wire.getScaleInCooldownSeconds())
                                : OptionalInt.empty(),
                        wire.hasScaleOutCooldownSeconds()
                                ? OptionalInt.of(wire.getScaleOutCooldownSeconds())
                                : OptionalInt.empty()));
    }

    public static io.kvasir.proto.v1.ContributorInsights toWire(ContributorInsights insights) {
        return switch (insights) {
            case DISABLED -> io.kvasir.proto.v1.ContributorInsights.INSIGHTS_DISABLED;
            case ACCESSED_AND_THROTTLED_KEYS ->
                    io.kvasir.proto.v1.ContributorInsights.INSIGHTS_ACCESSED_AND_THROTTLED_KEYS;
            case THROTTLED_KEYS -> io.kvasir.proto.v1.ContributorInsights.INSIGHTS_THROTTLED_KEYS;
        };
    }

    public static ContributorInsights fromWire(io.kvasir.proto.v1.ContributorInsights wire) {
        return switch (wire) {
            case INSIGHTS_DISABLED, UNRECOGNIZED -> ContributorInsights.DISABLED;
            case INSIGHTS_ACCESSED_AND_THROTTLED_KEYS ->
                    ContributorInsights.ACCESSED_AND_THROTTLED_KEYS;
            case INSIGHTS_THROTTLED_KEYS -> ContributorInsights.THROTTLED_KEYS;
        };
    }
}
