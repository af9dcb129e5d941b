package io.kvasir.bench.store;

import io.kvasir.bench.application.ApplicationTables;
import io.kvasir.bench.application.CartLine;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.Expression;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.TransactionCanceledException;
import io.kvasir.client.UpdateItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The application tables in Kvasir. Products and orders share a table, whose sparse global index
/// holds only the orders.
record KvasirApplications(KvasirClient client) implements ApplicationTables {
    static final String SESSIONS = "BenchSessions";
    static final String CARTS = "BenchCarts";
    static final String FEEDS = "BenchFeeds";
    static final String SHOP = "BenchShop";
    private static final String BY_CUSTOMER = "by-customer";
    private static final String KEY = "k";
    private static final String TIME = "at";
    private static final String TEXT = "body";
    private static final String VERSION = "version";
    private static final String LINES = "lines";
    private static final String STOCK = "stock";
    private static final String CUSTOMER = "customer";

    @Override
    public void create() {
        KeySchema byKey = KeySchema.of(KEY, KeyType.S);
        KvasirStore.create(client, SESSIONS, byKey);
        KvasirStore.create(client, CARTS, byKey);
        KvasirStore.create(client, FEEDS, KeySchema.of(KEY, KeyType.S, TIME, KeyType.N));
        KvasirStore.create(
                client,
                SHOP,
                byKey,
                TableIndex.global(BY_CUSTOMER, CUSTOMER, KeyType.S).andSortKey(TIME, KeyType.N));
    }

    @Override
    public void putSession(long key, Row session) {
        client.put(PutItem.into(SESSIONS, item(key(key), VERSION, session)));
    }

    @Override
    public Optional<Row> session(long key) {
        return client.get(GetItem.from(SESSIONS, key(key)).strong())
                .item()
                .map(item -> row(item, VERSION));
    }

    @Override
    public boolean renewSession(long key, long version, long time) {
        return update(
                UpdateItem.in(SESSIONS, key(key))
                        .set(VERSION, AttributeValue.of(version + 1))
                        .set(TIME, AttributeValue.of(time))
                        .onlyIf(Expression.equalTo(VERSION, AttributeValue.of(version))));
    }

    @Override
    public void putCart(long key, List<CartLine> lines) {
        client.put(PutItem.into(CARTS, key(key).with(LINES, list(lines))));
    }

    @Override
    public List<CartLine> cart(long key) {
        Item cart = client.get(GetItem.from(CARTS, key(key)).strong()).item().orElse(Item.EMPTY);
        return cart.get(LINES) instanceof ListValue lines
                ? lines.elements().stream().map(KvasirApplications::line).toList()
                : List.of();
    }

    @Override
    public boolean setLine(long cart, int index, CartLine line) {
        Expression set =
                Expression.of("#lines[" + index + "] = :line")
                        .name("#lines", LINES)
                        .value(":line", map(line));
        return update(
                UpdateItem.in(CARTS, key(cart))
                        .with(UpdateItem.Clause.SET, set)
                        .onlyIf(Expression.exists(KEY)));
    }

    @Override
    public void post(long feed, Row post) {
        client.put(PutItem.into(FEEDS, item(key(feed), TIME, post)));
    }

    @Override
    public List<Row> newestPosts(long feed, int count) {
        return newest(Query.of(FEEDS, KEY, id(feed)).strong(), count);
    }

    @Override
    public void putProduct(long key, long stock) {
        client.put(PutItem.into(SHOP, key(key).with(STOCK, AttributeValue.of(stock))));
    }

    @Override
    public boolean order(long product, long customer, Row order) {
        UpdateItem take =
                UpdateItem.in(SHOP, key(product))
                        .add(STOCK, AttributeValue.of(-1))
                        .onlyIf(Expression.compared(STOCK, ">", AttributeValue.of(0)));
        Item placed =
                item(Item.of(KEY, AttributeValue.of("order" + order.number())), TIME, order)
                        .with(CUSTOMER, id(customer))
                        .with("product", id(product));
        try {
            client.transactWrite(
                    TransactWrite.of()
                            .update(take)
                            .put(PutItem.into(SHOP, placed).onlyIfAbsent(KEY)));
            return true;
        } catch (TransactionCanceledException withoutEffect) {
            return false;
        }
    }

    @Override
    public List<Row> newestOrders(long customer, int count) {
        return newest(Query.of(SHOP, CUSTOMER, id(customer)).index(BY_CUSTOMER), count);
    }

    private boolean update(UpdateItem update) {
        try {
            client.update(update);
            return true;
        } catch (ConditionFailedException withoutEffect) {
            return false;
        }
    }

    private List<Row> newest(Query query, int count) {
        return client.query(query.descending().limit(count)).items().stream()
                .map(item -> row(item, TIME))
                .toList();
    }

    static AttributeValue list(List<CartLine> lines) {
        return new ListValue(lines.stream().map(KvasirApplications::map).toList());
    }

    private static AttributeValue map(CartLine line) {
        return new MapValue(
                Item.of("sku", AttributeValue.of(line.sku()))
                        .with("quantity", AttributeValue.of(line.quantity()))
                        .with("added", AttributeValue.of(line.added()))
                        .attributes());
    }

    private static CartLine line(AttributeValue map) {
        Item line = new Item(((MapValue) map).entries());
        return new CartLine(text(line, "sku"), number(line, "quantity"), number(line, "added"));
    }

    private static Item item(Item key, String numberName, Row row) {
        return key.with(numberName, AttributeValue.of(row.number()))
                .with(TEXT, AttributeValue.of(row.text()));
    }

    private static Row row(Item item, String numberName) {
        return new Row(number(item, numberName), text(item, TEXT));
    }

    private static long number(Item item, String name) {
        return ((NumberValue) Objects.requireNonNull(item.get(name), name))
                .value()
                .value()
                .longValueExact();
    }

    private static String text(Item item, String name) {
        return ((StringValue) Objects.requireNonNull(item.get(name), name)).value();
    }

    private static Item key(long key) {
        return Item.of(KEY, id(key));
    }

    private static AttributeValue id(long key) {
        return AttributeValue.of(Keys.text(key));
    }
}
