package io.kvasir.router.dynamodb.operation.table;

import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Forwarding;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.Unsupported;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The handler of UpdateTable.
record UpdateTableHandler(Core core, ReplicaUpdates replicas, TableArn arn, InstantSource clock)
        implements ApiOperation.Handler<byte[]> {
    private static final String INVALID = "One or more parameter values were invalid: ";
    static final Shape.Structure INPUT =
            ReplicaUpdates.addedTo(
                    TableSettingMember.addedTo(
                            structure("UpdateTableInput")
                                    .require("TableName", Shapes.TABLE)
                                    .with("ProvisionedThroughput", Shapes.PROVISIONED_THROUGHPUT)
                                    .with("BillingMode", Shapes.BILLING_MODE)
                                    .with(IndexUpdates.MEMBER, Shapes.INDEX_UPDATES)
                                    .with("AttributeDefinitions", Shapes.ATTRIBUTE_DEFINITIONS)
                                    .with("StreamSpecification", Shapes.STREAM_SPECIFICATION)
                                    .with("OnDemandThroughput", Shapes.ON_DEMAND_THROUGHPUT)
                                    .with("WarmThroughput", Shapes.WARM_THROUGHPUT)
                                    .with("GlobalTableSettingsReplicationMode", text())
                                    .with(VectorIndexes.UPDATES, Shapes.VECTOR_INDEX_UPDATES)));

    private static final List<String> CHANGES =
            List.of(
                    "ProvisionedThroughput",
                    "BillingMode",
                    "StreamSpecification",
                    "OnDemandThroughput",
                    WarmThroughputs.MEMBER);

    /// The parameters whose changes reach all replicas.
    private static final List<String> SHARED =
            List.of(
                    "ProvisionedThroughput",
                    "BillingMode",
                    "StreamSpecification",
                    "OnDemandThroughput",
                    IndexUpdates.MEMBER,
                    VectorIndexes.UPDATES);

    /// Parameters that are not supported yet.
    private static final List<String> UNSUPPORTED = List.of("GlobalTableSettingsReplicationMode");

    static void authorize(String action, Structure request, RequestGuard guard) {
        guard.require(Permission.dynamoDb(action, AccessRule.table(request)));
        List<Structure> replicas = request.structures("ReplicaUpdates");
        if (replicas.stream().anyMatch(update -> update.has("Create"))) {
            guard.copies().requireNewReplica(AccessRule.table(request));
        }
        if (Stream.concat(
                        replicas.stream(), request.structures("GlobalTableWitnessUpdates").stream())
                .anyMatch(update -> update.has("Delete"))) {
            guard.require(Permission.dynamoDb("DeleteTableReplica", AccessRule.table(request)));
        }
        guard.replicas().requireCreation(AccessRule.table(request), regions(replicas, "Create"));
        guard.replicas()
                .requireRemoval(AccessRule.table(request), regions(replicas, "Delete"), false);
        if (SHARED.stream().anyMatch(request::has)) {
            guard.replicas().requireSharedChange(action, AccessRule.table(request));
        }
    }

    private static List<String> regions(List<Structure> updates, String kind) {
        return updates.stream()
                .flatMap(update -> Stream.ofNullable(update.structure(kind)))
                .map(action -> action.text("RegionName", ""))
                .toList();
    }

    /// Only deletion protection is a replica's own setting.
    static Forwarding forwarding(Structure request) {
        return request.has("DeletionProtectionEnabled") && !ReplicaUpdates.isAnyIn(request)
                ? Forwarding.WRITE_ALWAYS_REGIONAL
                : Forwarding.NONE;
    }

    @Override
    public byte[] handle(Structure request, Call call) {
        Table changed =
                ReplicaUpdates.isAnyIn(request)
                        ? replicas.apply(request, call)
                        : changeSettings(request, call);
        // The update may be complete, but DynamoDB always reports UPDATING.
        var shown =
                new TableDescription(
                        core.encryption().described(changed.in(Table.State.UPDATING)),
                        arn,
                        clock.instant(),
                        call.region().get());
        return JsonReply.object(reply -> shown.write(reply, "TableDescription"));
    }

    private Table changeSettings(Structure request, Call call) {
        requireSupported(request);
        Unsupported.checkEncryption(request, core.emulation());
        KeySchemaCheck.checkDefinedOnce(
                KeySchemaCheck.names(request.structures("AttributeDefinitions")));
        Optional<StreamChange> stream = StreamSpecifications.ofUpdate(request);
        checkThroughput(request);
        TableName name = Core.name(request.text("TableName", ""));
        Table table = core.described(call, name);
        if (table.state() != Table.State.ACTIVE) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.RESOURCE_IN_USE,
                    "Attempt to change a resource which is still in use: Table is being "
                            + state(table)
                            + ": "
                            + name);
        }
        // Tools repeat the request while it is not reported, which must not block other changes.
        if (!table.settings().serverSideEncryption()) {
            core.encryption().require(request);
        }
        Capacity present = table.settings().capacity();
        Optional<Capacity> capacity = capacity(request, present);
        IndexUpdates updates = new IndexUpdates(request, table, capacity.orElse(present));
        List<IndexChange> indexes = updates.changes();
        if (stream.isPresent()) {
            StreamSpecifications.check(request, table, stream.get());
        }
        TableChange.Builder builder = TableSettingMember.readAll(request);
        capacity.ifPresent(builder::capacity);
        WarmThroughputs.ofUpdated(
                        request, table.history().warm(table.settings().throughput(), present))
                .ifPresent(builder::throughput);
        updates.throughputChanges().forEach(builder::throughput);
        TableChange settings = builder.build().with(indexes);
        TableChange change = stream.map(settings::with).orElse(settings);
        return replicas.protect(table, request, call)
                .orElseGet(() ->
                        core.awaitTable(call, name, by -> core.tables().update(name, change, by)));
    }

    private static String state(Table table) {
        return switch (table.state()) {
            case CREATING -> "created";
            case ACTIVE, UPDATING -> "updated";
            case DELETING -> "deleted";
        };
    }

    private static void requireSupported(Structure request) {
        for (String parameter : UNSUPPORTED) {
            boolean emptyList = request.get(parameter) instanceof List<?> list && list.isEmpty();
            if (request.has(parameter) && !emptyList) {
                throw DynamoDbException.validation(INVALID + parameter + " is not yet supported");
            }
        }
        boolean changes =
                CHANGES.stream().anyMatch(request::has)
                        || TableSettingMember.isAnyIn(request)
                        || !request.structures(VectorIndexes.UPDATES).isEmpty();
        boolean emptyList =
                request.has(IndexUpdates.MEMBER)
                        && request.structures(IndexUpdates.MEMBER).isEmpty();
        if (changes && emptyList) {
            throw DynamoDbException.validation(
                    INVALID + "List of " + IndexUpdates.MEMBER + " is empty");
        }
        if (!changes && request.structures(IndexUpdates.MEMBER).isEmpty()) {
            throw DynamoDbException.validation(
                    "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled,"
                            + " GlobalSecondaryIndexUpdates or SSESpecification or ReplicaUpdates is"
                            + " required");
        }
        IndexUpdates.check(request);
    }

    private static void checkThroughput(Structure request) {
        @Nullable Structure throughput = request.structure("ProvisionedThroughput");
        if (request.text("BillingMode", "").equals("PROVISIONED") && throughput == null) {
            throw DynamoDbException.validation(
                    INVALID
                            + "ProvisionedThroughput must be specified when BillingMode is"
                            + " PROVISIONED");
        }
        if (throughput != null) {
            Throughputs.checkBounds(throughput);
        }
    }

    /// Returns the requested capacity, or empty if it does not change.
    private static Optional<Capacity> capacity(Structure request, Capacity present) {
        boolean wasOnDemand = present instanceof Capacity.OnDemand;
        boolean onDemand =
                request.has("BillingMode")
                        ? request.text("BillingMode", "").equals("PAY_PER_REQUEST")
                        : wasOnDemand;
        boolean provisions = request.has("ProvisionedThroughput");
        if (onDemand && provisions) {
            throw DynamoDbException.validation(
                    INVALID
                            + "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified"
                            + " when BillingMode is PAY_PER_REQUEST");
        }
        Throughputs.checkOnDemandUpdate(request, onDemand);
        boolean limits = onDemand && request.has("OnDemandThroughput");
        if (!provisions && !limits && onDemand == wasOnDemand) {
            return Optional.empty();
        }
        Capacity wanted = Throughputs.capacity(request, present);
        if (wanted instanceof Capacity.Provisioned same && same.equals(present)) {
            throw Throughputs.willNotChange("table", same);
        }
        return Optional.of(wanted);
    }
}
