package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.launcher.RunningCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ExportDescription;
import software.amazon.awssdk.services.dynamodb.model.InvalidExportTimeException;

/// A test of the SQL in docs/BACKUPS.md, with DuckDB on a real export.
@ExtendWith(Cluster.class)
class DuckDbIT {
    private static final Duration WAIT = Duration.ofMinutes(2);

    @TempDir Path directory;

    @Test
    void theGuidesRecipeReadsAnExport(DynamoDbClient client, RunningCluster cluster)
            throws Exception {
        String table = TestTables.textAndNumber(client);
        for (String item :
                List.of(
                        "'at':1,'customer':'Zoë \"Z\"','amount':0.1,'tags':<<'a','b'>>",
                        "'at':2,'customer':'Zoë \"Z\"','amount':0.2,'lines':[{'amount':9}]",
                        "'at':3,'customer':'Ada','amount':1234567890123456.78",
                        "'at':4,'customer':'Ada','amount':'not a number'",
                        "'at':5,'amount':-7")) {
            String insert = "INSERT INTO \"%s\" VALUE {'id':'o',%s}".formatted(table, item);
            client.executeStatement(execute -> execute.statement(insert));
        }
        Path export = cluster.archive().resolve(export(client, table).exportManifest()).getParent();
        Path parquet = directory.resolve("orders.parquet");

        try (Connection duckDb = connect(export)) {
            // DuckDB writes to the working directory, which a JVM cannot change.
            assertThat(run(duckDb, recipe().replace("'orders.parquet'", "'" + parquet + "'")))
                    .containsExactly(
                            "Ada|2|1234567890123456.78", "Zoë \"Z\"|2|0.30", "null|1|-7.00");
            assertThat(run(duckDb, "SELECT count(*), min(amount) FROM '" + parquet + "'"))
                    .containsExactly("5|-7.00");
        }
    }

    private static String recipe() throws Exception {
        Path guide = Path.of(System.getProperty("kvasir.home"), "docs/BACKUPS.md");
        Matcher block = Pattern.compile("(?s)```sql\n(.*?)```").matcher(Files.readString(guide));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    private static ExportDescription export(DynamoDbClient client, String table) {
        client.updateContinuousBackups(update ->
                update.tableName(table)
                        .pointInTimeRecoverySpecification(
                                recovery -> recovery.pointInTimeRecoveryEnabled(true)));
        String arn =
                await().atMost(WAIT)
                        .ignoreException(InvalidExportTimeException.class)
                        .until(
                                () ->
                                        client.exportTableToPointInTime(export ->
                                                export.tableArn(table)
                                                        .s3Bucket("local")
                                                        .s3Prefix("analytics")),
                                Objects::nonNull)
                        .exportDescription()
                        .exportArn();
        return await().atMost(WAIT)
                .until(
                        () ->
                                client.describeExport(each -> each.exportArn(arn))
                                        .exportDescription(),
                        export -> export.endTime() != null);
    }

    /// Opens a database that has only its built-in extensions, and downloads none.
    private Connection connect(Path searchPath) throws SQLException {
        Properties settings = new Properties();
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        Connection connection = DriverManager.getConnection("jdbc:duckdb:", settings);
        run(connection, "SET file_search_path = '" + searchPath + "'");
        return connection;
    }

    /// Returns the rows of all queries in the script.
    private static List<String> run(Connection connection, String script) throws SQLException {
        List<String> rows = new ArrayList<>();
        for (String sql : script.strip().split(";", 0)) {
            try (Statement statement = connection.createStatement()) {
                if (statement.execute(sql)) {
                    ResultSet result = statement.getResultSet();
                    while (result.next()) {
                        StringJoiner row = new StringJoiner("|");
                        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                            row.add(result.getString(i));
                        }
                        rows.add(row.toString());
                    }
                }
            }
        }
        return rows;
    }
}
