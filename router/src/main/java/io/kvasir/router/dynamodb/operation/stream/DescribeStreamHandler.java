package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.table.TableDescription;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.streams.SequenceNumbers;
import io.kvasir.streams.Shard;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The handler of DescribeStream.
record DescribeStreamHandler(Core core, TableArn arns) implements ApiOperation.Handler<byte[]> {
    private static final int SHARDS_MAX = 100;
    private static final double MILLIS = 1000.0;
    static final Shape.Structure INPUT =
            Shape.structure("DescribeStreamInput")
                    .require("StreamArn", StreamRequests.STREAM_ARN)
                    .with("Limit", StreamRequests.LIMIT)
                    .with("ExclusiveStartShardId", StreamRequests.SHARD_ID)
                    .with(
                            "ShardFilter",
                            Shape.structure("ShardFilter")
                                    .with("Type", Shape.oneOf("CHILD_SHARDS"))
                                    .with("ShardId", StreamRequests.SHARD_ID));

    @Override
    public byte[] handle(Structure request, Call call) {
        int limit =
                StreamRequests.limit(
                        request,
                        SHARDS_MAX,
                        "Limit cannot be greater than the maximum allowed size: ");
        String arn = StreamRequests.streamArn(request);
        NamedStream stream =
                NamedStream.describe(core, arns, call, arn)
                        .orElseThrow(
                                () -> StreamRequests.notFound("Stream: " + arn + " not found"));
        List<Shard> shards = wanted(ShardCache.all(core, call, stream), request);
        return JsonReply.object(reply -> {
            reply.startObject("StreamDescription");
            describe(reply, stream);
            reply.startList("Shards");
            for (Shard shard : shards.subList(0, Math.min(limit, shards.size()))) {
                describe(reply, shard);
            }
            reply.endList();
            if (shards.size() > limit) {
                reply.text("LastEvaluatedShardId", shards.get(limit - 1).id());
            }
            reply.endObject();
        });
    }

    /// Sorts by shard id, which starts with the creation time, so that pagination stays consistent
    /// while shards are created and expire.
    private static List<Shard> wanted(List<Shard> all, Structure request) {
        @Nullable Structure filter = request.structure("ShardFilter");
        String after = request.text("ExclusiveStartShardId", "");
        return all.stream()
                .filter(shard -> shard.id().compareTo(after) > 0)
                .filter(shard ->
                        filter == null
                                || shard.parent()
                                        .equals(Optional.ofNullable(filter.text("ShardId"))))
                .sorted(Comparator.comparing(Shard::id))
                .toList();
    }

    private static void describe(JsonReply reply, NamedStream named) throws IOException {
        reply.text("StreamArn", named.arn());
        reply.text("StreamLabel", Resource.label(named.stream()));
        reply.text("StreamStatus", named.stream().state().name());
        reply.text("StreamViewType", named.stream().view().name());
        reply.fraction(
                "CreationRequestDateTime", named.stream().createdAt().toEpochMilli() / MILLIS);
        reply.text("TableName", named.table().name().value());
        TableDescription.keySchema(reply, named.table().keySchema());
    }

    private static void describe(JsonReply reply, Shard shard) throws IOException {
        reply.startObject();
        reply.text("ShardId", shard.id());
        reply.startObject("SequenceNumberRange");
        reply.text("StartingSequenceNumber", SequenceNumbers.first(shard));
        if (!shard.isOpen()) {
            reply.text("EndingSequenceNumber", SequenceNumbers.last(shard));
        }
        reply.endObject();
        if (shard.parent().isPresent()) {
            reply.text("ParentShardId", shard.parent().get());
        }
        reply.endObject();
    }
}
