package io.kvasir.router.dynamodb.operation.scaling;

import static io.kvasir.router.dynamodb.shape.Shape.flag;
import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.listOf;
import static io.kvasir.router.dynamodb.shape.Shape.mapOf;
import static io.kvasir.router.dynamodb.shape.Shape.oneOf;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.router.dynamodb.shape.Shape;
import java.util.List;

/// The request shapes of Application Auto Scaling, limited to its namespace `dynamodb`.
final class ScalingShapes {
    static final int PAGE_MAX = 50;
    static final String TARGET_TRACKING = "TargetTrackingScaling";
    static final String TRACKING = "TargetTrackingScalingPolicyConfiguration";
    static final List<String> SUSPENSIONS =
            List.of(
                    "DynamicScalingInSuspended",
                    "DynamicScalingOutSuspended",
                    "ScheduledScalingSuspended");

    private static final Shape ID = text().lengths(1, 1600);
    private static final Shape COUNT = integer(0, Integer.MAX_VALUE);
    private static final Shape DIMENSION =
            oneOf(
                    "dynamodb:table:ReadCapacityUnits",
                    "dynamodb:table:WriteCapacityUnits",
                    "dynamodb:index:ReadCapacityUnits",
                    "dynamodb:index:WriteCapacityUnits");

    static final Shape.Structure REGISTER =
            ofTarget("RegisterScalableTarget")
                    .with("MinCapacity", COUNT)
                    .with("MaxCapacity", COUNT)
                    .with("RoleARN", ID)
                    .with("SuspendedState", suspendedState())
                    .with("Tags", mapOf(text()));

    static final Shape.Structure DEREGISTER = ofTarget("DeregisterScalableTarget");

    static final Shape.Structure PUT_POLICY =
            ofTarget("PutScalingPolicy")
                    .require("PolicyName", text().lengths(1, 256))
                    .with("PolicyType", oneOf("StepScaling", TARGET_TRACKING, "PredictiveScaling"))
                    .with(TRACKING, tracking())
                    .with(
                            "StepScalingPolicyConfiguration",
                            structure("StepScalingPolicyConfiguration"))
                    .with(
                            "PredictiveScalingPolicyConfiguration",
                            structure("PredictiveScalingPolicyConfiguration"));

    static final Shape.Structure DELETE_POLICY =
            ofTarget("DeleteScalingPolicy").require("PolicyName", ID);

    static final Shape.Structure DESCRIBE_TARGETS =
            ofPage("DescribeScalableTargets").with("ResourceIds", listOf(ID, -1, PAGE_MAX));

    static final Shape.Structure DESCRIBE_POLICIES =
            ofPage("DescribeScalingPolicies")
                    .with("ResourceId", ID)
                    .with("PolicyNames", listOf(ID, -1, PAGE_MAX));

    static final Shape.Structure LIST_TAGS =
            structure("ListTagsForResourceRequest")
                    .require(
                            "ResourceARN",
                            text().lengths(1, 1011)
                                    .matching(
                                            "arn:[^:]+:application-autoscaling:[^:]+:[0-9]+:scalable-target/[a-zA-Z0-9-]+"));

    private ScalingShapes() {}

    private static Shape.Structure request(String operation) {
        return structure(operation + "Request").require("ServiceNamespace", oneOf("dynamodb"));
    }

    private static Shape.Structure ofTarget(String operation) {
        return request(operation).require("ResourceId", ID).require("ScalableDimension", DIMENSION);
    }

    private static Shape.Structure ofPage(String operation) {
        return request(operation)
                .with("ScalableDimension", DIMENSION)
                .with("MaxResults", integer(1, PAGE_MAX))
                .with("NextToken", text());
    }

    private static Shape suspendedState() {
        Shape.Structure state = structure("SuspendedState");
        for (String member : SUSPENSIONS) {
            state = state.with(member, flag());
        }
        return state;
    }

    private static Shape tracking() {
        return structure(TRACKING)
                .require("TargetValue", new Shape.Fraction())
                .with(
                        "PredefinedMetricSpecification",
                        structure("PredefinedMetricSpecification")
                                .require("PredefinedMetricType", text()))
                .with("CustomizedMetricSpecification", structure("CustomizedMetricSpecification"))
                .with("ScaleOutCooldown", COUNT)
                .with("ScaleInCooldown", COUNT)
                .with("DisableScaleIn", flag());
    }
}
