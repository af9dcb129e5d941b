package io.kvasir.proto;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.proto.v1.AllAttributes;
import io.kvasir.proto.v1.IncludedAttributes;
import io.kvasir.proto.v1.IndexScope;
import io.kvasir.proto.v1.IndexState;
import io.kvasir.proto.v1.KeysOnly;
import java.util.Optional;
import java.util.OptionalLong;

/// The protobuf codec for secondary indexes.
public final class IndexCodec {
    private IndexCodec() {}

    public static io.kvasir.proto.v1.Index toWire(Index index) {
        var wire =
                io.kvasir.proto.v1.Index.newBuilder()
                        .setName(index.name())
                        .setScope(toWire(index.scope()))
                        .setNumber(index.number())
                        .setKeyspace(index.keyspace().value())
                        .setProjection(toWire(index.projection()))
                        .setState(
                                switch (index.state()) {
                                    case CREATING -> IndexState.INDEX_CREATING;
                                    case ACTIVE -> IndexState.INDEX_ACTIVE;
                                    case DELETING -> IndexState.INDEX_DELETING;
                                });
        index.size().ifPresent(size -> wire.setSize(ClusterCodec.toWire(size)));
        ThroughputCodec.toWire(index.throughput()).ifPresent(wire::setThroughput);
        ThroughputCodec.toWire(index.history()).ifPresent(wire::setHistory);
        index.lagMs().ifPresent(wire::setLagMs);
        index.partitionKey().forEach(key -> wire.addPartitionKey(ClusterCodec.toWire(key)));
        index.vector().ifPresent(vector -> VectorCodec.addTo(wire, vector));
        index.sortKey().forEach(key -> wire.addSortKey(ClusterCodec.toWire(key)));
        switch (index.capacity()) {
            case Capacity.Provisioned units ->
                    wire.setProvisioned(TableSettingsCodec.toWire(units));
            case Capacity.OnDemand units -> wire.setOnDemand(TableSettingsCodec.toWire(units));
        }
        return wire.build();
    }

    private static IndexScope toWire(Index.Scope scope) {
        return switch (scope) {
            case LOCAL -> IndexScope.LOCAL;
            case GLOBAL -> IndexScope.GLOBAL;
        };
    }

    public static io.kvasir.proto.internal.v1.IndexUnits toWire(IndexUnits units) {
        return io.kvasir.proto.internal.v1.IndexUnits.newBuilder()
                .setIndex(units.index())
                .setScope(toWire(units.scope()))
                .setUnits((int) units.units())
                .setVectorBytes(units.vectorBytes())
                .build();
    }

    public static IndexUnits fromWire(io.kvasir.proto.internal.v1.IndexUnits wire) {
        return new IndexUnits(
                wire.getIndex(),
                wire.getScope() == IndexScope.LOCAL ? Index.Scope.LOCAL : Index.Scope.GLOBAL,
                wire.getUnits(),
                wire.getVectorBytes());
    }

    static io.kvasir.proto.v1.IndexChange toWire(IndexChange change) {
        var wire = io.kvasir.proto.v1.IndexChange.newBuilder();
        switch (change) {
            case IndexChange.Create create -> wire.setCreate(toWire(create.index()));
            case IndexChange.Update(String name, Capacity capacity) -> {
                var update = wire.getUpdateBuilder().setIndex(name);
                switch (capacity) {
                    case Capacity.Provisioned units ->
                            update.setProvisioned(TableSettingsCodec.toWire(units));
                    case Capacity.OnDemand units ->
                            update.setOnDemand(TableSettingsCodec.toWire(units));
                }
            }
            case IndexChange.Delete(String name) -> wire.setDelete(name);
        }
        return wire.build();
    }

