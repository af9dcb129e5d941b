package io.kvasir.cli.trigger;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import io.kvasir.engines.trigger.EventFormat;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.stream.StreamRecords;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.SequenceNumbers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// An encoder of a table's changes as AWS Lambda events, with the records of the DynamoDB endpoint.
public final class LambdaEvents {
    /// Attribute names can be longer than Jackson's default limit.
    private static final JsonMapper JSON =
            new JsonMapper(
                    JsonFactory.builder()
                            .streamReadConstraints(
                                    StreamReadConstraints.builder()
                                            .maxNameLength(Integer.MAX_VALUE)
                                            .build())
                            .build());

    private final KvasirClient client;
    private final Optional<Predicate<JsonNode>> filter;
    private final TableArn arns;

    private volatile TableDescription table;

    public LambdaEvents(KvasirClient client, TableDescription table, String region) {
        this(client, table, new TableArn(region, TableArn.DEFAULT.account()), Optional.empty());
    }

    /// @param filter selects the records to deliver; empty for all
    LambdaEvents(
            KvasirClient client,
            TableDescription table,
            TableArn arns,
            Optional<Predicate<JsonNode>> filter) {
        this.filter = filter;
        this.client = client;
        this.table = table;
        this.arns = arns;
    }

    public EventFormat formatOf(TakenChanges batch) {
        return new Shard(
                new StreamRecords(
                        table.name(), table.id(), stream(batch.stream()), batch.shardId(), arns),
                filter);
    }

    private record Shard(StreamRecords records, Optional<Predicate<JsonNode>> filter)
            implements EventFormat {
        @Override
        public boolean includes(TakenChange change) {
            try {
                return filter.isEmpty()
                        || filter.get()
                                .test(JSON.readTree(event(List.of(change))).at("/Records/0"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public byte[] event(List<TakenChange> changes) {
            return records.event(changes.stream().map(LambdaEvents::asRecorded).toList());
        }

        @Override
        public String id(TakenChange change) {
            return records.id(asRecorded(change));
        }
    }

    /// Re-enabling creates a new stream, so the cached table description may be outdated.
    private ChangeStream stream(int number) {
        return find(number)
                .or(() -> {
                    table = client.describeTable(table.name());
                    return find(number);
                })
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "table "
                                        + table.name()
                                        + " has no stream "
                                        + number
                                        + " any more"));
    }

    private Optional<ChangeStream> find(int number) {
        return table.streams().stream().filter(stream -> stream.number() == number).findFirst();
    }

    private static Change asRecorded(TakenChange taken) {
        ItemChange change = taken.change();
        return new Change(
                SequenceNumbers.position(taken.sequenceNumber()).orElseThrow(),
                Change.Kind.valueOf(change.kind().name()),
                change.expired(),
                EncodedItem.of(change.key()),
                change.oldItem().map(EncodedItem::of),
                change.newItem().map(EncodedItem::of));
    }
}
