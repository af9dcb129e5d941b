package io.kvasir.bench.store;

import static io.kvasir.bench.store.CassandraStore.ONE;
import static io.kvasir.bench.store.CassandraStore.QUORUM;
import static io.kvasir.bench.store.CassandraStore.bigint;
import static io.kvasir.bench.store.CassandraStore.integer;
import static io.kvasir.bench.store.CassandraStore.key;
import static io.kvasir.bench.store.CassandraStore.utf8;

import io.kvasir.bench.application.ApplicationTables;
import io.kvasir.bench.application.CartLine;
import io.kvasir.bench.store.CassandraStore.Write;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The application tables in Cassandra, one per query. Only conditional updates use lightweight
/// transactions.
record CassandraApplications(CassandraStore store) implements ApplicationTables {
    private static final String NEWEST_FIRST =
            " PRIMARY KEY (k, at)) WITH CLUSTERING ORDER BY (at DESC)";
    private static final List<String> TABLES =
            List.of(
                    "sessions (k text PRIMARY KEY, version bigint, at bigint, body text)",
                    "carts (k text, line int, sku text, quantity bigint, added bigint,"
                            + " PRIMARY KEY (k, line))",
                    "posts (k text, at bigint, body text," + NEWEST_FIRST,
                    "products (k text PRIMARY KEY, stock bigint)",
                    "orders (at bigint PRIMARY KEY, k text, product text, body text)",
                    "orders_by_customer (k text, at bigint, product text, body text,"
                            + NEWEST_FIRST);
    private static final String SET_LINE =
            "INSERT INTO bench.carts (k, line, sku, quantity, added) VALUES (?, ?, ?, ?, ?)";
    private static final String ORDER_COLUMNS = " (k, at, product, body) VALUES (?, ?, ?, ?)";

    @Override
    public void create() {
        store.define(
                TABLES.stream().map(table -> "CREATE TABLE IF NOT EXISTS bench." + table).toList());
    }

    @Override
    public void putSession(long key, Row session) {
        put("INSERT INTO bench.sessions (k, version, body) VALUES (?, ?, ?)", key, session);
    }

    @Override
    public Optional<Row> session(long key) {
        return rows("SELECT version, body FROM bench.sessions WHERE k = ?", QUORUM, key(key))
                .stream()
                .findFirst();
    }

    @Override
    public boolean renewSession(long key, long version, long time) {
        return updateIf(
                "UPDATE bench.sessions SET version = ?, at = ? WHERE k = ? IF version = ?",
                bigint(version + 1),
                bigint(time),
                key(key),
                bigint(version));
    }

    @Override
    public void putCart(long key, List<CartLine> lines) {
        store.batch(
                IntStream.range(0, lines.size())
                        .mapToObj(i -> new Write(SET_LINE, List.of(values(key, i, lines.get(i)))))
                        .toList());
    }

    @Override
    public List<CartLine> cart(long key) {
        byte[] found =
                store.execute(
                        "SELECT sku, quantity, added FROM bench.carts WHERE k = ?",
                        QUORUM,
                        key(key));
        return CqlMessages.rows(found).stream()
                .map(row -> new CartLine(text(row, 0), number(row, 1), number(row, 2)))
                .toList();
    }

    @Override
    public boolean setLine(long cart, int index, CartLine line) {
        store.execute(SET_LINE, QUORUM, values(cart, index, line));
        return true;
    }

    @Override
    public void post(long feed, Row post) {
        put("INSERT INTO bench.posts (k, at, body) VALUES (?, ?, ?)", feed, post);
    }

    @Override
    public List<Row> newestPosts(long feed, int count) {
        return rows(
                "SELECT at, body FROM bench.posts WHERE k = ? LIMIT ?",
                QUORUM,
                key(feed),
                integer(count));
    }

    @Override
    public void putProduct(long key, long stock) {
        store.execute(
                "INSERT INTO bench.products (k, stock) VALUES (?, ?)",
                QUORUM,
                key(key),
                bigint(stock));
    }

    /// Not atomic: a conditional batch cannot span partitions.
    @Override
    public boolean order(long product, long customer, Row order) {
        List<byte[]> found =
                CqlMessages.firstRow(
                        store.execute(
                                "SELECT stock FROM bench.products WHERE k = ?",
                                QUORUM,
                                key(product)));
        long stock = found.isEmpty() ? 0 : number(found, 0);
        if (stock == 0
                || !updateIf(
                        "UPDATE bench.products SET stock = ? WHERE k = ? IF stock = ?",
                        bigint(stock - 1),
                        key(product),
                        bigint(stock))) {
            return false;
        }
        List<byte[]> values =
                List.of(key(customer), bigint(order.number()), key(product), utf8(order.text()));
        store.batch(
                List.of(
                        new Write("INSERT INTO bench.orders" + ORDER_COLUMNS, values),
                        new Write("INSERT INTO bench.orders_by_customer" + ORDER_COLUMNS, values)));
        return true;
    }

    @Override
    public List<Row> newestOrders(long customer, int count) {
        return rows(
                "SELECT at, body FROM bench.orders_by_customer WHERE k = ? LIMIT ?",
                ONE,
                key(customer),
                integer(count));
    }

    private void put(String statement, long key, Row row) {
        store.execute(statement, QUORUM, key(key), bigint(row.number()), utf8(row.text()));
    }

    /// Cassandra reports some conflicts as an immediate timeout.
    private boolean updateIf(String statement, byte[]... values) {
        try {
            return CqlMessages.wasApplied(store.execute(statement, QUORUM, values));
        } catch (IllegalStateException e) {
            if (CqlMessages.isWriteTimeout(e)) {
                return false;
            }
            throw e;
        }
    }

    private List<Row> rows(String statement, int consistency, byte[]... values) {
        return CqlMessages.rows(store.execute(statement, consistency, values)).stream()
                .map(row -> new Row(number(row, 0), text(row, 1)))
                .toList();
    }

    private static byte[][] values(long cart, int index, CartLine line) {
        return new byte[][] {
            key(cart),
            integer(index),
            utf8(line.sku()),
            bigint(line.quantity()),
            bigint(line.added())
        };
    }

    private static long number(List<byte[]> row, int column) {
        return ByteBuffer.wrap(row.get(column)).getLong();
    }

    private static String text(List<byte[]> row, int column) {
        return new String(row.get(column), StandardCharsets.UTF_8);
    }
}