    /// @throws InvalidArgumentException if a value is missing or not allowed
    static IndexChange fromWire(io.kvasir.proto.v1.IndexChange wire) {
        return switch (wire.getChangeCase()) {
            case CREATE -> new IndexChange.Create(fromWire(wire.getCreate()));
            case UPDATE ->
                    new IndexChange.Update(
                            wire.getUpdate().getIndex(),
                            switch (wire.getUpdate().getCapacityCase()) {
                                case PROVISIONED ->
                                        TableSettingsCodec.fromWire(
                                                wire.getUpdate().getProvisioned());
                                case ON_DEMAND ->
                                        TableSettingsCodec.fromWire(wire.getUpdate().getOnDemand());
                                case CAPACITY_NOT_SET -> Capacity.OnDemand.UNLIMITED;
                            });
            case DELETE -> new IndexChange.Delete(wire.getDelete());
            case CHANGE_NOT_SET ->
                    throw new InvalidArgumentException(
                            "index_changes: an entry names no change; it must be create, update or"
                                    + " delete");
        };
    }

    private static io.kvasir.proto.v1.IndexProjection toWire(IndexProjection projection) {
        var wire = io.kvasir.proto.v1.IndexProjection.newBuilder();
        return switch (projection.kind()) {
            case ALL -> wire.setAll(AllAttributes.getDefaultInstance()).build();
            case KEYS_ONLY -> wire.setKeysOnly(KeysOnly.getDefaultInstance()).build();
            case INCLUDE ->
                    wire.setInclude(
                                    IncludedAttributes.newBuilder()
                                            .addAllNames(projection.attributes()))
                            .build();
        };
    }

    /// @throws InvalidArgumentException if a value is missing or not allowed
    public static Index fromWire(io.kvasir.proto.v1.Index wire) {
        return new Index(
                wire.getName(),
                switch (wire.getScope()) {
                    case LOCAL -> Index.Scope.LOCAL;
                    case GLOBAL -> Index.Scope.GLOBAL;
                    case INDEX_SCOPE_UNSPECIFIED, UNRECOGNIZED ->
                            throw invalid(wire, "scope", "LOCAL or GLOBAL");
                },
                wire.getNumber(),
                new KeyspaceId(wire.getKeyspace()),
                VectorCodec.partitionKey(wire).stream()
                        .map(key -> ClusterCodec.fromWire("indexes.partition_key", key))
                        .toList(),
                wire.getSortKeyList().stream()
                        .map(key -> ClusterCodec.fromWire("indexes.sort_key", key))
                        .toList(),
                switch (wire.getProjection().getKindCase()) {
                    case ALL -> IndexProjection.ALL;
                    case KEYS_ONLY -> IndexProjection.KEYS_ONLY;
                    case INCLUDE ->
                            IndexProjection.include(
                                    wire.getProjection().getInclude().getNamesList());
                    case KIND_NOT_SET ->
                            throw invalid(wire, "projection", "all, keys_only or include");
                },
                switch (wire.getCapacityCase()) {
                    case PROVISIONED -> TableSettingsCodec.fromWire(wire.getProvisioned());
                    case ON_DEMAND -> TableSettingsCodec.fromWire(wire.getOnDemand());
                    case CAPACITY_NOT_SET -> Capacity.OnDemand.UNLIMITED;
                },
                switch (wire.getState()) {
                    case INDEX_CREATING, INDEX_STATE_UNSPECIFIED, UNRECOGNIZED ->
                            Index.State.CREATING;
                    case INDEX_ACTIVE -> Index.State.ACTIVE;
                    case INDEX_DELETING -> Index.State.DELETING;
                },
                wire.hasSize()
                        ? Optional.of(ClusterCodec.fromWire(wire.getSize()))
                        : Optional.empty(),
                wire.hasLagMs() ? OptionalLong.of(wire.getLagMs()) : OptionalLong.empty(),
                ThroughputCodec.fromWire(wire.getThroughput()),
                ThroughputCodec.fromWire(wire.getHistory()),
                VectorCodec.fromWire(wire));
    }

    private static InvalidArgumentException invalid(
            io.kvasir.proto.v1.Index wire, String field, String allowed) {
        return new InvalidArgumentException(
                "indexes: "
                        + field
                        + " of '"
                        + wire.getName()
                        + "' is missing or unknown; it must be "
                        + allowed);
    }
}
