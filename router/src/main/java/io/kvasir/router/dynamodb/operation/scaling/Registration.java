package io.kvasir.router.dynamodb.operation.scaling;

import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.throughput.AutoScalingSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// A scalable target whose auto scaling is enabled, with its JSON forms. It has a scaling policy if
/// the setting names one.
record Registration(ScalableTarget target, Table table, AutoScaling scaling, TableArn here) {
    boolean hasPolicy() {
        return !scaling.policy().name().isEmpty();
    }

    String arn() {
        return "arn:aws:application-autoscaling:%s:%s:scalable-target/%s"
                .formatted(here.region(), here.account(), id().replace("-", ""));
    }

    String policyArn() {
        return "arn:aws:autoscaling:%s:%s:scalingPolicy:%s:resource/dynamodb/%s:policyName/%s"
                .formatted(
                        here.region(),
                        here.account(),
                        id(),
                        target.resourceId(),
                        scaling.policy().name());
    }

    private String id() {
        return UUID.nameUUIDFromBytes((table.id() + target.key()).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    void writeTarget(JsonReply reply) throws IOException {
        writeIdentity(reply);
        reply.text("ScalableTargetARN", arn());
        reply.whole("MinCapacity", scaling.unitsMin());
        reply.whole("MaxCapacity", scaling.unitsMax());
        String role = scaling.policy().roleArn();
        reply.text("RoleARN", role.isEmpty() ? serviceLinkedRole() : role);
        reply.startObject("SuspendedState");
        for (String flag : ScalingShapes.SUSPENSIONS) {
            reply.flag(flag, false);
        }
        reply.endObject();
    }

    private String serviceLinkedRole() {
        return "arn:aws:iam::"
                + here.account()
                + ":role/aws-service-role/dynamodb.application-autoscaling.amazonaws.com/"
                + "AWSServiceRoleForApplicationAutoScaling_DynamoDBTable";
    }

    void writePolicy(JsonReply reply) throws IOException {
        writeIdentity(reply);
        reply.text("PolicyARN", policyArn());
        reply.text("PolicyName", scaling.policy().name());
        reply.text("PolicyType", ScalingShapes.TARGET_TRACKING);
        reply.startObject(ScalingShapes.TRACKING);
        AutoScalingSettings.writeTracking(reply, scaling);
        reply.startObject("PredefinedMetricSpecification");
        reply.text("PredefinedMetricType", target.metric());
        reply.endObject();
        reply.endObject();
        reply.startList("Alarms");
        reply.endList();
    }

    private void writeIdentity(JsonReply reply) throws IOException {
        reply.text("ServiceNamespace", "dynamodb");
        reply.text("ResourceId", target.resourceId());
        reply.text("ScalableDimension", target.dimension());
        reply.time("CreationTime", table.createdAt());
    }
}
