package io.kvasir.bench.store;

import io.kvasir.bench.application.ApplicationTables;
import io.kvasir.bench.application.CartLine;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/// The application tables in PostgreSQL: keys are columns, and the rest is a `jsonb` document. Each
/// request is one prepared statement on the primary.
record PostgresApplications(PostgresStore.Pool primary) implements ApplicationTables {
    /// Free space in the pages of updated tables lets updates skip the index (heap-only tuples).
    private static final String SCHEMA =
            """
            CREATE TABLE IF NOT EXISTS sessions (k text COLLATE "C" PRIMARY KEY, doc jsonb)
              WITH (fillfactor = 70);
            CREATE TABLE IF NOT EXISTS carts (k text COLLATE "C" PRIMARY KEY, doc jsonb COMPRESSION lz4)
              WITH (fillfactor = 70);
            ALTER TABLE carts ALTER doc SET STORAGE MAIN;
            CREATE TABLE IF NOT EXISTS posts (k text COLLATE "C", at bigint, doc jsonb, PRIMARY KEY (k, at));
            CREATE TABLE IF NOT EXISTS products (k text COLLATE "C" PRIMARY KEY, doc jsonb)
              WITH (fillfactor = 70);
            CREATE TABLE IF NOT EXISTS orders (at bigint PRIMARY KEY, customer text COLLATE "C", doc jsonb);
            CREATE INDEX IF NOT EXISTS by_customer ON orders (customer, at)
            """;

    private static final String ORDER =
            """
            WITH taken AS (
              UPDATE products SET doc = jsonb_set(doc, '{stock}', to_jsonb((doc->'stock')::bigint - 1))
              WHERE k = ? AND (doc->'stock')::bigint > 0 RETURNING k)
            INSERT INTO orders SELECT ?, ?, jsonb_build_object('product', k, 'body', ?) FROM taken
            """;
    private static final String CART =
            """
            SELECT sku, quantity, added
            FROM carts, jsonb_to_recordset(doc->'lines') AS (sku text, quantity bigint, added bigint)
            WHERE k = ?
            """;

    @Override
    public void create() throws SQLException {
        write(SCHEMA);
    }

    @Override
    public void afterLoad() throws SQLException {
        write("VACUUM ANALYZE");
    }

    @Override
    public void putSession(long key, Row session) throws SQLException {
        put(
                "sessions",
                key,
                "{\"version\":%s,\"body\":\"%s\"}".formatted(session.number(), session.text()));
    }

    @Override
    public Optional<Row> session(long key) throws SQLException {
        return rows("SELECT (doc->'version')::bigint, doc->>'body' FROM sessions WHERE k = ?", key)
                .stream()
                .findFirst();
    }

    @Override
    public boolean renewSession(long key, long version, long time) throws SQLException {
        return write(
                "UPDATE sessions SET doc = doc || ?::jsonb"
                        + " WHERE k = ? AND (doc->'version')::bigint = ?",
                "{\"version\":" + (version + 1) + ",\"at\":" + time + "}",
                Keys.text(key),
                version);
    }

    @Override
    public void putCart(long key, List<CartLine> lines) throws SQLException {
        put(
                "carts",
                key,
                lines.stream()
                        .map(PostgresApplications::json)
                        .collect(Collectors.joining(",", "{\"lines\":[", "]}")));
    }

    @Override
    public List<CartLine> cart(long key) throws SQLException {
        return read(
                CART, key, row -> new CartLine(row.getString(1), row.getLong(2), row.getLong(3)));
    }

    @Override
    public boolean setLine(long cart, int index, CartLine line) throws SQLException {
        return write(
                "UPDATE carts SET doc = jsonb_set(doc, ARRAY['lines', ?::text], ?::jsonb) WHERE k = ?",
                Integer.toString(index),
                json(line),
                Keys.text(cart));
    }

    @Override
    public void post(long feed, Row post) throws SQLException {
        write(
                "INSERT INTO posts VALUES (?, ?, jsonb_build_object('body', ?))",
                Keys.text(feed),
                post.number(),
                post.text());
    }

    /// The limit is a literal, because with a parameter the server would plan each execution.
    @Override
    public List<Row> newestPosts(long feed, int count) throws SQLException {
        return rows(
                "SELECT at, doc->>'body' FROM posts WHERE k = ? ORDER BY at DESC LIMIT " + count,
                feed);
    }

    @Override
    public void putProduct(long key, long stock) throws SQLException {
        put("products", key, "{\"stock\":" + stock + "}");
    }

    @Override
    public boolean order(long product, long customer, Row order) throws SQLException {
        return write(ORDER, Keys.text(product), order.number(), Keys.text(customer), order.text());
    }

    @Override
    public List<Row> newestOrders(long customer, int count) throws SQLException {
        return rows(
                "SELECT at, doc->>'body' FROM orders WHERE customer = ? ORDER BY at DESC LIMIT "
                        + count,
                customer);
    }

    private void put(String table, long key, String json) throws SQLException {
        write(
                "INSERT INTO "
                        + table
                        + " VALUES (?, ?::jsonb) ON CONFLICT (k) DO UPDATE SET doc = EXCLUDED.doc",
                Keys.text(key),
                json);
    }

    /// @return whether exactly one row was written
    private boolean write(String sql, Object... values) throws SQLException {
        AtomicInteger written = new AtomicInteger();
        primary.run(session -> {
            PreparedStatement statement = session.prepared(sql);
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            written.set(statement.executeUpdate());
        });
        return written.get() == 1;
    }

    private interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    private List<Row> rows(String sql, long key) throws SQLException {
        return read(sql, key, row -> new Row(row.getLong(1), row.getString(2)));
    }

    private <T> List<T> read(String sql, long key, RowReader<T> reader) throws SQLException {
        List<T> found = new ArrayList<>();
        primary.run(session -> {
            PreparedStatement statement = session.prepared(sql);
            statement.setString(1, Keys.text(key));
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    found.add(reader.read(rows));
                }
            }
        });
        return found;
    }

    private static String json(CartLine line) {
        return "{\"sku\":\"%s\",\"quantity\":%s,\"added\":%s}"
                .formatted(line.sku(), line.quantity(), line.added());
    }
}
