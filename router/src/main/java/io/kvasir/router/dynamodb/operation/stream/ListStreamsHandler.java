package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.TableAdmin.TablePage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The handler of ListStreams, which lists streams by table, newest first.
record ListStreamsHandler(Core core, TableArn arns) implements ApiOperation.Handler<byte[]> {
    private static final int STREAMS_MAX = 100;
    private static final int TABLES_MAX = 100;
    static final Shape.Structure INPUT =
            Shape.structure("ListStreamsInput")
                    .with("TableName", Shapes.NEW_TABLE)
                    .with("Limit", StreamRequests.LIMIT)
                    .with("ExclusiveStartStreamArn", StreamRequests.STREAM_ARN);

    @Override
    public byte[] handle(Structure request, Call call) {
        int limit =
                StreamRequests.limit(
                        request,
                        STREAMS_MAX,
                        "Limit cannot be greater than the maximum allowed size: ");
        @Nullable String after = request.text("ExclusiveStartStreamArn");
        Optional<TableName> startTable =
                Optional.ofNullable(after).flatMap(arn -> NamedStream.tableName(arns, arn));
        Optional<TableName> wanted =
                Optional.ofNullable(request.text("TableName")).map(TableName::new);
        if (after != null
                && (startTable.isEmpty() || (wanted.isPresent() && !startTable.equals(wanted)))) {
            throw DynamoDbException.validation(
                    StreamRequests.INVALID
                            + "ExclusiveStartStreamArn provided is invalid: "
                            + after);
        }
        List<NamedStream> found = new ArrayList<>();
        if (wanted.isPresent() || startTable.isPresent()) {
            core.find(call, wanted.or(() -> startTable).orElseThrow())
                    .ifPresent(table -> found.addAll(olderThan(streams(table), after)));
        }
        if (wanted.isEmpty()) {
            ofTables(call, startTable, limit, found);
        }
        List<NamedStream> page = found.subList(0, Math.min(limit, found.size()));
        return JsonReply.object(reply -> {
            reply.startList("Streams");
            for (NamedStream each : page) {
                reply.startObject();
                reply.text("StreamArn", each.arn());
                reply.text("TableName", each.table().name().value());
                reply.text("StreamLabel", Resource.label(each.stream()));
                reply.endObject();
            }
            reply.endList();
            // DynamoDB sets the last evaluated ARN on every full page.
            if (page.size() == limit) {
                reply.text("LastEvaluatedStreamArn", page.getLast().arn());
            }
        });
    }

    /// Adds the streams of the tables after `start` until the limit is reached.
    private void ofTables(
            Call call, Optional<TableName> start, int limit, List<NamedStream> found) {
        Optional<TableName> after = start;
        while (found.size() < limit) {
            TablePage names = core.list(call, after, TABLES_MAX);
            core.current(call, names.tables().stream())
                    .forEach(table -> found.addAll(streams(table)));
            after = names.lastEvaluatedTable();
            if (after.isEmpty()) {
                return;
            }
        }
    }

    private List<NamedStream> streams(Table table) {
        List<NamedStream> streams = new ArrayList<>();
        for (ChangeStream stream : table.streams().reversed()) {
            streams.add(new NamedStream(table, stream, arns.of(table.name().value(), stream)));
        }
        return streams;
    }

    /// Returns the streams older than the last one of the previous page, which may no longer exist.
    private static List<NamedStream> olderThan(List<NamedStream> streams, @Nullable String last) {
        return last == null
                ? streams
                : streams.stream().filter(each -> each.arn().compareTo(last) < 0).toList();
    }
}
