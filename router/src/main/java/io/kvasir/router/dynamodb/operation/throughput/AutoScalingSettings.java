package io.kvasir.router.dynamodb.operation.throughput;

import static io.kvasir.router.dynamodb.shape.Shape.flag;
import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;
import static io.kvasir.router.dynamodb.shape.Shape.wholeLong;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.shape.Shape;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// A parser for `AutoScalingSettingsUpdate` and a writer for `AutoScalingSettingsDescription`.
public final class AutoScalingSettings {
    private static final String TRACKING = "TargetTrackingScalingPolicyConfiguration";
    private static final List<String> BOUNDS =
            List.of("MaximumUnits", "ScalingPolicyUpdate", "MinimumUnits");

    private static final Shape POLICY =
            structure("AutoScalingPolicyUpdate")
                    .with("PolicyName", text().lengths(1, 256))
                    .require(
                            TRACKING,
                            structure("AutoScalingTargetTrackingScalingPolicyConfigurationUpdate")
                                    .with("DisableScaleIn", flag())
                                    .with("ScaleInCooldown", integer(0, Integer.MAX_VALUE))
                                    .with("ScaleOutCooldown", integer(0, Integer.MAX_VALUE))
                                    .require("TargetValue", new Shape.Fraction()));

    static final Shape UPDATE =
            structure("AutoScalingSettingsUpdate")
                    .with("MinimumUnits", wholeLong(1))
                    .with("MaximumUnits", wholeLong(1))
                    .with("AutoScalingDisabled", flag())
                    .with("AutoScalingRoleArn", text().lengths(1, 1600))
                    .with("ScalingPolicyUpdate", POLICY);

    private AutoScalingSettings() {}

    /// @throws InvalidArgumentException if a member is missing or not allowed
    static AutoScaling parse(Structure update) {
        boolean disables = update.flag("AutoScalingDisabled");
        List<String> wrong =
                BOUNDS.stream().filter(member -> update.has(member) == disables).toList();
        if (!wrong.isEmpty()) {
            throw new InvalidArgumentException(
                    "Parameters '"
                            + String.join("', '", wrong)
                            + (disables
                                    ? "' must be left blank when disabling auto scaling."
                                    : "' are required unless auto scaling is being disabled."));
        }
        if (disables) {
            return AutoScaling.DISABLED;
        }
        Structure policy = Objects.requireNonNull(update.structure("ScalingPolicyUpdate"));
        return tracking(
                Objects.requireNonNull(policy.structure(TRACKING)),
                Objects.requireNonNull(update.whole("MinimumUnits")),
                Objects.requireNonNull(update.whole("MaximumUnits")),
                policy.text("PolicyName", ""),
                update.text("AutoScalingRoleArn", ""));
    }

    /// Parses a target tracking configuration, which Application Auto Scaling has too.
    public static AutoScaling tracking(
            Structure tracking, long unitsMin, long unitsMax, String name, String roleArn) {
        return new AutoScaling(
                unitsMin,
                unitsMax,
                Objects.requireNonNull(tracking.fraction("TargetValue")),
                new AutoScaling.Policy(
                        name,
                        roleArn,
                        tracking.flag("DisableScaleIn"),
                        seconds(tracking, "ScaleInCooldown"),
                        seconds(tracking, "ScaleOutCooldown")));
    }

    private static OptionalInt seconds(Structure tracking, String member) {
        @Nullable Long value = tracking.whole(member);
        return value == null ? OptionalInt.empty() : OptionalInt.of(value.intValue());
    }

    static void write(JsonReply reply, String member, AutoScaling scaling) throws IOException {
        reply.startObject(member);
        if (scaling.isEnabled()) {
            reply.whole("MinimumUnits", scaling.unitsMin());
            reply.whole("MaximumUnits", scaling.unitsMax());
        } else {
            reply.flag("AutoScalingDisabled", true);
        }
        if (!scaling.policy().roleArn().isEmpty()) {
            reply.text("AutoScalingRoleArn", scaling.policy().roleArn());
        }
        reply.startList("ScalingPolicies");
        if (scaling.isEnabled()) {
            writePolicy(reply, scaling);
        }
        reply.endList();
        reply.endObject();
    }

    private static void writePolicy(JsonReply reply, AutoScaling scaling) throws IOException {
        AutoScaling.Policy policy = scaling.policy();
        reply.startObject();
        if (!policy.name().isEmpty()) {
            reply.text("PolicyName", policy.name());
        }
        reply.startObject(TRACKING);
        writeTracking(reply, scaling);
        reply.endObject();
        reply.endObject();
    }

    /// Writes the members of a target tracking configuration.
    public static void writeTracking(JsonReply reply, AutoScaling scaling) throws IOException {
        AutoScaling.Policy policy = scaling.policy();
        reply.flag("DisableScaleIn", policy.disableScaleIn());
        if (policy.scaleInCooldownSeconds().isPresent()) {
            reply.whole("ScaleInCooldown", policy.scaleInCooldownSeconds().getAsInt());
        }
        if (policy.scaleOutCooldownSeconds().isPresent()) {
            reply.whole("ScaleOutCooldown", policy.scaleOutCooldownSeconds().getAsInt());
        }
        reply.fraction("TargetValue", scaling.targetPercent());
    }
}
