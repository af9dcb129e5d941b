package io.kvasir.router.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.PutItemRequest;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The header of a single-item write in an `ExchangeRequest`, read without parsing its item.
///
/// @param operation the name of the equivalent unary method
record WritePeek(long id, String operation, String table) {
    /// The field number of `table` in all three requests.
    private static final int TABLE = PutItemRequest.TABLE_FIELD_NUMBER;

    private static final Map<Integer, String> WRITES =
            Map.of(
                    ExchangeRequest.PUT_ITEM_FIELD_NUMBER, "PutItem",
                    ExchangeRequest.UPDATE_ITEM_FIELD_NUMBER, "UpdateItem",
                    ExchangeRequest.DELETE_ITEM_FIELD_NUMBER, "DeleteItem");

    /// @return null for other requests, and unless the fields are in their usual order
    static @Nullable WritePeek of(ByteString request) {
        try {
            CodedInputStream in = request.newCodedInput();
            if (in.readTag() != ExchangeRequest.ID_FIELD_NUMBER << 3) {
                return null;
            }
            long id = in.readUInt64();
            int tag = in.readTag();
            if (tag == ExchangeRequest.TIMEOUT_MS_FIELD_NUMBER << 3) {
                in.readUInt64();
                tag = in.readTag();
            }
            String operation = WRITES.get(WireFormat.getTagFieldNumber(tag));
            boolean hasTable =
                    operation != null
                            && in.readRawVarint32() > 0
                            && in.readTag() == (TABLE << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
            return operation != null && hasTable
                    ? new WritePeek(id, operation, in.readString())
                    : null;
        } catch (IOException e) {
            return null;
        }
    }
}
