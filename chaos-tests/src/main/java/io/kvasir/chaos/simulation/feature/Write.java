package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// A client's write or check of one item, as a request and as the model evaluates it.
///
/// @param attributes the item of a put, or what an update sets
/// @param removed the attribute that an update removes; empty for none
/// @param withExpired whether an expired item counts as present until it is deleted
record Write(
        SimulatedTable table,
        String name,
        Kind kind,
        Item attributes,
        String removed,
        Condition condition,
        ReturnValues returned,
        boolean withExpired) {
    /// The attribute to which each update adds one.
    private static final String COUNTER = "c";

    private static final Duration BEYOND_THE_RUN = Duration.ofDays(365);

    enum Kind {
        PUT,
        UPDATE,
        DELETE,
        CHECK
    }

    /// Generates a write without a condition. Half of the items expire soon, or have expired.
    ///
    /// @param id unique in the run
    static Write random(
            FeatureRun run,
            SimulatedTable table,
            String name,
            Kind kind,
            long id,
            boolean withExpired) {
        RandomGenerator random = run.random();
        Item item = table.item(name, random);
        if (random.nextInt(3) > 0) {
            long seconds =
                    random.nextInt(4) == 0
                            ? BEYOND_THE_RUN.toSeconds()
                            : random.nextInt(-2, SimulatedTable.TTL_SECONDS_MAX);
            item = item.with(SimulatedTable.UNTIL, AttributeValue.of(run.nowMs() / 1000 + seconds));
        }
        String removed = "";
        if (kind == Kind.UPDATE) {
            item = item.without(SimulatedTable.COLLECTION).without(SimulatedTable.NAME);
            item =
                    SimulatedTable.only(
                            item.attributes().keySet().stream()
                                    .filter(_ -> random.nextBoolean())
                                    .toList(),
                            item);
            removed =
                    run.any(
                            List.of(
                                    "",
                                    "",
                                    SimulatedTable.GROUP,
                                    SimulatedTable.NUMBER,
                                    SimulatedTable.UNTIL));
        }
        return new Write(
                table,
                name,
                kind,
                item.without(removed).with(SimulatedTable.WRITER, AttributeValue.of(id)),
                removed,
                Condition.NONE,
                ReturnValues.NONE,
                withExpired);
    }

    /// A put of just the key. Unlike other writes, it can leave an item as it was.
    Write bare() {
        return new Write(
                table,
                name,
                Kind.PUT,
                table.keyAttributes(name),
                "",
                condition,
                returned,
                withExpired);
    }

    Write with(Condition newCondition, ReturnValues newReturned) {
        return new Write(
                table, name, kind, attributes, removed, newCondition, newReturned, withExpired);
    }

    Bytes key() {
        return table.key(name);
    }

    /// The item that results if the condition holds.
    Optional<Item> apply(Optional<Item> before) {
        return switch (kind) {
            case PUT -> Optional.of(attributes);
            case DELETE -> Optional.empty();
            case CHECK -> before;
            case UPDATE -> {
                Item item = before.orElse(table.keyAttributes(name)).without(removed);
                for (var each : attributes.attributes().entrySet()) {
                    item = item.with(each.getKey(), each.getValue());
                }
                long count = SimulatedTable.number(item, COUNTER).orElse(0);
                yield Optional.of(item.with(COUNTER, AttributeValue.of(count + 1)));
            }
        };
    }

    /// The attributes that the response must have.
    Optional<Item> response(Optional<Item> before) {
        return switch (returned) {
            case NONE -> Optional.empty();
            case ALL_OLD -> before;
            case ALL_NEW -> apply(before);
            case UPDATED_OLD -> updated(before);
            case UPDATED_NEW -> updated(apply(before));
        };
    }

    private Optional<Item> updated(Optional<Item> item) {
        List<String> names = new ArrayList<>(attributes.attributes().keySet());
        names.addAll(List.of(COUNTER, removed));
        return item.map(whole -> SimulatedTable.only(names, whole)).filter(part -> !part.isEmpty());
    }

    /// @param token empty for none
    /// @param isBlind whether the item need not be read, which leaves the counts unsure
    TransactWrite.Action action(String token, boolean isBlind) {
        Map<String, AttributeValue> values = new TreeMap<>();
        if (kind == Kind.UPDATE) {
            attributes
                    .attributes()
                    .forEach((attribute, value) -> values.put(":" + attribute, value));
            values.put(":one", AttributeValue.of(1));
        }
        WriteOptions options =
                new WriteOptions(
                        condition.text(),
                        new Substitutions(Map.of(), condition.valuesWith(values)),
                        returned,
                        /* returnItemOnConditionFailure= */ true,
                        token,
                        !isBlind);
        Item key = table.keyAttributes(name);
        return switch (kind) {
            case PUT ->
                    new TransactWrite.Action.Put(
                            new PutItem(table.name, EncodedItem.of(attributes), options));
            case UPDATE ->
                    new TransactWrite.Action.Update(
                            new UpdateItem(table.name, key, expression(), options));
            case DELETE ->
                    new TransactWrite.Action.Delete(new DeleteItem(table.name, key, options));
            case CHECK -> new TransactWrite.Action.Check(table.name, key, options);
        };
    }

    /// The request for this write alone.
    DataRequest<WriteReply> request(String token, boolean isBlind) {
        return switch (action(token, isBlind)) {
            case TransactWrite.Action.Put(PutItem put) -> put;
            case TransactWrite.Action.Update(UpdateItem update) -> update;
            case TransactWrite.Action.Delete(DeleteItem delete) -> delete;
            case TransactWrite.Action.Check _ ->
                    throw new IllegalStateException("a check needs a transaction");
        };
    }

    private String expression() {
        return attributes.attributes().keySet().stream()
                        .map(attribute -> attribute + " = :" + attribute)
                        .collect(Collectors.joining(", ", "SET ", " ADD " + COUNTER + " :one"))
                + (removed.isEmpty() ? "" : " REMOVE " + removed);
    }

    @Override
    public String toString() {
        return "%s %s of %s%s: %s, removing '%s', if %s, returning %s"
                .formatted(
                        kind,
                        name,
                        table.name,
                        withExpired ? " even if expired" : "",
                        attributes,
                        removed,
                        condition,
                        returned);
    }
}
