package io.kvasir.bench.store;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.Updates;
import io.kvasir.bench.application.ApplicationTables;
import io.kvasir.bench.application.CartLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.Document;

/// The application collections in MongoDB. Reads go to the primary, with the default read concern.
final class MongoDbApplications implements ApplicationTables {
    private static final String OWNER = "owner";
    private static final String TIME = "at";
    private static final String TEXT = "body";
    private static final String VERSION = "version";
    private static final String LINES = "lines";
    private static final String STOCK = "stock";

    private final MongoClient client;
    private final MongoCollection<Document> sessions;
    private final MongoCollection<Document> carts;
    private final MongoCollection<Document> posts;
    private final MongoCollection<Document> products;
    private final MongoCollection<Document> orders;

    MongoDbApplications(MongoClient client, MongoDatabase database) {
        this.client = client;
        this.sessions = database.getCollection("sessions");
        this.carts = database.getCollection("carts");
        this.posts = database.getCollection("posts");
        this.products = database.getCollection("products");
        this.orders = database.getCollection("orders");
    }

    @Override
    public void create() {
        posts.createIndex(Indexes.ascending(OWNER, TIME));
        orders.createIndex(Indexes.ascending(OWNER, TIME));
    }

    @Override
    public void putSession(long key, Row session) {
        put(sessions, key, new Document(VERSION, session.number()).append(TEXT, session.text()));
    }

    @Override
    public Optional<Row> session(long key) {
        return Optional.ofNullable(sessions.find(id(key)).first())
                .map(found -> new Row(found.getLong(VERSION), found.getString(TEXT)));
    }

    @Override
    public boolean renewSession(long key, long version, long time) {
        var renewal = Updates.combine(Updates.set(VERSION, version + 1), Updates.set(TIME, time));
        return sessions.updateOne(id(key).append(VERSION, version), renewal).getModifiedCount()
                == 1;
    }

    @Override
    public void putCart(long key, List<CartLine> lines) {
        put(
                carts,
                key,
                new Document(LINES, lines.stream().map(MongoDbApplications::document).toList()));
    }

    @Override
    public List<CartLine> cart(long key) {
        return Optional.ofNullable(carts.find(id(key)).first()).stream()
                .flatMap(cart -> cart.getList(LINES, Document.class).stream())
                .map(line ->
                        new CartLine(
                                line.getString("sku"),
                                line.getLong("quantity"),
                                line.getLong("added")))
                .toList();
    }

    @Override
    public boolean setLine(long cart, int index, CartLine line) {
        var change = Updates.set(LINES + "." + index, document(line));
        return carts.updateOne(id(cart), change).getModifiedCount() == 1;
    }

    @Override
    public void post(long feed, Row post) {
        posts.insertOne(document(feed, post));
    }

    @Override
    public List<Row> newestPosts(long feed, int count) {
        return newest(posts, feed, count);
    }

    @Override
    public void putProduct(long key, long stock) {
        put(products, key, new Document(STOCK, stock));
    }

    /// The driver repeats the transaction after a conflict.
    @Override
    public boolean order(long product, long customer, Row order) {
        var inStock = Filters.and(id(product), Filters.gt(STOCK, 0L));
        Document placed = document(customer, order).append("product", Keys.text(product));
        try (ClientSession session = client.startSession()) {
            return session.withTransaction(() -> {
                var taken = products.updateOne(session, inStock, Updates.inc(STOCK, -1L));
                if (taken.getModifiedCount() == 0) {
                    return false;
                }
                orders.insertOne(session, placed);
                return true;
            });
        }
    }

    @Override
    public List<Row> newestOrders(long customer, int count) {
        return newest(orders, customer, count);
    }

    private static List<Row> newest(MongoCollection<Document> from, long owner, int count) {
        return from.find(Filters.eq(OWNER, Keys.text(owner)))
                .sort(Sorts.descending(TIME))
                .limit(count)
                .map(found -> new Row(found.getLong(TIME), found.getString(TEXT)))
                .into(new ArrayList<>(count));
    }

    private static void put(MongoCollection<Document> into, long key, Document document) {
        into.replaceOne(id(key), document, new ReplaceOptions().upsert(true));
    }

    private static Document id(long key) {
        return new Document("_id", Keys.text(key));
    }

    private static Document document(long owner, Row row) {
        return new Document("_id", row.number())
                .append(OWNER, Keys.text(owner))
                .append(TIME, row.number())
                .append(TEXT, row.text());
    }

    private static Document document(CartLine line) {
        return new Document("sku", line.sku())
                .append("quantity", line.quantity())
                .append("added", line.added());
    }
}
