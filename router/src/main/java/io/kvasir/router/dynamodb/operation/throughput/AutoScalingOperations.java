package io.kvasir.router.dynamodb.operation.throughput;

import static io.kvasir.router.dynamodb.shape.Shape.listOf;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The UpdateTableReplicaAutoScaling and DescribeTableReplicaAutoScaling operations. DynamoDB
/// offers them for global tables only; here every table is one replica in the router's region.
public final class AutoScalingOperations {
    private static final String WRITES = "ProvisionedWriteCapacityAutoScalingUpdate";
    private static final String TABLE_READS = "ReplicaProvisionedReadCapacityAutoScalingUpdate";
    private static final String INDEX_READS = "ProvisionedReadCapacityAutoScalingUpdate";

    private static final Shape REPLICA =
            structure("ReplicaAutoScalingUpdate")
                    .require("RegionName", text())
                    .with(
                            "ReplicaGlobalSecondaryIndexUpdates",
                            listOf(
                                    structure("ReplicaGlobalSecondaryIndexAutoScalingUpdate")
                                            .with("IndexName", Shapes.INDEX)
                                            .with(INDEX_READS, AutoScalingSettings.UPDATE)))
                    .with(TABLE_READS, AutoScalingSettings.UPDATE);
    private static final Shape.Structure UPDATE =
            structure("UpdateTableReplicaAutoScalingInput")
                    .with(
                            "GlobalSecondaryIndexUpdates",
                            listOf(
                                    structure("GlobalSecondaryIndexAutoScalingUpdate")
                                            .with("IndexName", Shapes.INDEX)
                                            .with(WRITES, AutoScalingSettings.UPDATE),
                                    1,
                                    -1))
                    .require("TableName", Shapes.TABLE)
                    .with(WRITES, AutoScalingSettings.UPDATE)
                    .with("ReplicaUpdates", listOf(REPLICA, 1, -1));
    private static final Shape.Structure DESCRIBE =
            structure("DescribeTableReplicaAutoScalingInput").require("TableName", Shapes.TABLE);

    private final Core core;
    private final String region;

    private AutoScalingOperations(Core core, String region) {
        this.core = core;
        this.region = region;
    }

    public static List<ApiOperation> all(Core core, TableArn arn) {
        AutoScalingOperations scaling = new AutoScalingOperations(core, arn.region());
        return List.of(
                ApiOperation.blocking(UPDATE, AccessRule.ON_TABLE, scaling::update),
                ApiOperation.blocking(DESCRIBE, AccessRule.ON_TABLE, scaling::describe));
    }

    private byte[] describe(Structure request, Call call) {
        return description(core.described(call, Core.name(request.text("TableName", ""))));
    }

    private byte[] update(Structure request, Call call) {
        TableName name = Core.name(request.text("TableName", ""));
        TableChange change;
        try {
            change = change(request);
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(
                    "Failed to update settings for table " + name + ": " + e.getMessage());
        }
        Table table = core.described(call, name);
        for (ThroughputChange each : change.throughput()) {
            if (each.index().isPresent() && each.index().flatMap(table::index).isEmpty()) {
                throw DynamoDbException.of(
                        DynamoDbErrorType.RESOURCE_NOT_FOUND,
                        "Requested resource not found: Index: "
                                + each.index().get()
                                + " not found for table: "
                                + name);
            }
        }
        return description(
                core.awaitTable(call, name, by -> core.tables().update(name, change, by)));
    }

    /// @throws InvalidArgumentException if the request is incomplete or a value is not allowed
    private TableChange change(Structure request) {
        TableChange.Builder builder = TableChange.builder();
        scaling(request, WRITES)
                .map(ThroughputChange.ofTable()::withWriteScaling)
                .ifPresent(builder::throughput);
        for (Structure index : request.structures("GlobalSecondaryIndexUpdates")) {
            scaling(index, WRITES)
                    .map(ofIndex(index)::withWriteScaling)
                    .ifPresent(builder::throughput);
        }
        for (Structure replica : request.structures("ReplicaUpdates")) {
            if (!replica.text("RegionName", "").equals(region)) {
                throw DynamoDbException.of(
                        DynamoDbErrorType.RESOURCE_NOT_FOUND,
                        "Requested resource not found: RegionName must be "
                                + region
                                + ", the region of the table's only replica");
            }
            scaling(replica, TABLE_READS)
                    .map(ThroughputChange.ofTable()::withReadScaling)
                    .ifPresent(builder::throughput);
            for (Structure index : replica.structures("ReplicaGlobalSecondaryIndexUpdates")) {
                scaling(index, INDEX_READS)
                        .map(ofIndex(index)::withReadScaling)
                        .ifPresent(builder::throughput);
            }
        }
        TableChange change = builder.build();
        if (change.throughput().isEmpty()) {
            throw new InvalidArgumentException("at least one update parameter must be specified");
        }
        return change;
    }

    private static Optional<AutoScaling> scaling(Structure owner, String member) {
        return Optional.ofNullable(owner.structure(member)).map(AutoScalingSettings::parse);
    }

    private static ThroughputChange ofIndex(Structure update) {
        @Nullable String name = update.text("IndexName");
        if (name == null) {
            throw new InvalidArgumentException("IndexName is required in an index update");
        }
        return ThroughputChange.ofIndex(name);
    }

    private byte[] description(Table table) {
        return JsonReply.object(reply -> {
            reply.startObject("TableAutoScalingDescription");
            reply.text("TableName", table.name().value());
            reply.text("TableStatus", table.state().name());
            reply.startList("Replicas");
            reply.startObject();
            reply.text("RegionName", region);
            reply.text("ReplicaStatus", table.state().name());
            write(reply, "Replica", table.settings().throughput());
            reply.startList("GlobalSecondaryIndexes");
            for (Index index :
                    table.indexes().stream()
                            .filter(each -> each.isGlobal() && !each.isVector())
                            .toList()) {
                reply.startObject();
                reply.text("IndexName", index.name());
                reply.text("IndexStatus", index.state().name());
                write(reply, "", index.throughput());
                reply.endObject();
            }
            reply.endList();
            reply.endObject();
            reply.endList();
            reply.endObject();
        });
    }

    private static void write(JsonReply reply, String prefix, ThroughputSettings settings)
            throws IOException {
        AutoScalingSettings.write(
                reply,
                prefix + "ProvisionedReadCapacityAutoScalingSettings",
                settings.readScaling());
        AutoScalingSettings.write(
                reply,
                prefix + "ProvisionedWriteCapacityAutoScalingSettings",
                settings.writeScaling());
    }
}
