package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.Table;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.Unsupported;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parser for the `Override` members of the restore operations.
public final class RestoreOverrides {
    private RestoreOverrides() {}

    public static Shape.Structure addedTo(Shape.Structure input) {
        return input.with("BillingModeOverride", Shapes.BILLING_MODE)
                .with("GlobalSecondaryIndexOverride", Shapes.GLOBAL_INDEXES)
                .with("LocalSecondaryIndexOverride", Shapes.LOCAL_INDEXES)
                .with("ProvisionedThroughputOverride", Shapes.PROVISIONED_THROUGHPUT)
                .with("OnDemandThroughputOverride", Shapes.ON_DEMAND_THROUGHPUT)
                .with("SSESpecificationOverride", Shapes.SSE_SPECIFICATION)
                .with("VectorIndexOverride", Shapes.VECTOR_INDEXES);
    }

    /// @param source the table's definition at the restored time
    public static RestoreTableRequest.Builder of(Structure request, Table source) {
        Structure overrides = request.withoutSuffix("Override");
        Unsupported.checkEncryption(overrides, Emulation.NONE);
        RestoreTableRequest.Builder restore = RestoreTableRequest.newBuilder();
        Optional.ofNullable(overrides.structure("SSESpecification"))
                .ifPresent(sse -> restore.setServerSideEncryption(sse.flag("Enabled")));
        Capacity capacity = capacity(overrides, source.settings().capacity());
        if (!capacity.equals(source.settings().capacity())) {
            switch (capacity) {
                case Capacity.Provisioned units ->
                        restore.getProvisionedBuilder()
                                .setReadUnits(units.readUnits())
                                .setWriteUnits(units.writeUnits());
                case Capacity.OnDemand limits ->
                        restore.getOnDemandBuilder()
                                .setReadUnitsMax(limits.readUnitsMax())
                                .setWriteUnitsMax(limits.writeUnitsMax());
            }
        }
        if (overrides.has("GlobalSecondaryIndex")) {
            var kept = restore.getGlobalIndexesBuilder();
            for (Structure index : overrides.structures("GlobalSecondaryIndex")) {
                kept.addIndexes(
                        IndexCodec.toWire(
                                global(index, source, capacity instanceof Capacity.OnDemand)));
            }
        }
        if (overrides.has("LocalSecondaryIndex")) {
            var kept = restore.getLocalIndexesBuilder();
            for (Structure index : overrides.structures("LocalSecondaryIndex")) {
                kept.addIndexes(IndexCodec.toWire(matching(index, source, Index.Scope.LOCAL)));
            }
        }
        if (overrides.has("VectorIndex")) {
            var kept = restore.getVectorIndexesBuilder();
            for (Structure index : overrides.structures("VectorIndex")) {
                kept.addIndexes(IndexCodec.toWire(VectorIndexes.matching(index, source)));
            }
        }
        return restore;
    }

    private static Capacity capacity(Structure overrides, Capacity source) {
        boolean wasOnDemand = source instanceof Capacity.OnDemand;
        boolean onDemand =
                overrides.has("BillingMode")
                        ? overrides.text("BillingMode", "").equals("PAY_PER_REQUEST")
                        : wasOnDemand;
        @Nullable Structure units = overrides.structure("ProvisionedThroughput");
        if (units != null) {
            if (onDemand) {
                throw invalid(
                        "ProvisionedThroughputOverride requires the billing mode PROVISIONED");
            }
            Throughputs.checkBounds(units);
        } else if (!onDemand && wasOnDemand) {
            throw invalid("BillingModeOverride PROVISIONED requires ProvisionedThroughputOverride");
        }
        Throughputs.checkOnDemandUpdate(overrides, onDemand);
        boolean isReplaced =
                units != null
                        || (onDemand && (!wasOnDemand || overrides.has("OnDemandThroughput")));
        return isReplaced ? Throughputs.capacity(overrides) : source;
    }

    private static Index global(Structure wanted, Table source, boolean onDemand) {
        Index index = matching(wanted, source, Index.Scope.GLOBAL);
        boolean keepsCapacity =
                onDemand == (index.capacity() instanceof Capacity.OnDemand)
                        && !wanted.has("ProvisionedThroughput")
                        && !wanted.has("OnDemandThroughput");
        Index changed =
                keepsCapacity ? index : index.with(IndexThroughputs.ofNew(wanted, onDemand));
        return wanted.has(WarmThroughputs.MEMBER)
                ? changed.with(WarmThroughputs.ofNew(wanted, changed.capacity()))
                : changed;
    }

    /// As in DynamoDB, an override can leave indexes out, but not define new ones.
    private static Index matching(Structure wanted, Table source, Index.Scope scope) {
        String name = wanted.text("IndexName", "");
        List<String> keys = KeySchemaCheck.names(wanted.structures("KeySchema"));
        IndexProjection projection = IndexDefinitions.projection(wanted);
        return source.index(name)
                .filter(index -> !index.isVector())
                .filter(index -> index.scope() == scope && keyNames(index).equals(keys))
                .filter(index ->
                        index.projection().kind() == projection.kind()
                                && Set.copyOf(index.projection().attributes())
                                        .equals(Set.copyOf(projection.attributes())))
                .orElseThrow(() ->
                        invalid(
                                "Index "
                                        + name
                                        + " does not match a secondary index of the source table in name, KeySchema and Projection"));
    }

    private static List<String> keyNames(Index index) {
        return Stream.concat(index.partitionKey().stream(), index.sortKey().stream())
                .map(KeySchema.KeyAttribute::name)
                .toList();
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(AttributeValue.INVALID + message);
    }
}
