package io.kvasir.router.dynamodb;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.ArnScope;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.Namespace;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.Unsupported;
import io.kvasir.router.dynamodb.operation.account.AccountOperations;
import io.kvasir.router.dynamodb.operation.backup.BackupOperations;
import io.kvasir.router.dynamodb.operation.backup.RecoveryOperations;
import io.kvasir.router.dynamodb.operation.backup.RestoreOperations;
import io.kvasir.router.dynamodb.operation.batch.BatchOperations;
import io.kvasir.router.dynamodb.operation.item.ItemOperations;
import io.kvasir.router.dynamodb.operation.partiql.PartiqlOperations;
import io.kvasir.router.dynamodb.operation.query.QueryOperations;
import io.kvasir.router.dynamodb.operation.resource.PolicyOperations;
import io.kvasir.router.dynamodb.operation.resource.TagOperations;
import io.kvasir.router.dynamodb.operation.scaling.ApplicationAutoScaling;
import io.kvasir.router.dynamodb.operation.stream.StreamOperations;
import io.kvasir.router.dynamodb.operation.table.DisabledFeatures;
import io.kvasir.router.dynamodb.operation.table.ReplicaUpdates;
import io.kvasir.router.dynamodb.operation.table.TableOperations;
import io.kvasir.router.dynamodb.operation.table.TimeToLiveOperations;
import io.kvasir.router.dynamodb.operation.throughput.AutoScalingOperations;
import io.kvasir.router.dynamodb.operation.throughput.InsightsOperations;
import io.kvasir.router.dynamodb.operation.transaction.TransactionOperations;
import io.kvasir.router.dynamodb.operation.transfer.BulkPutOperations;
import io.kvasir.router.dynamodb.operation.transfer.TransferOperations;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import io.kvasir.streams.ChangeStreams;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The registry of DynamoDB operations, both implemented and unsupported.
public final class ApiOperations {
    /// Operations of the service model that are not supported: global tables of version 2017.11.29,
    /// and Kinesis.
    public static final Set<String> NOT_SUPPORTED =
            Set.of(
                    "CreateGlobalTable",
                    "DisableKinesisStreamingDestination",
                    "EnableKinesisStreamingDestination",
                    "UpdateGlobalTable",
                    "UpdateGlobalTableSettings",
                    "UpdateKinesisStreamingDestination");

    private final Map<String, ApiOperation> byName = new LinkedHashMap<>();
    private final Map<String, ApiOperation> byTarget = new HashMap<>();

    private final Optional<RegionalCalls> regional;
    private final Function<Call, Namespace> namespaces;
    private final UnknownMembers unknown;

    private ApiOperations(
            List<ApiOperation> operations,
            Optional<RegionalCalls> regional,
            Function<Call, Namespace> namespaces,
            UnknownMembers unknown) {
        this.regional = regional;
        this.namespaces = namespaces;
        this.unknown = unknown;
        operations.forEach(operation -> byName.put(operation.name(), operation));
        byName.forEach(
                (name, operation) -> byTarget.put(operation.service() + "." + name, operation));
    }

    /// Returns only the operations that do not need a cluster.
    public static ApiOperations standalone() {
        return new ApiOperations(
                AccountOperations.all(),
                Optional.empty(),
                _ -> Namespace.SHARED,
                new UnknownMembers(_ -> {}));
    }

    /// Returns all implemented operations.
    ///
    /// @param timeout the time after which a request fails
    public static ApiOperations of(
            DataPlane items,
            TableAdmin tables,
            ChangeStreams streams,
            Features features,
            TableArn arn,
            Duration timeout,
            InstantSource clock) {
        return of(
                items,
                tables,
                streams,
                features,
                new ArnScope(arn, Set.of(), Set::of, false),
                timeout,
                clock,
                Emulation.NONE,
                () -> false,
                new UnknownMembers(_ -> {}));
    }

