package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.validation.ConstraintCheck;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The list of DynamoDB Streams operations.
public final class StreamOperations {
    /// A stream ARN, alone or at the start of a shard iterator.
    private static final Pattern STREAM = Pattern.compile("arn:[^/]*:table/([^/]+)/stream/([^|]+)");

    private StreamOperations() {}

    public static List<ApiOperation> all(Core core, TableArn arn, InstantSource clock) {
        ShardCache shards = new ShardCache();
        AccessRule onStream = AccessRule.on(request -> stream(request.text("StreamArn", "")));
        return List.of(
                operation(
                        ListStreamsHandler.INPUT,
                        AccessRule.on(request -> AccessRule.listed(request, "TableName").streams()),
                        new ListStreamsHandler(core, arn)),
                operation(
                        DescribeStreamHandler.INPUT,
                        onStream,
                        new DescribeStreamHandler(core, arn)),
                operation(
                        GetShardIteratorHandler.INPUT,
                        onStream,
                        new GetShardIteratorHandler(core, arn, shards, clock)),
                operation(
                                GetRecordsHandler.INPUT,
                                AccessRule.on(request -> stream(request.text("ShardIterator", ""))),
                                new GetRecordsHandler(core, arn, shards, clock))
                        .costing(ApiOperation.Cost.LARGE_READ));
    }

    /// The Streams API has its own target prefix, and omits the invalid values from its messages.
    private static ApiOperation operation(
            Shape.Structure input, AccessRule rule, ApiOperation.Handler<byte[]> handler) {
        return ApiOperation.blocking(input, rule, handler)
                .inService("DynamoDBStreams_20120810")
                .withConstraints(ConstraintCheck::checkWithoutValues);
    }

    /// A malformed ARN names no stream, so the operation will reject it.
    private static Resource stream(String arn) {
        Matcher parts = STREAM.matcher(arn);
        return parts.lookingAt()
                ? Resource.of(new TableName(parts.group(1))).stream(parts.group(2))
                : Resource.TABLES.streams();
    }
}
