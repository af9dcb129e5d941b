package io.kvasir.bench.counts;

import static io.kvasir.bench.counts.Operation.PAGE_ITEMS;
import static io.kvasir.bench.counts.Operation.TRANSACTION_ITEMS;
import static io.kvasir.bench.counts.Tables.collection;
import static io.kvasir.bench.counts.Tables.key;
import static io.kvasir.bench.counts.Tables.keys;

import io.kvasir.client.BatchGet;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.ExecuteStatement;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.Statement;
import io.kvasir.client.TransactGet;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.client.WriteResult;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.random.RandomGenerator;

/// The operations through the Java client, with its default of idempotency tokens.
record ClientCalls(KvasirClient client) implements Calls {
    @Override
    public void perform(Operation operation, Tables tables, RandomGenerator random) {
        String table = tables.plain();
        var _ =
                switch (operation) {
                    case GET -> client.get(GetItem.from(table, key(random)));
                    case GET_STRONG -> client.get(GetItem.from(table, key(random)).strong());
                    case PUT -> client.put(PutItem.into(table, tables.item(key(random), random)));
                    case UPDATE ->
                            client.update(
                                    UpdateItem.in(table, key(random))
                                            .add("n", AttributeValue.of(1))
                                            .onlyIfExists("k"));
                    case PUT_AND_DELETE -> putAndDelete(tables, random);
                    case QUERY -> client.query(Query.of(table, "k", collection(random)));
                    case SCAN -> client.scan(Scan.of(table).limit(PAGE_ITEMS));
                    case BATCH_GET ->
                            client.batchGet(BatchGet.from(table, keys(random, PAGE_ITEMS)));
                    case BATCH_WRITE -> client.batchWrite(batchWrite(tables, random));
                    case TRANSACT_GET ->
                            client.transactGet(
                                    TransactGet.of(
                                            keys(random, TRANSACTION_ITEMS).stream()
                                                    .map(key -> GetItem.from(table, key))
                                                    .toList()));
                    case TRANSACT_WRITE -> client.transactWrite(transaction(tables, random));
                    case PARTIQL_SELECT -> client.execute(statement(SELECT, table, random));
                    case PARTIQL_UPDATE -> client.execute(statement(UPDATE, table, random));
                    case PUT_INDEXED ->
                            client.put(
                                    PutItem.into(
                                            tables.indexed(), tables.item(key(random), random)));
                    case QUERY_INDEX ->
                            client.query(
                                    Query.of(tables.indexed(), "g", collection(random))
                                            .index(Tables.INDEX));
                    case PUT_STREAMED ->
                            client.put(
                                    PutItem.into(
                                            tables.streamed(), tables.item(key(random), random)));
                };
    }

    private WriteResult putAndDelete(Tables tables, RandomGenerator random) {
        Item key = Tables.newKey(random);
        client.put(PutItem.into(tables.plain(), tables.item(key, random)));
        return client.delete(DeleteItem.from(tables.plain(), key));
    }

    private static BatchWrite batchWrite(Tables tables, RandomGenerator random) {
        return BatchWrite.of(
                keys(random, PAGE_ITEMS).stream()
                        .map(key -> new BatchWrite.Put(tables.plain(), tables.item(key, random)))
                        .toList());
    }

    private static TransactWrite transaction(Tables tables, RandomGenerator random) {
        return TransactWrite.of(
                keys(random, TRANSACTION_ITEMS).stream()
                        .map(key ->
                                new TransactWrite.Action.Put(
                                        PutItem.into(tables.plain(), tables.item(key, random))))
                        .toArray(TransactWrite.Action[]::new));
    }

    private static ExecuteStatement statement(String text, String table, RandomGenerator random) {
        return ExecuteStatement.of(
                Statement.of(
                        text.formatted(table),
                        key(random).attributes().values().toArray(AttributeValue[]::new)));
    }
}
