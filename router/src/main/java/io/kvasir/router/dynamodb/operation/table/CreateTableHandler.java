package io.kvasir.router.dynamodb.operation.table;

import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.JobTable;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.Unsupported;
import io.kvasir.router.dynamodb.operation.resource.PolicyOperations;
import io.kvasir.router.dynamodb.operation.resource.TagOperations;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ConstraintCheck;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The handler of CreateTable.
public record CreateTableHandler(Core core, TableArn arn, InstantSource clock)
        implements ApiOperation.Handler<byte[]> {
    static final Shape.Structure INPUT =
            TableSettingMember.addedTo(
                    structure("CreateTableInput")
                            .require("AttributeDefinitions", Shapes.ATTRIBUTE_DEFINITIONS)
                            .require("TableName", Shapes.NEW_TABLE)
                            .with("BillingMode", Shapes.BILLING_MODE)
                            .with("ProvisionedThroughput", Shapes.PROVISIONED_THROUGHPUT)
                            .require("KeySchema", Shapes.KEY_SCHEMA)
                            .with("GlobalSecondaryIndexes", Shapes.GLOBAL_INDEXES)
                            .with("LocalSecondaryIndexes", Shapes.LOCAL_INDEXES)
                            .with("StreamSpecification", Shapes.STREAM_SPECIFICATION)
                            .with("Tags", Shapes.TAGS)
                            .with("WarmThroughput", Shapes.WARM_THROUGHPUT)
                            .with("ResourcePolicy", text())
                            .with("OnDemandThroughput", Shapes.ON_DEMAND_THROUGHPUT)
                            .with("GlobalTableSourceArn", text())
                            .with("GlobalTableSettingsReplicationMode", text())
                            .with("VectorIndexes", Shapes.VECTOR_INDEXES));

    /// Parameters that are not supported yet.
    private static final List<String> UNSUPPORTED =
            List.of("GlobalTableSourceArn", "GlobalTableSettingsReplicationMode");

    static void checkName(Structure request) {
        TableNameCheck.requirePresent(request);
        ConstraintCheck.checkAlone(request, "TableName");
    }

    static void authorize(String action, Structure request, RequestGuard guard) {
        Resource table = AccessRule.table(request);
        Map<String, String> tags = TagOperations.uncheckedTags(request);
        guard.requireOnNewTable(Permission.dynamoDb(action, table).withRequestTags(tags));
        if (!tags.isEmpty()) {
            guard.requireOnNewTable(
                    Permission.dynamoDb("TagResource", table).withRequestTags(tags));
        }
        if (request.has("ResourcePolicy")) {
            guard.requireOnNewTable(Permission.dynamoDb("PutResourcePolicy", table));
        }
    }

    @Override
    public byte[] handle(Structure request, Call call) {
        Throughputs.check(request);
        KeySchema schema = keySchema(request);
        List<Index> indexes = IndexDefinitions.of(request);
        requireSupported(request);
        Optional<StreamSettings> stream = StreamSpecifications.ofNew(request);
        TableName name = new TableName(request.text("TableName", ""));
        TableSettings settings = settings(request, core.emulation());
        core.encryption().require(request);
        settings.resourcePolicy()
                .ifPresent(policy ->
                        PolicyOperations.requireEnforced(
                                core, call, Resource.of(name), Optional.empty(), policy));
        Table made =
                core.awaitTable(
                        call,
                        name,
                        by ->
                                core.tables()
                                        .create(
                                                JobTable.requireOther(name),
                                                schema,
                                                indexes,
                                                settings,
                                                stream,
                                                by));
        // The table may already be active, but DynamoDB always reports CREATING.
        Table shown = made.in(Table.State.CREATING);
        return JsonReply.object(reply ->
                new TableDescription(shown, arn, clock.instant()).write(reply, "TableDescription"));
    }

    /// Validates and parses the `TableCreationParameters` of an import.
    public static CreateTableRequest definition(Structure request) {
        Throughputs.check(request);
        KeySchema schema = keySchema(request);
        List<Index> indexes = IndexDefinitions.of(request);
        requireSupported(request);
        return CreateTableRequest.newBuilder()
                .setTable(request.text("TableName", ""))
                .setKeySchema(ClusterCodec.toWire(schema))
                .addAllIndexes(indexes.stream().map(IndexCodec::toWire).toList())
                .setSettings(TableSettingsCodec.toWire(settings(request, Emulation.NONE)))
                .build();
    }

    private static TableSettings settings(Structure request, Emulation emulation) {
        Unsupported.checkEncryption(request, emulation);
        try {
            Capacity capacity = Throughputs.capacity(request);
            return TableSettingMember.readAll(request)
                    .putTags(TagOperations.tags(request))
                    .build()
                    .appliedTo(TableSettings.DEFAULT)
                    .withCapacity(capacity)
                    .withResourcePolicy(
                            Optional.ofNullable(request.text("ResourcePolicy"))
                                    .map(document ->
                                            PolicyOperations.newRevision(
                                                    document, false, emulation)))
                    .withThroughput(WarmThroughputs.ofNew(request, capacity));
        } catch (InvalidArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static KeySchema keySchema(Structure request) {
        List<Structure> definitions = request.structures("AttributeDefinitions");
        List<Structure> elements = request.structures("KeySchema");
        List<String> defined = KeySchemaCheck.names(definitions);
        List<String> keys = KeySchemaCheck.names(elements);
        if (keys.size() > defined.size()) {
            throw DynamoDbException.validation(
                    "Invalid KeySchema: Some index key attribute have no definition");
        }
        KeySchemaCheck.check(elements, defined);
        KeySchemaCheck.checkDefinedOnce(defined);
        boolean indexed =
                request.has("LocalSecondaryIndexes")
                        || request.has("GlobalSecondaryIndexes")
                        || !request.structures(VectorIndexes.MEMBER).isEmpty();
        if (!indexed && keys.size() != defined.size()) {
            throw invalid(
                    "Number of attributes in KeySchema does not exactly match number of attributes"
                            + " defined in AttributeDefinitions");
        }
        return schema(definitions, keys);
    }

    private static KeySchema schema(List<Structure> definitions, List<String> keys) {
        try {
            Optional<KeyAttribute> sort =
                    keys.size() == 2
                            ? Optional.of(KeySchemaCheck.attribute(definitions, keys.getLast()))
                            : Optional.empty();
            return new KeySchema(KeySchemaCheck.attribute(definitions, keys.getFirst()), sort);
        } catch (InvalidArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static void requireSupported(Structure request) {
        for (String parameter : UNSUPPORTED) {
            if (request.has(parameter)) {
                throw invalid(parameter + " is not yet supported");
            }
        }
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(
                "One or more parameter values were invalid: " + message);
    }
}
