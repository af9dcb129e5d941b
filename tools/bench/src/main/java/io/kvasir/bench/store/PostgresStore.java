package io.kvasir.bench.store;

import io.kvasir.bench.application.Applications;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A PostgreSQL client that uses JDBC and prepared statements, with one connection per call in
/// flight. Strong reads go to the primary; eventual reads are spread over all servers.
public final class PostgresStore implements Store {
    private static final String PUT =
            "INSERT INTO items VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v";
    private static final String GET = "SELECT v FROM items WHERE k = ?";
    private static final String PUT_IN =
            "INSERT INTO collections VALUES (?, ?, ?)"
                    + " ON CONFLICT (k, p) DO UPDATE SET v = EXCLUDED.v";
    private static final String ITEMS_FROM =
            "SELECT v FROM collections WHERE k = ? AND p >= ? ORDER BY p LIMIT ?";
    private static final String NEWEST =
            "SELECT v FROM collections WHERE k = ? ORDER BY p DESC LIMIT ?";
    private static final String COUNT =
            "INSERT INTO counters AS c VALUES (?, 1) ON CONFLICT (k) DO UPDATE SET n = c.n + 1"
                    + " WHERE c.n < 9223372036854775807";

    /// A connection with its statements.
    record Session(Connection connection, Map<String, PreparedStatement> statements) {
        PreparedStatement prepared(String sql) throws SQLException {
            PreparedStatement known = statements.get(sql);
            if (known == null) {
                known = connection.prepareStatement(sql);
                statements.put(sql, known);
            }
            return known;
        }
    }

    /// An action that has exclusive use of a connection.
    @FunctionalInterface
    interface Work {
        void on(Session session) throws SQLException;
    }

    /// A connection pool for one server.
    static final class Pool {
        private final String url;
        private final ConcurrentLinkedQueue<Session> idle = new ConcurrentLinkedQueue<>();

        Pool(String url) {
            this.url = url;
        }

        void run(Work work) throws SQLException {
            Session session = idle.poll();
            if (session == null) {
                session = new Session(DriverManager.getConnection(url), new HashMap<>());
            }
            try {
                work.on(session);
                idle.add(session);
            } catch (SQLException e) {
                session.connection().close();
                throw e;
            }
        }

        void close() {
            for (Session session = idle.poll(); session != null; session = idle.poll()) {
                try {
                    session.connection().close();
                } catch (SQLException e) {
                    // The server drops it.
                }
            }
        }
    }

    private final Pool primary;
    private final List<Pool> servers;
    private final Applications applications;

    private PostgresStore(List<Pool> servers) {
        this.primary = servers.getFirst();
        this.servers = servers;
        this.applications = new Applications(new PostgresApplications(primary));
    }

    /// @param urls the JDBC URLs of the primary, and then of its standbys
    public static PostgresStore connect(List<String> urls) {
        return new PostgresStore(urls.stream().map(Pool::new).toList());
    }

    @Override
    public String whyNot(Workload workload) {
        return Store.withApplications(workload);
    }

    @Override
    public void prepare() throws SQLException {
        primary.run(session -> {
            try (Statement statement = session.connection().createStatement()) {
                statement.execute(
                        "CREATE TABLE IF NOT EXISTS items (k text PRIMARY KEY, v bytea);"
                                + "CREATE TABLE IF NOT EXISTS collections"
                                + " (k text, p bigint, v bytea, PRIMARY KEY (k, p));"
                                + "CREATE TABLE IF NOT EXISTS counters"
                                + " (k text PRIMARY KEY, n bigint)");
            }
        });
    }

    @Override
    public Optional<Applications> applications() {
        return Optional.of(applications);
    }

    @Override
    public void perform(StoreOperation operation) throws Exception {
        switch (operation) {
            case StoreOperation.Put(long key, Bytes value) ->
                    primary.run(session -> put(session, key, value));
            case StoreOperation.Get(long key, Freshness freshness) -> get(key, freshness);
            case StoreOperation.ReadThenPut(long key, Bytes value, Freshness freshness) -> {
                get(key, freshness);
                primary.run(session -> put(session, key, value));
            }
            case StoreOperation.PutIn(long collection, long place, Bytes value) ->
                    primary.run(session -> putIn(session, collection, place, value));
            case StoreOperation.ItemsFrom(long collection, long place, int count) ->
                    reader().run(session -> itemsFrom(session, collection, place, count));
            case StoreOperation.Newest(long collection, int count) ->
                    reader().run(session -> newest(session, collection, count));
            case StoreOperation.Count(long counter) ->
                    primary.run(session -> {
                        PreparedStatement statement = session.prepared(COUNT);
                        statement.setString(1, "counter-" + counter);
                        statement.executeUpdate();
                    });
            case StoreOperation.UserAction action -> applications.perform(action);
            case StoreOperation.Featured _, StoreOperation.Transfer _, StoreOperation.Shaped _ ->
                    throw new IllegalArgumentException("" + operation);
            case StoreOperation.PutAll(List<Long> keys, Bytes value) ->
                    primary.run(session -> putAll(session, keys, value));
        }
    }

    private void get(long key, Freshness freshness) throws SQLException {
        Pool pool =
                switch (freshness) {
                    case STRONG -> primary;
                    case EVENTUAL -> reader();
                };
        pool.run(session -> {
            PreparedStatement statement = session.prepared(GET);
            statement.setString(1, Keys.text(key));
            readAll(statement);
        });
    }

    /// Picks the server by thread, so that each caller always uses the same one.
    private Pool reader() {
        return servers.get(Math.floorMod(Thread.currentThread().threadId(), servers.size()));
    }

    private static void put(Session session, long key, Bytes value) throws SQLException {
        PreparedStatement statement = session.prepared(PUT);
        statement.setString(1, Keys.text(key));
        statement.setBytes(2, value.array());
        statement.executeUpdate();
    }

    private static void putIn(Session session, long collection, long place, Bytes value)
            throws SQLException {
        PreparedStatement statement = session.prepared(PUT_IN);
        statement.setString(1, Keys.text(collection));
        statement.setLong(2, place);
        statement.setBytes(3, value.array());
        statement.executeUpdate();
    }

    private static void itemsFrom(Session session, long collection, long place, int count)
            throws SQLException {
        PreparedStatement statement = session.prepared(ITEMS_FROM);
        statement.setString(1, Keys.text(collection));
        statement.setLong(2, place);
        statement.setInt(3, count);
        readAll(statement);
    }

    private static void newest(Session session, long collection, int count) throws SQLException {
        PreparedStatement statement = session.prepared(NEWEST);
        statement.setString(1, Keys.text(collection));
        statement.setInt(2, count);
        readAll(statement);
    }

    /// Writes in key order to avoid deadlocks.
    private static void putAll(Session session, List<Long> keys, Bytes value) throws SQLException {
        List<Long> ordered = new ArrayList<>(keys);
        ordered.sort(Long::compare);
        session.connection().setAutoCommit(false);
        for (long key : ordered) {
            put(session, key, value);
        }
        session.connection().commit();
        session.connection().setAutoCommit(true);
    }

    private static void readAll(PreparedStatement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                rows.getBytes(1);
            }
        }
    }

    @Override
    public void close() {
        servers.forEach(Pool::close);
    }
}
