package io.kvasir.proto;

import io.kvasir.proto.internal.v1.Change;
import io.kvasir.proto.internal.v1.PointedItem;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.ReadResponseOrBuilder;
import io.kvasir.proto.internal.v1.VectorMatch;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.v1.ReturnValues;

/// The approximate memory of a node's responses, which nodes and routers must measure alike.
public final class ResponseSizes {
    /// The objects around an item, which are most of the memory of a small one.
    private static final int ELEMENT_BYTES = 64;

    private ResponseSizes() {}

    public static int of(ReadResponseOrBuilder page) {
        int bytes = 0;
        for (int i = 0; i < page.getItemsCount(); i++) {
            bytes += ELEMENT_BYTES + page.getItems(i).getItem().size();
        }
        for (PointedItem pointed : page.getPointedList()) {
            bytes += ELEMENT_BYTES + pointed.getPointer().size();
        }
        for (VectorMatch match : page.getMatchesList()) {
            bytes += ELEMENT_BYTES + match.getKey().size() + match.getItem().size();
        }
        return bytes;
    }

    public static int of(ReadChangesResponse page) {
        int bytes = 0;
        for (Change change : page.getChangesList()) {
            bytes += ELEMENT_BYTES + change.getSerializedSize();
        }
        return bytes;
    }

    /// The limit for the operation at a position; 0 if it has none.
    public static int returnedBytesMax(WriteRequest request, int position) {
        return position < request.getReturnedBytesMaxCount()
                ? request.getReturnedBytesMax(position)
                : 0;
    }

    /// Sets the limit for the operation that was added last. Most requests need no list of limits.
    public static void limitLast(WriteRequest.Builder request, int bytesMax) {
        if (bytesMax > 0) {
            while (request.getReturnedBytesMaxCount() < request.getOperationsCount() - 1) {
                request.addReturnedBytesMax(0);
            }
            request.addReturnedBytesMax(bytesMax);
        }
    }

    /// Whether an operation can return attributes.
    public static boolean returnsItem(WriteOperation operation) {
        return operation.getReturnValues() != ReturnValues.NONE
                || operation.getReturnItemOnConditionFailure();
    }

    /// @param bytesMax 0 for no limit
    public static boolean exceeds(int bytes, int bytesMax) {
        return bytesMax > 0 && bytes > bytesMax;
    }
}