    public static ApiOperations of(
            DataPlane items,
            TableAdmin tables,
            ChangeStreams streams,
            Features features,
            ArnScope scope,
            Duration timeout,
            InstantSource clock,
            Emulation emulation,
            BooleanSupplier encryptedVolumes,
            UnknownMembers unknown) {
        Core core = new Core(items, tables, streams, timeout, emulation, encryptedVolumes, scope);
        TableArn arn = scope.here();
        var replicas =
                new ReplicaUpdates(core, features.regions(), features.strong(), arn.region());
        List<ApiOperation> all = new ArrayList<>();
        all.addAll(ItemOperations.all(core));
        all.addAll(QueryOperations.all(core));
        all.addAll(BatchOperations.all(core));
        all.addAll(TransactionOperations.all(core));
        all.addAll(PartiqlOperations.all(core));
        all.addAll(new TableOperations(core, replicas, arn, clock).all());
        all.addAll(new TimeToLiveOperations(core).all());
        all.addAll(new DisabledFeatures(core).all());
        all.addAll(new TagOperations(core, arn).all());
        all.addAll(new PolicyOperations(core, arn).all());
        all.addAll(AutoScalingOperations.all(core, arn));
        all.addAll(new ApplicationAutoScaling(core, arn).all());
        all.addAll(InsightsOperations.all(core));
        all.addAll(StreamOperations.all(core, arn, clock));
        all.addAll(new BackupOperations(core, features.backups(), arn).all());
        all.addAll(new RestoreOperations(core, features.backups(), arn).all());
        all.addAll(new RecoveryOperations(core, features.backups(), features.strong()).all());
        all.addAll(new TransferOperations(core, arn, features.transfers()).all());
        all.addAll(new BulkPutOperations(core, arn, features.bulk()).all());
        all.addAll(AccountOperations.all());
        return new ApiOperations(
                all,
                Optional.of(new RegionalCalls(core, features.regions(), arn.region())),
                core::namespace,
                unknown);
    }

    /// Authorizes and executes a request, here or in the region that it is signed for.
    CompletableFuture<byte[]> handle(
            ApiOperation operation, Structure request, Bytes body, Call call) {
        if (!request.unknownMembers().isEmpty()) {
            unknown.record(operation.name(), request.unknownMembers());
        }
        return namespaces.apply(call).serve(request, () -> execute(operation, request, body, call));
    }

    private CompletableFuture<byte[]> execute(
            ApiOperation operation, Structure request, Bytes body, Call call) {
        Optional<byte[]> forwarded =
                operation.blocks()
                        ? regional.flatMap(calls -> calls.forward(operation, request, body, call))
                        : Optional.empty();
        if (forwarded.isPresent()) {
            return CompletableFuture.completedFuture(forwarded.get());
        }
        if (call.guard() instanceof RequestGuard guard) {
            operation.authorize(request, guard);
            if (operation.blocks()) {
                regional.ifPresent(
                        calls -> calls.authorizeStrongReplica(operation, request, call, guard));
            }
        }
        if (regional.isPresent()) {
            regional.get().requireLocal(request, call);
        }
        return operation.handler().handle(request, call);
    }

    /// Executes a request that another region forwarded for its replica of a table.
    public byte[] handleForwarded(TableName table, byte[] request) {
        return regional.orElseThrow().receive(table, request, this::find);
    }

    /// Reads a table's replica from another region, for its tags and policy; empty if that has
    /// none.
    public static Optional<Table> replica(
            MultiRegion regions, Table table, String region, String action) {
        return RegionalCalls.replica(regions, table, region, action);
    }

    public @Nullable ApiOperation find(String name) {
        return byName.get(name);
    }

    /// @param target the value of `X-Amz-Target`: the service version and the operation name
    public @Nullable ApiOperation atTarget(@Nullable String target) {
        return target == null ? null : byTarget.get(target);
    }

    /// Returns the error for a target without an operation: either unsupported or unknown.
    public static DynamoDbException none(@Nullable String target) {
        String text = target == null ? "" : target;
        String name = text.substring(text.indexOf('.') + 1);
        return text.startsWith(ApiOperation.DYNAMODB + ".") && NOT_SUPPORTED.contains(name)
                ? Unsupported.operation(name)
                : DynamoDbException.of(
                        DynamoDbErrorType.UNKNOWN_OPERATION,
                        text.isEmpty() ? "" : "Unknown operation: " + ErrorText.value(text));
    }

    public Set<String> names() {
        return Set.copyOf(byName.keySet());
    }
}
