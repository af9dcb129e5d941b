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

    static WriteResponse told(Replica replica, WriteRequest request, WriteResponse response) {
        WriteResponse.@Nullable Builder told = null;
        for (int i = 0; i < response.getResultsCount(); i++) {
            WriteOperation operation = request.getOperations(i);
            if (operation.getWithCollectionBytes() && !response.getResults(i).hasError()) {
                told = told == null ? response.toBuilder() : told;
                told.getResultsBuilder(i).setCollectionBytes(bytes(replica, operation));
            }
        }
        return told == null ? response : told.build();
    }

    static TransactResponse told(
            Replica replica, TransactRequest request, TransactResponse response) {
        List<TransactAction> actions = Steps.actionsOf(request);
        TransactResponse.@Nullable Builder told = null;
        for (int i = 0; response.getAccepted() && i < response.getActionsCount(); i++) {
            WriteOperation operation = actions.get(i).getOperation();
            if (operation.getWithCollectionBytes()) {
                told = told == null ? response.toBuilder() : told;
                told.getActionsBuilder(i).setCollectionBytes(bytes(replica, operation));
            }
        }
        return told == null ? response : told.build();
    }

    private static long bytes(Replica replica, WriteOperation operation) {
        return replica.collectionBytes(ItemCodec.fromWire(operation.getKey()));
    }
}
