package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.model.Limits;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.time.InstantSource;

/// The handler of GetRecords.
record GetRecordsHandler(Core core, TableArn arns, ShardCache shards, InstantSource clock)
        implements ApiOperation.Handler<byte[]> {
    private static final int RECORDS_MAX = 1000;
    private static final int ITERATOR_CHARS_MAX = 2048;
    static final Shape.Structure INPUT =
            Shape.structure("GetRecordsInput")
                    .require("ShardIterator", Shape.text().lengths(1, ITERATOR_CHARS_MAX))
                    .with("Limit", StreamRequests.LIMIT);

    @Override
    public byte[] handle(Structure request, Call call) {
        int limit =
                StreamRequests.limit(
                        request, RECORDS_MAX, "Limit should be less than or equal to ");
        ShardIterator iterator =
                ShardIterator.parse(request.text("ShardIterator", ""), clock.instant());
        NamedStream stream =
                NamedStream.find(core, arns, call, iterator.stream())
                        .orElseThrow(() -> StreamRequests.notFound("Stream does not exist"));
        // The shard existed when the iterator was issued, so it has been trimmed since.
        Shard shard =
                shards.find(core, call, stream, iterator.shard())
                        .orElseThrow(StreamRequests::trimmed);
        ChangePage page = read(call, stream, shard, iterator, limit);
        StreamRecords records =
                new StreamRecords(
                        stream.table().name().value(),
                        stream.table().id(),
                        stream.stream(),
                        shard.id(),
                        arns);
        return JsonReply.object(reply -> {
            reply.startList("Records");
            for (Change change : page.changes()) {
                records.write(reply, change);
            }
            reply.endList();
            if (page.next().isPresent()) {
                reply.text(
                        "NextShardIterator",
                        iterator.next(page.next().get(), clock.instant()).text());
            }
        });
    }

    private ChangePage read(
            Call call, NamedStream stream, Shard shard, ShardIterator iterator, int limit) {
        ReadChanges request =
                new ReadChanges(
                        stream.table(),
                        stream.stream(),
                        shard,
                        iterator.after(),
                        limit,
                        Limits.PAGE_BYTES_MAX);
        try {
            return core.await(call, by -> core.streams().read(request, by));
        } catch (DynamoDbException e) {
            throw e.error().type() == DynamoDbErrorType.TRIMMED_DATA_ACCESS
                    ? StreamRequests.trimmed()
                    : e;
        }
    }
}
