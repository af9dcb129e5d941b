package io.kvasir.partiql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Deadline;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteTransactionRequest;
import io.kvasir.routing.Caller;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of the errors that the gRPC API returns for invalid statements. None reaches a node.
class StatementErrorsTest {
    private final Caller caller = Caller.anonymous("test", Deadline.after(1, TimeUnit.MINUTES));
    private final StatementService service =
            new StatementService(
                    null,
                    (_, _) -> CompletableFuture.completedFuture(FakeCluster.TABLE),
                    Runnable::run);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    SELECT * FROM t LIMIT 10                | LIMIT    | 17 | LIMIT is not supported; remove it
                    SELECT * FROM t WHERE a = 1 limit 10    | limit    | 29 | kvasir sql --limit
                    SELECT TOP 10 * FROM t                  | 10       | 12 | TOP is not supported
                    SELECT a FROM t GROUP BY a              | GROUP    | 17 | GROUP BY is not supported
                    SELECT DISTINCT a FROM t                | a        | 17 | DISTINCT is not supported
                    SELECT * FROM t JOIN u ON a = b         | JOIN     | 17 | joins and unions are not supported
                    SELECT * FROM t WHERE a LIKE 'x%'       | LIKE     | 25 | use begins_with
                    SELECT a AS b FROM t                    | AS       | 10 | aliases are not supported
                    SELECT count(*) FROM t                  | count    |  8 | kvasir table count
                    DROP TABLE t                            | DROP     |  1 | kvasir table
                    SELECT * FROM t WHERE a = ‘x’           | ‘        | 27 | use straight quotes
                    SELECT * FROM “t”                       | “        | 15 | use straight quotes
                    SELECT * FROM t WHERE a = '😀' AND 😀   | 😀       | 35 | U+1F600
                    SELECT * FROM t WHERE a = 'x’           | 'x’      | 27 | close the string with a straight '
                    SELECT * FROM Pages-restored            | -        | 20 | write "Pages-restored"
                    INSERT INTO a-1.b VALUE {}              | -        | 14 | write "a-1.b"
                    SELECT * FROM 2024_sales                | 2024     | 15 | write "2024_sales"
                    SELECT * FROM t WHERE first-name = 'a'  | -        | 28 | write "first-name"
                    SELECT * FROM 't'                       | 't'      | 15 | put a name in double quotes
                    INSERT INTO t VALUES ('a', 1)           | VALUES   | 15 | VALUE {'key'
                    INSERT INTO t (a, b) VALUES ('a', 1)    | (        | 15 | VALUE {'key'
                    INSERT INTO t VALUE {"a": 1}            | "a"      | 22 | name in single quotes
                    INSERT INTO t VALUE {'a': "b"}          | "b"      | 27 | put a string in single quotes
                    SELECT value FROM t                     | value    |  8 | write "value"
                    SELECT a, order, b FROM t               | order    | 11 | write "order"
                    SELECT a, order FROM t                  | order    | 11 | write "order"
                    UPDATE t SET a = 1, set = 2             | set      | 21 | write "set"
                    SELECT * FROM t WHERE m.inner = 1       | inner    | 25 | write "inner"
                    SELECT a b FROM t                       | b        | 10 | a comma may be missing
                    INSERT INTO t VALUE {'a': 1 'b': 2}     | 'b'      | 29 | a comma may be missing
                    UPDATE t SET a = 1 b = 2                | b        | 20 | a comma may be missing
                    SELECT a, FROM t                        | FROM     | 11 | remove the comma
                    SELECT * FROM t WHERE a = 1 b = 2       | b        | 29 | expected AND, OR,
                    SELECT * FROM t WHERE a == 1            | =        | 26 | a single =
                    SELECT * FROM t WHERE a = :a            | :        | 27 | no :name placeholders
                    SELECT * FROM t WHERE a = ?             | ?        | 27 | parameter 1 has no value
                    SELECT * FROM t WHERE a < TRUE          | <        | 25 | operand type: BOOL
                    SELECT * FROM t WHRE a = 1              | WHRE     | 17 | expected WHERE, ORDER BY or the end
                    SELEC * FROM t                          | SELEC    |  1 | expected SELECT, INSERT, UPDATE, DELETE
                    SELECT * FROM t; SELECT * FROM t        | SELECT   | 18 | send this one separately
                    """)
    void namesTheTokenItsPositionAndTheRemedy(
            String statement, String token, int column, String remedy) {
        error(statement)
                .startsWith(
                        "Invalid statement at `%s` (line 1, column %d): ".formatted(token, column))
                .contains(remedy);
    }

    @Test
    void countsLines() {
        error("-- all\r\nSELECT *\n  FROM")
                .isEqualTo("Invalid statement at its end (line 3, column 7): expected a name");
    }

    @Test
    void shortensALongTokenAndEscapesItsControlCharacters() {
        error("SELECT * FROM '\u001b" + "x".repeat(5000) + "'")
                .contains("`'\\u001B" + "x".repeat(38) + "…`");
    }

    @Test
    void namesTheKeyThatAWriteLacks() {
        error("DELETE FROM things WHERE pk = 'a'").endsWith("WHERE \"pk\" = … AND \"sk\" = …");
    }

    @Test
    void namesTheInvalidStatementOfSeveral() {
        var request = ExecuteTransactionRequest.newBuilder();
        request.addStatementsBuilder().setText("SELECT * FROM things");
        request.addStatementsBuilder().setText("SELECT * FROM things LIMIT 1");
        assertThatThrownBy(() -> service.executeTransaction(request.build(), caller).join())
                .cause()
                .hasMessageStartingWith("statement 2: Invalid statement at `LIMIT`");
    }

    private AbstractStringAssert<?> error(String statement) {
        var request = ExecuteStatementRequest.newBuilder();
        request.getStatementBuilder().setText(statement);
        return assertThatThrownBy(() -> service.execute(request.build(), caller).join())
                .cause()
                .message();
    }
}
