package io.kvasir.bench.store;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.LongFunction;

/// A temporary PostgreSQL table of vectors without an index, so that a search is an exact scan. It
/// is held in the memory of its connection's server process, which does all the work.
public final class PgvectorTable implements AutoCloseable {
    /// A row must fit in a page of 8 KB.
    public static final int INLINE_DIMENSIONS_MAX = 2000;

    private final Connection connection;

    public PgvectorTable(String url) throws SQLException {
        connection = DriverManager.getConnection(url);
    }

    /// @param vector creates the vector with a given number
    /// @param isInline keep vectors in their rows; by default, those above 2 KB are stored apart
    public void fill(int vectors, LongFunction<float[]> vector, boolean isInline)
            throws SQLException {
        try (Statement sql = connection.createStatement()) {
            sql.execute("SET temp_buffers = '1GB'");
            sql.execute("CREATE TEMPORARY TABLE vectors (k int, e vector)");
            if (isInline) {
                sql.execute("ALTER TABLE vectors ALTER e SET STORAGE PLAIN");
            }
        }
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO vectors VALUES (?, ?::real[]::vector)")) {
            for (int number = 0; number < vectors; number++) {
                insert.setInt(1, number);
                insert.setObject(2, vector.apply(number));
                insert.executeUpdate();
            }
        }
    }

    public long serverPid() throws SQLException {
        try (Statement sql = connection.createStatement();
                ResultSet row = sql.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            return row.getLong(1);
        }
    }

    /// Returns the lowest cosine distance.
    public double search(float[] vector, int topK) {
        try (PreparedStatement select =
                connection.prepareStatement(
                        "SELECT k, e <=> (SELECT ?::real[]::vector) FROM vectors ORDER BY 2 LIMIT ?")) {
            select.setObject(1, vector);
            select.setInt(2, topK);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getDouble(2) : Double.NaN;
            }
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "the search in PostgreSQL failed: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
