package io.kvasir.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresTargetIT {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "kvasir-router, false",
        "kvasir-router@start, true",
        "kvasir-router@start kvasir-dynamodb@secure, true",
        "kvasir-router@secure kvasir-router, false",
        "etcd, false"
    })
    void hasTlsIfAllKvasirTargetsDo(String others, boolean tls) {
        assertThat(beside(others).primaryUrl().contains("sslmode=verify-full")).isEqualTo(tls);
    }

    @Test
    void encryptsClientsAndReplication() throws Exception {
        assumeThat(Path.of("/usr/lib/postgresql")).as("Debian's PostgreSQL").isDirectory();
        PostgresTarget target = beside("kvasir-router@start");
        try {
            target.start();
            try (Connection connection = DriverManager.getConnection(target.primaryUrl())) {
                String standbys = "pid IN (SELECT pid FROM pg_stat_replication)";

                assertThat(encrypted(connection, "pid = pg_backend_pid()")).isOne();
                assertThat(
                                Polling.until(
                                        () -> encrypted(connection, standbys) == 2,
                                        Duration.ofMillis(50),
                                        Duration.ofMinutes(1)))
                        .as("both standbys use TLS")
                        .isTrue();
            }
        } finally {
            target.stop();
        }
    }

    private PostgresTarget beside(String others) {
        Site site = new Site(directory, new LoopbackPorts(new SecureRandom()), false, 64);
        List<Variant> variants =
                List.of(Variant.of("start", "machines"), Variant.of("secure", "tls"));
        List<String> names = List.of(("postgresql " + others).split(" "));
        return (PostgresTarget) new Targets(site, variants).of(names).getFirst();
    }

    private static long encrypted(Connection connection, String condition) {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT count(*) FROM pg_stat_ssl WHERE ssl AND " + condition)) {
            rows.next();
            return rows.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
