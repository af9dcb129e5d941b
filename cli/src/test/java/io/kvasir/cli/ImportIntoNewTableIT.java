package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.launcher.RunningCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that an import takes a new table's key types from the file, and creates the table last.
class ImportIntoNewTableIT {
    private static final AtomicInteger TABLES = new AtomicInteger();

    private static RunningCluster cluster;

    private final String table = "Table" + TABLES.incrementAndGet();

    @TempDir Path directory;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = RunningCluster.startNew(directory);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    id::N,name~1,bolt                      | -p id                     | "id":{"N":"1"}
                    1,bolt                                 | -p id --columns id:N,name | "id":{"N":"1"}
                    id,at~1,2                              | -p id -s at --column-type at=N | "id":{"S":"1"}
                    {"id":"a","at":2}                      | -p id -s at               | "at":{"N":"2"}
                    {"Item":{"id":{"B":"AQ=="}}}           | -p id                     | "id":{"B":"AQ=="}
                    [{"_id":{"$numberLong":"5"}}]          | -p _id                    | "_id":{"N":"5"}
                    {"id":"a"}~{"id":"b","zip":150}        | -p id -i by-zip=zip       | "zip":{"N":"150"}
                    """)
    void takesKeyTypesFromTheFile(String content, String options, String exported)
            throws IOException {
        String file = file(content);

        ok("import T " + options, file);
        ok("import T " + options, file);

        assertThat(ok("export T").out()).contains(exported);
    }

    @Test
    void takesTheKeyTypeFromAHeaderWithoutRows() throws IOException {
        ok("import T -p id", file("id::N"));

        assertThat(ok("import T -p id:N", file("id~1")).out()).startsWith("imported 1 item in");
    }

    @Test
    void takesTheKeyTypeFromAPipeThatDeliversLessThanARecordAtFirst() {
        InputStream start = stream("[{\"id\": 1,\n\"text\": \"" + "x".repeat(5000));
        InputStream before = System.in;
        System.setIn(new SequenceInputStream(start, stream("\"}, {\"id\": 2}]")));
        try {
            assertThat(ok("import T - -p id").out()).startsWith("imported 2 items");
        } finally {
            System.setIn(before);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"id":1}            | -p id:S                 | id would have type S, but it has type N
                    {"id":1}            | -p ID                   | lack the key ID
                    {"id":1}            | -p id -s at             | lack the key at
                    {"id":true}         | -p id                   | it has type BOOL
                    {"id":1,"zip":150}  | -p id -i by-zip=zip:S   | zip would have type S
                    {"id":1}            | -p id --concurrency 0   | --concurrency is 0
                    [{"id":             | -p id                   | no valid record
                    id~a                | -p id:N                 | no valid record
                    id::N~1             | -p id:S                 | is a key of type S, not N
                    id~1                | -p key                  | no header line names the key
                    id~1                | -p id --column-type x=N | unknown column x
                    """)
    void aFailedImportCreatesNoTable(String content, String options, String error)
            throws IOException {
        Ran ran = run("import T " + options, file(content));

        assertThat(ran.status()).isNotZero();
        assertThat(run("table describe T").status()).as("the table is missing").isNotZero();
        assertThat(ran.err()).contains(error).hasLineCount(1);
    }

    @Test
    void aNewTableIgnoresTheCheckpointOfADeletedOne() throws IOException {
        String file = file("[{\"id\":\"a\"},~{\"id\":\"b\"},~{");
        assertThat(run("import T -p id", file).status()).isEqualTo(1);
        ok("table delete T");

        await().atMost(Duration.ofMinutes(1)).until(() -> run("table describe T").status() != 0);
        assertThat(run("import T -p id", file).status()).isEqualTo(1);

        assertThat(ok("export T").out()).hasLineCount(2);
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    /// @param content with ~ between lines
    private String file(String content) throws IOException {
        return Files.writeString(directory.resolve("input"), content.replace('~', '\n') + "\n")
                .toString();
    }

    private Ran ok(String words, String... more) {
        Ran ran = run(words, more);
        assertThat(ran.status()).as("%s", ran).isZero();
        return ran;
    }

    /// @param words separated by spaces, with T for this test's table
    private Ran run(String words, String... more) {
        List<String> all = new ArrayList<>(List.of(words.split(" ")));
        all.replaceAll(word -> word.equals("T") ? table : word);
        all.addAll(List.of(more));
        all.addAll(List.of("--endpoint", cluster.endpoint()));
        return KvasirProcess.run(all.toArray(String[]::new));
    }
}
