package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.Limits;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.util.List;
import java.util.Objects;

/// The operations that describe, enable and disable a table's TTL.
public record TimeToLiveOperations(Core core) {
    private static final Shape.Structure DESCRIBE =
            Shape.structure("DescribeTimeToLiveInput").require("TableName", Shapes.TABLE);
    private static final Shape.Structure UPDATE =
            Shape.structure("UpdateTimeToLiveInput")
                    .require("TableName", Shapes.TABLE)
                    .require(
                            "TimeToLiveSpecification",
                            Shape.structure("TimeToLiveSpecification")
                                    .require(
                                            "AttributeName",
                                            Shape.text()
                                                    .lengths(
                                                            1, Limits.KEY_ATTRIBUTE_NAME_BYTES_MAX))
                                    .require("Enabled", Shape.flag()));

    public List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(DESCRIBE, AccessRule.ON_TABLE, this::describe)
                        .checkingFirst(TableNameCheck::requireLength),
                ApiOperation.blocking(UPDATE, TimeToLiveOperations::authorizeUpdate, this::update)
                        .checkingFirst(TableNameCheck::requireLength));
    }

    private byte[] describe(Structure request, Call call) {
        Table table = core.described(call, Core.name(request.text("TableName", "")));
        return JsonReply.object(reply -> {
            reply.startObject("TimeToLiveDescription");
            reply.text("TimeToLiveStatus", table.expiry().name());
            if (table.expiry().isOn()) {
                reply.text("AttributeName", table.settings().timeToLiveAttribute().orElseThrow());
            }
            reply.endObject();
        });
    }

    private byte[] update(Structure request, Call call) {
        TableName name = Core.name(request.text("TableName", ""));
        Structure wanted = Objects.requireNonNull(request.structure("TimeToLiveSpecification"));
        String attribute = wanted.text("AttributeName", "");
        boolean enabled = wanted.flag("Enabled");
        Table table = core.described(call, name);
        requireChange(table, attribute, enabled);
        TableChange change = TableChange.ofTimeToLive(enabled ? attribute : "");
        core.awaitTable(call, name, by -> core.tables().update(name, change, by));
        return JsonReply.object(reply -> {
            reply.startObject("TimeToLiveSpecification");
            reply.text("AttributeName", attribute);
            reply.flag("Enabled", enabled);
            reply.endObject();
        });
    }

    private static void requireChange(Table table, String attribute, boolean enabled) {
        boolean isOn = table.expiry().isOn();
        String present = table.settings().timeToLiveAttribute().orElse(attribute);
        if (isOn && !present.equals(attribute)) {
            throw DynamoDbException.validation(
                    "TimeToLive is active on a different AttributeName: current AttributeName is "
                            + present);
        }
        if (isOn == enabled) {
            throw DynamoDbException.validation(
                    "TimeToLive is already " + (enabled ? "enabled" : "disabled"));
        }
        if (table.expiry().isInProgress()) {
            throw DynamoDbException.validation(
                    "Time to live has been modified multiple times within a fixed interval");
        }
    }

    private static void authorizeUpdate(String action, Structure request, RequestGuard guard) {
        guard.require(Permission.dynamoDb(action, AccessRule.table(request)));
        guard.replicas().requireSharedChange(action, AccessRule.table(request));
    }
}
