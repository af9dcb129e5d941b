package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.EncodedSize;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.SequenceNumbers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// A writer of a shard's changes as DynamoDB Streams records, for GetRecords and trigger events.
///
/// @param table the table name
/// @param tableId the table id
/// @param shard the shard id
public record StreamRecords(
        String table, String tableId, ChangeStream stream, String shard, TableArn arns) {
    private static final String VERSION = "1.1";
    private static final String TTL_PRINCIPAL = "dynamodb.amazonaws.com";

    /// Returns the event that a trigger function receives.
    public byte[] event(List<Change> changes) {
        return JsonReply.object(reply -> {
            reply.startList("Records");
            for (Change change : changes) {
                reply.startObject();
                members(reply, change);
                if (change.expired()) {
                    identity(reply, "principalId", "type");
                }
                reply.text("eventSourceARN", arns.of(table, stream));
                reply.endObject();
            }
            reply.endList();
        });
    }

    /// Writes a record in the format of `GetRecords`.
    void write(JsonReply reply, Change change) throws IOException {
        reply.startObject();
        members(reply, change);
        if (change.expired()) {
            identity(reply, "PrincipalId", "Type");
        }
        reply.endObject();
    }

    private void members(JsonReply reply, Change change) throws IOException {
        reply.text("eventID", id(change));
        reply.text("eventName", change.kind().name());
        reply.text("eventVersion", VERSION);
        reply.text("eventSource", "aws:dynamodb");
        reply.text("awsRegion", arns.region());
        reply.startObject("dynamodb");
        reply.whole("ApproximateCreationDateTime", change.position().time().getEpochSecond());
        reply.item("Keys", change.key());
        long size = size(change.key());
        if (change.newImage().isPresent()) {
            reply.item("NewImage", change.newImage().get());
            size += size(change.newImage().get());
        }
        if (change.oldImage().isPresent()) {
            reply.item("OldImage", change.oldImage().get());
            size += size(change.oldImage().get());
        }
        reply.text("SequenceNumber", SequenceNumbers.of(change.position()));
        reply.whole("SizeBytes", size);
        reply.text("StreamViewType", stream.view().name());
        reply.endObject();
    }

    private static void identity(JsonReply reply, String principal, String type)
            throws IOException {
        reply.startObject("userIdentity");
        reply.text(principal, TTL_PRINCIPAL);
        reply.text(type, "Service");
        reply.endObject();
    }

    /// Returns the event id, which is unique and stable across reads.
    public String id(Change change) {
        String name =
                tableId
                        + '/'
                        + stream.number()
                        + '/'
                        + shard
                        + SequenceNumbers.of(change.position());
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }

    private static long size(EncodedItem item) {
        return EncodedSize.of(BackingArray.of(item.bytes()));
    }
}
