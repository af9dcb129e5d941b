package io.kvasir.proto;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.proto.v1.Index;
import io.kvasir.proto.v1.KeyAttribute;
import io.kvasir.proto.v1.VectorIndex;
import java.util.List;
import java.util.Optional;

/// The protobuf codec for the definitions of vector indexes.
public final class VectorCodec {
    private VectorCodec() {}

    /// Moves the partition key into the definition, so that older servers reject the index.
    static void addTo(Index.Builder index, VectorDefinition vector) {
        VectorIndex.Builder wire =
                index.getVectorBuilder()
                        .setAttribute(vector.attribute())
                        .setDimensions(vector.dimensions())
                        .setDistance(toWire(vector.distance()));
        vector.filters().forEach(filter -> wire.addFilters(ClusterCodec.toWire(filter)));
        if (index.getPartitionKeyCount() == 1) {
            wire.setPartitionKey(index.getPartitionKey(0));
            index.clearPartitionKey();
        }
    }

    /// Returns the partition key of any index.
    static List<KeyAttribute> partitionKey(Index index) {
        if (index.hasVector() && index.getPartitionKeyCount() > 0) {
            throw new InvalidArgumentException(
                    "indexes: vector index '"
                            + index.getName()
                            + "' has a partition_key; it may have only one attribute, in vector.partition_key");
        }
        return index.getVector().hasPartitionKey()
                ? List.of(index.getVector().getPartitionKey())
                : index.getPartitionKeyList();
    }

    static Optional<VectorDefinition> fromWire(Index index) {
        if (!index.hasVector()) {
            return Optional.empty();
        }
        VectorIndex wire = index.getVector();
        return Optional.of(
                new VectorDefinition(
                        wire.getAttribute(),
                        wire.getDimensions(),
                        fromWire(wire.getDistance()),
                        wire.getFiltersList().stream()
                                .map(filter ->
                                        ClusterCodec.fromWire("indexes.vector.filters", filter))
                                .toList()));
    }

    public static io.kvasir.proto.v1.DistanceFunction toWire(DistanceFunction distance) {
        return io.kvasir.proto.v1.DistanceFunction.valueOf(distance.name());
    }

    /// @throws InvalidArgumentException if it is missing or unknown
    public static DistanceFunction fromWire(io.kvasir.proto.v1.DistanceFunction wire) {
        return switch (wire) {
            case COSINE -> DistanceFunction.COSINE;
            case EUCLIDEAN -> DistanceFunction.EUCLIDEAN;
            case DOT_PRODUCT -> DistanceFunction.DOT_PRODUCT;
            case DISTANCE_FUNCTION_UNSPECIFIED, UNRECOGNIZED ->
                    throw new InvalidArgumentException(
                            "distance is missing or unknown; it must be COSINE, EUCLIDEAN or DOT_PRODUCT");
        };
    }
}
