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
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.SequenceNumbers;
import io.kvasir.streams.Shard;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// The handler of GetShardIterator.
record GetShardIteratorHandler(Core core, TableArn arns, ShardCache shards, InstantSource clock)
        implements ApiOperation.Handler<byte[]> {
    private static final double MILLIS = 1000.0;
    static final Shape.Structure INPUT =
            Shape.structure("GetShardIteratorInput")
                    .require("StreamArn", StreamRequests.STREAM_ARN)
                    .require("ShardId", StreamRequests.SHARD_ID)
                    .require(
                            "ShardIteratorType",
                            Shape.oneOf(
                                    "AFTER_SEQUENCE_NUMBER",
                                    "LATEST",
                                    "AT_TIMESTAMP",
                                    "AT_SEQUENCE_NUMBER",
                                    "TRIM_HORIZON"))
                    .with("SequenceNumber", Shape.text().lengths(21, 40))
                    .with("Timestamp", new Shape.Fraction());

    @Override
    public byte[] handle(Structure request, Call call) {
        String type = request.text("ShardIteratorType", "");
        checkFits(request, "SequenceNumber", type.endsWith("_SEQUENCE_NUMBER"));
        checkFits(request, "Timestamp", type.equals("AT_TIMESTAMP"));
        String arn = StreamRequests.streamArn(request);
        NamedStream stream =
                NamedStream.find(core, arns, call, arn)
                        .orElseThrow(() -> StreamRequests.notFound("Stream does not exist"));
        Shard shard =
                shards.find(core, call, stream, request.text("ShardId", ""))
                        .orElseThrow(GetShardIteratorHandler::shardNotFound);
        Position after =
                switch (type) {
                    case "AT_SEQUENCE_NUMBER" -> before(number(request));
                    case "AFTER_SEQUENCE_NUMBER" -> number(request);
                    case "AT_TIMESTAMP" -> at(request, stream);
                    case "LATEST" -> latest(call, stream, shard);
                    default -> Position.BEGINNING;
                };
        if (!type.equals("LATEST") && isTrimmed(call, stream, shard, after)) {
            // The shard cache can outlive a shard that has expired entirely.
            if (isTrimmed(call, stream, shard, Position.BEGINNING)) {
                throw shardNotFound();
            }
            if (request.has("SequenceNumber")) {
                throw StreamRequests.trimmed();
            }
            after = Position.BEGINNING;
        }
        ShardIterator iterator = new ShardIterator(arn, shard.id(), after, clock.instant());
        return JsonReply.object(reply -> reply.text("ShardIterator", iterator.text()));
    }

    private Position latest(Call call, NamedStream stream, Shard shard) {
        return core.await(
                call, by -> core.streams().latest(stream.table(), stream.stream(), shard, by));
    }

    /// Whether GetRecords would reject the position. The Kinesis Client Library handles that as an
    /// expired iterator and requests the same position again; it skips to the trim horizon only
    /// when GetShardIterator rejects the position too.
    private boolean isTrimmed(Call call, NamedStream stream, Shard shard, Position after) {
        ReadChanges probe =
                new ReadChanges(
                        stream.table(), stream.stream(), shard, after, 1, Limits.PAGE_BYTES_MAX);
        try {
            var _ = core.await(call, by -> core.streams().read(probe, by));
            return false;
        } catch (DynamoDbException e) {
            if (e.error().type() == DynamoDbErrorType.TRIMMED_DATA_ACCESS) {
                return true;
            }
            throw e;
        }
    }

    private static DynamoDbException shardNotFound() {
        return StreamRequests.notFound("Shard does not exist");
    }

    /// Requires the parameter for the iterator types that use it, and rejects it for others.
    private static void checkFits(Structure request, String parameter, boolean isNeeded) {
        if (isNeeded && !request.has(parameter)) {
            throw invalid("Invalid " + parameter);
        }
        if (!isNeeded && request.has(parameter)) {
            throw invalid(parameter + " should not be passed for this iterator type");
        }
    }

    private static Position number(Structure request) {
        return SequenceNumbers.position(request.text("SequenceNumber", ""))
                .orElseThrow(() -> invalid("Invalid SequenceNumber"));
    }

    private static Position before(Position position) {
        return position.rank() == 0
                ? position
                : new Position(position.version(), position.rank() - 1);
    }

    private Position at(Structure request, NamedStream stream) {
        @Nullable Double seconds = request.fraction("Timestamp");
        Instant wanted = Instant.ofEpochMilli(Math.round((seconds == null ? 0 : seconds) * MILLIS));
        Instant now = clock.instant();
        if (wanted.isAfter(now)) {
            throw invalid("Timestamp is in the future");
        }
        Instant oldest = now.minus(Duration.ofHours(stream.stream().retentionHours()));
        return wanted.isAfter(oldest) ? Position.at(wanted) : Position.BEGINNING;
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(StreamRequests.INVALID + message);
    }
}
