package io.kvasir.node.service;

import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Item collection sizes, added to the responses of writes that request them.
final class CollectionSizes {
    private CollectionSizes() {}

    static WriteResponse withSizes(Replica replica, WriteRequest request, WriteResponse response) {
        WriteResponse.@Nullable Builder builder = null;
        for (int i = 0; i < response.getResultsCount(); i++) {
            WriteOperation operation = request.getOperations(i);
            if (operation.getWithCollectionBytes() && !response.getResults(i).hasError()) {
                builder = builder == null ? response.toBuilder() : builder;
                builder.getResultsBuilder(i).setCollectionBytes(bytes(replica, operation));
            }
        }
        return builder == null ? response : builder.build();
    }

    static TransactResponse withSizes(
            Replica replica, TransactRequest request, TransactResponse response) {
        List<TransactAction> actions = Steps.actionsOf(request);
        TransactResponse.@Nullable Builder builder = null;
        for (int i = 0; response.getAccepted() && i < response.getActionsCount(); i++) {
            WriteOperation operation = actions.get(i).getOperation();
            if (operation.getWithCollectionBytes()) {
                builder = builder == null ? response.toBuilder() : builder;
                builder.getActionsBuilder(i).setCollectionBytes(bytes(replica, operation));
            }
        }
        return builder == null ? response : builder.build();
    }

    private static long bytes(Replica replica, WriteOperation operation) {
        return replica.collectionBytes(ItemCodec.fromWire(operation.getKey()));
    }
}
