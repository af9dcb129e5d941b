package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.operation.TableArn;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/// A writer for the secondary indexes in a table description.
record IndexDescriptions(Table table, TableArn arn, Instant now) {
    void write(JsonReply reply) throws IOException {
        write(reply, "GlobalSecondaryIndexes", index -> index.isGlobal() && !index.isVector());
        write(reply, "LocalSecondaryIndexes", index -> !index.isGlobal());
        write(reply, VectorIndexes.MEMBER, Index::isVector);
    }

    private void write(JsonReply reply, String member, Predicate<Index> kind) throws IOException {
        List<Index> indexes = table.indexes().stream().filter(kind).toList();
        if (indexes.isEmpty()) {
            return;
        }
        reply.startList(member);
        for (Index index : indexes) {
            reply.startObject();
            write(reply, index);
            reply.endObject();
        }
        reply.endList();
    }

    private void write(JsonReply reply, Index index) throws IOException {
        reply.text("IndexName", index.name());
        if (index.isVector()) {
            VectorIndexes.write(reply, index);
        } else {
            keySchema(reply, index);
        }
        projection(reply, index.projection());
        if (index.isGlobal()) {
            state(reply, index);
        }
        TableSize size = index.size().orElse(TableSize.NONE);
        reply.whole("IndexSizeBytes", size.bytes());
        reply.whole("ItemCount", size.items());
        reply.text("IndexArn", arn.of(table.name().value()) + "/index/" + index.name());
    }

    private static void keySchema(JsonReply reply, Index index) throws IOException {
        reply.startList("KeySchema");
        for (KeyAttribute key : index.partitionKey()) {
            key(reply, key, "HASH");
        }
        for (KeyAttribute key : index.sortKey()) {
            key(reply, key, "RANGE");
        }
        reply.endList();
    }

    static void key(JsonReply reply, KeyAttribute key, String type) throws IOException {
        reply.startObject();
        reply.text("AttributeName", key.name());
        reply.text("KeyType", type);
        reply.endObject();
    }

    /// The indexes of a table that is being created need no backfill.
    private void state(JsonReply reply, Index index) throws IOException {
        boolean isNew = table.state() == Table.State.CREATING;
        Index.State state = isNew ? Index.State.CREATING : index.state();
        reply.text("IndexStatus", state.name());
        if (!isNew && state == Index.State.CREATING) {
            reply.flag("Backfilling", true);
        }
        if (!index.isVector()) {
            WarmThroughputs.write(
                    reply,
                    index.history().warm(index.throughput(), index.capacity()),
                    state.name());
            TableDescription.throughput(reply, index.capacity(), index.history(), now);
        }
    }

    private static void projection(JsonReply reply, IndexProjection projection) throws IOException {
        reply.startObject("Projection");
        reply.text("ProjectionType", projection.kind().name());
        if (projection.kind() == IndexProjection.Kind.INCLUDE) {
            reply.startList("NonKeyAttributes");
            for (String attribute : projection.attributes()) {
                reply.element(attribute);
            }
            reply.endList();
        }
        reply.endObject();
    }
}
