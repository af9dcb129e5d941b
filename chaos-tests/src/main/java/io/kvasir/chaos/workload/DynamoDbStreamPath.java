package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.model.item.Item;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// A stream access path through the routers' DynamoDB Streams API. An iterator issued by one router
/// is occasionally sent to another.
final class DynamoDbStreamPath implements StreamAccessPath {
    private static final Set<String> WRONG =
            Set.of(
                    "TrimmedDataAccessException",
                    "ResourceNotFoundException",
                    "ValidationException");

    private static final int READS_PER_ROUTER = 10;

    private final DynamoDbCaller caller;
    private final RandomGenerator random;
    private final Map<String, String> names = new LinkedHashMap<>();

    /// @param caller not closed by this path
    DynamoDbStreamPath(DynamoDbCaller caller, RandomGenerator random) {
        this.caller = caller;
        this.random = random;
    }

    @Override
    public String name() {
        return "dynamodb";
    }

    @Override
    public List<Part> shards(String table) throws StreamUnavailable {
        List<Part> shards = new ArrayList<>();
        String from = "";
        while (true) {
            Response.Done stream =
                    call("DescribeStream", "{\"StreamArn\":\"%s\"%s}".formatted(arn(table), from))
                            .of("StreamDescription");
            for (Response.Done shard : stream.all("Shards")) {
                shards.add(new Part(shard.text("ShardId"), parent(shard)));
            }
            if (!stream.has("LastEvaluatedShardId")) {
                return shards;
            }
            from =
                    ",\"ExclusiveStartShardId\":\"%s\""
                            .formatted(stream.text("LastEvaluatedShardId"));
        }
    }

    private static Optional<String> parent(Response.Done shard) {
        return Optional.of(shard.text("ParentShardId")).filter(id -> !id.isEmpty());
    }

    private String arn(String table) throws StreamUnavailable {
        String known = names.get(table);
        if (known == null) {
            List<Response.Done> streams =
                    call("ListStreams", "{\"TableName\":\"" + table + "\"}").all("Streams");
            if (streams.isEmpty()) {
                throw new StreamUnavailable(table + " has no stream", true);
            }
            known = streams.getFirst().text("StreamArn");
            names.put(table, known);
        }
        return known;
    }

    @Override
    public String iterator(String table, String shard, Optional<BigInteger> last)
            throws StreamUnavailable {
        String place =
                last.map(sequence ->
                                "\"AFTER_SEQUENCE_NUMBER\",\"SequenceNumber\":\""
                                        + "%021d".formatted(sequence)
                                        + "\"")
                        .orElse("\"TRIM_HORIZON\"");
        return call(
                        "GetShardIterator",
                        "{\"StreamArn\":\"%s\",\"ShardId\":\"%s\",\"ShardIteratorType\":%s}"
                                .formatted(arn(table), shard, place))
                .text("ShardIterator");
    }

    @Override
    public Page read(String table, String shard, String iterator) throws StreamUnavailable {
        if (random.nextInt(READS_PER_ROUTER) == 0) {
            caller.changeRouter();
        }
        Response.Done page = call("GetRecords", "{\"ShardIterator\":\"" + iterator + "\"}");
        return new Page(
                page.all("Records").stream().map(record -> toChange(shard, record)).toList(),
                Optional.of(page.text("NextShardIterator")).filter(next -> !next.isEmpty()));
    }

    static StreamedChange toChange(String shard, Response.Done record) {
        Response.Done change = record.of("dynamodb");
        return new StreamedChange(
                shard,
                new BigInteger(change.text("SequenceNumber")),
                record.text("eventName"),
                change.item("Keys").orElse(Item.EMPTY),
                change.item("OldImage"),
                change.item("NewImage"));
    }

    private Response.Done call(String operation, String body) throws StreamUnavailable {
        return switch (caller.callStreams(operation, body)) {
            case Response.Done done -> done;
            case Response.Failed(String type, String message, _) ->
                    throw new StreamUnavailable(
                            operation + ": " + type + ": " + message, WRONG.contains(type));
        };
    }
}
