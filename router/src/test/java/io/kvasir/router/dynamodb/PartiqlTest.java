package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of PartiQL through the endpoint: single statements, batches and transactions.
class PartiqlTest {
    private static final Pattern NEXT_TOKEN = Pattern.compile("\"NextToken\":\"([^\"]+)\"");

    private final LocalEndpoint endpoint = new LocalEndpoint();

    @BeforeEach
    void makeTable() {
        endpoint.call(
                "CreateTable",
                """
                {"TableName":"music","BillingMode":"PAY_PER_REQUEST",
                 "AttributeDefinitions":[{"AttributeName":"artist","AttributeType":"S"},
                                         {"AttributeName":"year","AttributeType":"N"}],
                 "KeySchema":[{"AttributeName":"artist","KeyType":"HASH"},
                              {"AttributeName":"year","KeyType":"RANGE"}]}
                """);
    }

    @AfterEach
    void close() {
        endpoint.close();
    }

    @Test
    void selectsInsertedItem() {
        assertThat(
                        execute(
                                "INSERT INTO music VALUE {'artist': ?, 'year': 1, 'tags': {'a': [1, 2]}}",
                                "\"Parameters\":[{\"S\":\"x\"}],\"ReturnConsumedCapacity\":\"TOTAL\""))
                .isEqualTo(
                        "{\"Items\":[],\"ConsumedCapacity\":{\"TableName\":\"music\",\"CapacityUnits\":1.0}}");

        assertThat(execute("SELECT year, tags.a[1] FROM music WHERE artist = 'x' AND year = 1"))
                .isEqualTo("{\"Items\":[{\"year\":{\"N\":\"1\"},\"a[1]\":{\"N\":\"2\"}}]}");
    }

    @Test
    void rejectsInsertOfExistingItem() {
        insert("x", 1, 0);

        assertThat(execute("INSERT INTO music VALUE {'artist': 'x', 'year': 1}"))
                .contains("#DuplicateItemException", "Duplicate primary key exists in table");
    }

    @Test
    void updateHonorsReturningClause() {
        insert("x", 1, 5);
        String update = "UPDATE music SET n = n + 2 WHERE artist = 'x' AND year = 1";

        assertThat(execute(update + " RETURNING MODIFIED NEW *"))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"7\"}}]}");
        assertThat(execute(update + " RETURNING MODIFIED OLD *"))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"7\"}}]}");
        assertThat(execute(update + " RETURNING ALL NEW *"))
                .contains("\"artist\":{\"S\":\"x\"}", "\"n\":{\"N\":\"11\"}");
        assertThat(execute(update)).isEqualTo("{\"Items\":[]}");
    }

    @Test
    void updateOfMissingItemFailsCondition() {
        assertThat(execute("UPDATE music SET n = 1 WHERE artist = 'x' AND year = 1"))
                .contains("#ConditionalCheckFailedException", "The conditional request failed");
        assertThat(execute("SELECT * FROM music")).isEqualTo("{\"Items\":[]}");
    }

    @Test
    void failedConditionReturnsItemOnRequest() {
        insert("x", 1, 5);

        assertThat(
                        execute(
                                "UPDATE music SET n = 1 WHERE artist = 'x' AND year = 1 AND n > 5",
                                "\"ReturnValuesOnConditionCheckFailure\":\"ALL_OLD\""))
                .contains("#ConditionalCheckFailedException", "\"Item\":{", "\"n\":{\"N\":\"5\"}");
    }

    @Test
    void writeRequiresFullKey() {
        assertThat(execute("UPDATE music SET n = 1 WHERE artist = 'x'"))
                .contains(
                        "#ValidationException",
                        "Where clause does not contain a mandatory equality on all key attributes");
    }

    @Test
    void deleteReturnsOldItemAndSucceedsForMissingItem() {
        insert("x", 1, 5);
        String delete = "DELETE FROM music WHERE artist = 'x' AND year = 1";

        assertThat(execute(delete + " AND n = 6")).contains("#ConditionalCheckFailedException");
        assertThat(execute(delete + " AND n = 5 RETURNING ALL OLD *"))
                .contains("\"n\":{\"N\":\"5\"}");
        assertThat(execute(delete + " AND n = 5 RETURNING ALL OLD *")).isEqualTo("{\"Items\":[]}");
        assertThat(execute(delete + " RETURNING ALL NEW *")).contains("#ValidationException");
    }

    @Test
    void paginatesAllPartitionsInOrder() {
        for (int year = 1; year <= 3; year++) {
            insert("x", year, year);
            insert("y", year, year + 3);
        }
        String statement = "SELECT n FROM music WHERE artist IN ['x', 'y'] ORDER BY year DESC";
        StringBuilder seen = new StringBuilder();
        String more = "";
        int calls = 0;
        do {
            String reply = execute(statement, "\"Limit\":2" + more);
            Matcher n = Pattern.compile("\"n\":\\{\"N\":\"(\\d)\"}").matcher(reply);
            while (n.find()) {
                seen.append(n.group(1));
            }
            Matcher token = NEXT_TOKEN.matcher(reply);
            more = token.find() ? ",\"NextToken\":\"" + token.group(1) + "\"" : "";
            calls++;
        } while (!more.isEmpty() && calls < 10);

        assertThat(seen.toString()).isEqualTo("321654");
    }

    /// As in DynamoDB, each named item costs a read even if it is missing, and so does each item
    /// collection.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    artist = 'x' AND year = 1                  | 0.5 | 1
                    artist = 'x'                               | 0.5 | 1 2 3
                    artist = 'x' AND year IN [3, 1]            | 1.0 | 1 3
                    artist = 'x' AND year IN [1, 9]            | 1.0 | 1
                    artist = 'y' OR artist = 'x'               | 1.0 | 1 2 3 4
                    artist IN ['y', 'x', 'z'] AND year >= 3    | 1.5 | 3 4
                    artist = 'x' AND year = 2 OR artist = 'y'  | 1.0 | 2 4
                    artist = 'x' AND year > 1 AND year < 3     | 0.5 | 2
                    """)
    void selectReadsAndBillsOnlyNamedKeys(String where, double units, String found) {
        insertFour();

        String reply =
                execute(
                        "SELECT year FROM music WHERE " + where,
                        "\"ReturnConsumedCapacity\":\"TOTAL\"");

        assertThat(years(reply)).isEqualTo(found);
        assertThat(reply)
                .contains("\"CapacityUnits\":" + units + "}")
                .doesNotContain("NextToken", "LastEvaluatedKey");
    }

    private void insertFour() {
        insert("x", 1, 0);
        insert("x", 2, 0);
        insert("x", 3, 0);
        insert("y", 4, 0);
    }

    private static String years(String reply) {
        return Pattern.compile("\\{\"year\":\\{\"N\":\"(\\d)\"}}")
                .matcher(reply)
                .results()
                .map(year -> year.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void selectByFullKeyHasNoNextPage() {
        insertFour();

        assertThat(execute("SELECT year FROM music WHERE artist = 'x' AND year = 1", "\"Limit\":1"))
                .isEqualTo("{\"Items\":[{\"year\":{\"N\":\"1\"}}]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "artist = 'x' AND year IN [1, 2, 9, 3] OR artist = 'y' AND year = 4",
                "artist IN ['x', 'none', 'y']"
            })
    void pagesOfSeveralReadsReturnEachItemOnce(String where) {
        insertFour();
        String statement = "SELECT year FROM music WHERE " + where;

        String first = execute(statement, "\"Limit\":3");
        Matcher token = NEXT_TOKEN.matcher(first);

        assertThat(years(first)).isEqualTo("1 2 3");
        assertThat(first).contains("\"LastEvaluatedKey\":{\"artist\":{\"S\":\"x\"}");
        assertThat(token.find()).isTrue();
        assertThat(execute(statement, "\"NextToken\":\"" + token.group(1) + "\""))
                .isEqualTo("{\"Items\":[{\"year\":{\"N\":\"4\"}}]}");
    }

    /// Version 0.1.0 issued these tokens after the item of year 1.
    @Test
    void resumesOrRejectsTokensOfOlderVersions() {
        insertFour();
        String behind = "AAAACg0KBmFydGlzdBIDCgF4CgsKBHllYXISAxIBMQ==";

        assertThat(
                        execute(
                                "SELECT n FROM music WHERE artist = 'x'",
                                "\"NextToken\":\"AabVQIcA" + behind + "\""))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"0\"}},{\"n\":{\"N\":\"0\"}}]}");
        assertThat(
                        execute(
                                "SELECT n FROM music WHERE artist = 'x' AND year = 1",
                                "\"NextToken\":\"AcXsDRgA" + behind + "\""))
                .isEqualTo("{\"Items\":[]}");
        assertThat(
                        execute(
                                "SELECT n FROM music WHERE artist = 'x' OR artist = 'y'",
                                "\"NextToken\":\"AbHgAVIA" + behind + "\""))
                .contains("#ValidationException", "NextToken does not match request");
    }

    @Test
    void rejectsTokenOfAnotherStatement() {
        insert("x", 1, 1);
        insert("x", 2, 1);
        Matcher token = NEXT_TOKEN.matcher(execute("SELECT * FROM music", "\"Limit\":1"));
        assertThat(token.find()).isTrue();
        String next = "\"NextToken\":\"" + token.group(1) + "\"";

        assertThat(execute("SELECT n FROM music", next))
                .contains("#ValidationException", "NextToken does not match request");
        assertThat(execute("SELECT * FROM music", "\"NextToken\":\"AQID\""))
                .contains("#ValidationException", "Invalid NextToken");
        assertThat(execute("SELECT * FROM music", next)).contains("\"year\":{\"N\":\"2\"}");
    }

    @Test
    void appliesKeyConditionsBeyondTheRange() {
        for (int year = 1; year <= 4; year++) {
            insert("x", year, year);
        }

        assertThat(
                        execute(
                                "SELECT n FROM music WHERE artist = 'x' AND year > 1 AND year <> 3 AND n < 9"))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"2\"}},{\"n\":{\"N\":\"4\"}}]}");
        assertThat(
                        execute(
                                "SELECT n FROM music WHERE begins_with(artist, 'x') AND n BETWEEN 2 AND 3"))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"2\"}},{\"n\":{\"N\":\"3\"}}]}");
    }

    @Test
    void reportsMalformedStatementAndMissingTable() {
        assertThat(execute("FETCH * FROM music"))
                .contains("#ValidationException", "Statement wasn't well formed");
        assertThat(execute("SELECT * FROM other")).contains("#ResourceNotFoundException");
        assertThat(execute("SELECT * FROM music.byYear"))
                .contains("The table does not have the specified index");
        assertThat(execute("SELECT * FROM music ORDER BY year"))
                .contains("Must have WHERE clause in the statement when using ORDER BY clause.");
        assertThat(execute("EXISTS(SELECT * FROM music WHERE artist = 'x' AND year = 1)"))
                .contains("#ValidationException");
    }

    @Test
    void batchReportsOutcomePerStatement() {
        insert("x", 1, 5);
        insert("y", 1, 5);

        assertThat(
                        batch(
                                "INSERT INTO music VALUE {'artist': 'x', 'year': 1}",
                                "INSERT INTO music VALUE {'artist': 'x', 'year': 2}",
                                "UPDATE music SET n = 6 WHERE artist = 'x' AND year = 3",
                                "UPDATE music SET n = 6 WHERE artist = 'y' AND year = 1 RETURNING MODIFIED NEW *",
                                "DELETE FROM other WHERE a = 1",
                                "nonsense"))
                .contains(
                        "{\"Error\":{\"Code\":\"DuplicateItem\",\"Message\":\"Duplicate primary key exists"
                                + " in table\"},\"TableName\":\"music\"},{\"TableName\":\"music\"},"
                                + "{\"Error\":{\"Code\":\"ConditionalCheckFailed\",\"Message\":\"The conditional"
                                + " request failed\"},\"TableName\":\"music\"},"
                                + "{\"TableName\":\"music\",\"Item\":{\"n\":{\"N\":\"6\"}}},"
                                + "{\"Error\":{\"Code\":\"ResourceNotFound\"",
                        "{\"Error\":{\"Code\":\"ValidationError\",\"Message\":\"Statement wasn't well formed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT n FROM music WHERE artist = 'x' AND year = 1",
                "UPDATE music SET n = 6 WHERE artist = 'x' AND year = 1",
                "DELETE FROM music WHERE artist = 'x' AND year = 1"
            })
    void batchRejectsDuplicateKeys(String statement) {
        insert("x", 1, 5);

        assertThat(batch(statement, statement))
                .contains("#ValidationException", "Provided list of item keys contains duplicates");
        assertThat(execute("SELECT n FROM music WHERE artist = 'x' AND year = 1"))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"5\"}}]}");
    }

    @Test
    void batchSelectRequiresFullKey() {
        insert("x", 1, 5);
        insert("y", 1, 5);

        assertThat(
                        batch(
                                "SELECT n FROM music WHERE artist = 'x' AND year = 1",
                                "SELECT n FROM music WHERE artist = 'y' AND year = 1 AND n = 6",
                                "SELECT n FROM music WHERE artist = 'x'"))
                .isEqualTo(
                        "{\"Responses\":[{\"TableName\":\"music\",\"Item\":{\"n\":{\"N\":\"5\"}}},"
                                + "{\"TableName\":\"music\"},{\"Error\":{\"Code\":\"ValidationError\","
                                + "\"Message\":\"Select statements within BatchExecuteStatement must specify"
                                + " the primary key in the where clause.\"},\"TableName\":\"music\"}]}");
    }

    @Test
    void batchRejectsMixedReadsAndWrites() {
        assertThat(
                        batch(
                                "SELECT n FROM music WHERE artist = 'x' AND year = 1",
                                "DELETE FROM music WHERE artist = 'x' AND year = 1"))
                .contains("#ValidationException");
    }

    @Test
    void transactionIsAtomic() {
        insert("x", 1, 5);
        String check = "EXISTS(SELECT * FROM music WHERE artist = 'x' AND year = 1 AND n = 5)";

        assertThat(
                        transaction(
                                check,
                                "INSERT INTO music VALUE {'artist': 'x', 'year': 2}",
                                "INSERT INTO music VALUE {'artist': 'x', 'year': 1}"))
                .contains(
                        "#TransactionCanceledException",
                        "[None, None, DuplicateItem]",
                        "{\"Code\":\"DuplicateItem\",\"Message\":\"Duplicate primary key exists in table\"}");
        assertThat(execute("SELECT * FROM music WHERE artist = 'x' AND year = 2"))
                .isEqualTo("{\"Items\":[]}");

        assertThat(transaction(check, "INSERT INTO music VALUE {'artist': 'x', 'year': 2}"))
                .isEqualTo("{\"Responses\":[]}");
        assertThat(
                        transaction(
                                "SELECT n FROM music WHERE artist = 'x' AND year = 1",
                                "SELECT n FROM music WHERE artist = 'z' AND year = 1"))
                .isEqualTo("{\"Responses\":[{\"Item\":{\"n\":{\"N\":\"5\"}}},{}]}");
    }

    @Test
    void transactionRejectsMixedReadsAndWrites() {
        assertThat(
                        transaction(
                                "SELECT n FROM music WHERE artist = 'x' AND year = 1",
                                "DELETE FROM music WHERE artist = 'x' AND year = 1"))
                .contains("#ValidationException");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    (n - 1)                                | 9
                    ((n)) + (1)                            | 11
                    n - 3 - 2                              | 5
                    n - (3 - 2)                            | 9
                    (n + 5) - (n - (1 + 1))                | 7
                    if_not_exists(m, n + 4) + 1 + 1        | 16
                    1 + (if_not_exists((n), (1 + 1)) - -1) | 12
                    """)
    void setsNestedSums(String value, int expected) {
        insert("x", 1, 10);

        assertThat(
                        execute(
                                "UPDATE music SET n = "
                                        + value
                                        + " WHERE artist IN ['x'] AND (year) IN ((1)) RETURNING MODIFIED NEW *"))
                .isEqualTo("{\"Items\":[{\"n\":{\"N\":\"" + expected + "\"}}]}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ((n)) BETWEEN (1) AND (10)                      | true
                    ok = (n > 3)                                    | true
                    ok <> (n > 3)                                   | false
                    m = (n < 3)                                     | false
                    (n < 3) = false                                 | true
                    true = attribute_exists(n)                      | true
                    attribute_exists(m) = ok                        | false
                    NOT (m IS MISSING) = ok                         | false
                    ((n < 3) = (NOT n > 3)) = (n = 1 OR ok = true)  | true
                    ok IN [(n < 3), attribute_exists(n)]            | true
                    (n < 3) IN [true, 1]                            | false
                    contains(flags, (n < 3))                        | true
                    (size(flags)) = 1                               | true
                    """)
    void takesConditionsAsOperands(String condition, boolean matches) {
        execute(
                "INSERT INTO music VALUE {'artist': 'x', 'year': 1, 'n': (10), 'ok': true, 'flags': [false]}");
        String keyed = " WHERE artist = 'x' AND year = 1 AND " + condition;
        String items = matches ? "{\"Items\":[{\"n\":{\"N\":\"10\"}}]}" : "{\"Items\":[]}";

        assertThat(execute("SELECT (n) FROM music" + keyed)).isEqualTo(items);
        assertThat(execute("SELECT n FROM music WHERE " + condition)).isEqualTo(items);
        assertThat(execute("DELETE FROM music" + keyed))
                .contains(matches ? "Items" : "#ConditionalCheckFailed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOT IN [1]", "IS NOT NULL", "NOT BETWEEN 1 AND 2"})
    void checksTheCallsInANegatedCondition(String test) {
        insert("x", 1, 0);

        assertThat(
                        execute(
                                "SELECT * FROM music WHERE artist = 'x' AND year = 1 AND size() "
                                        + test))
                .contains("#ValidationException", "number of operands: 0");
    }

    @Test
    void statementIsBoundedByItsOwnLimitsOnly() {
        insert("x", 1, 0);
        String update = "UPDATE music SET n = %s WHERE artist = 'x' AND year = 1";

        assertThat(execute("SELECT n FROM music WHERE n=0" + " OR n=1".repeat(500)))
                .contains("{\"n\":");
        assertThat(execute(update.formatted("n" + "+1".repeat(300)))).contains("Items");
        assertThat(execute(update.formatted("n" + "+1".repeat(4000))))
                .contains("too many operators");
        assertThat(execute(update.formatted("(".repeat(8000)))).contains("Nested more than");
        assertThat(execute("SELECT * FROM music WHERE " + "n=(".repeat(2500)))
                .contains("Nested more than");
    }

    @Test
    void statementWithoutTableOrItemCancelsItsTransaction() {
        assertThat(
                        transaction(
                                "INSERT INTO music VALUE {'artist': 'x', 'year': 1}",
                                "DELETE FROM nowhere WHERE id = 1",
                                "UPDATE music SET n = 1 WHERE artist = 'x'",
                                "DELETE FROM music WHERE artist = 1 AND year = 1",
                                "INSERT INTO music VALUE {'year': 1}",
                                "UPDATE music SET year = 3 WHERE artist = 'x' AND year = 2"))
                .contains(
                        "#TransactionCanceledException",
                        "[None, ResourceNotFound" + ", ValidationError".repeat(4) + "]");
        assertThat(
                        transaction(
                                "SELECT * FROM nowhere WHERE id = 1",
                                "SELECT * FROM music WHERE artist IN ['x'] AND year = 1"))
                .contains("#TransactionCanceledException", "[ResourceNotFound, None]");
        assertThat(execute("SELECT * FROM music")).isEqualTo("{\"Items\":[]}");
    }

    private void insert(String artist, int year, int n) {
        assertThat(
                        execute(
                                "INSERT INTO music VALUE {'artist': '%s', 'year': %d, 'n': %d}"
                                        .formatted(artist, year, n)))
                .isEqualTo("{\"Items\":[]}");
    }

    private String execute(String statement) {
        return endpoint.call("ExecuteStatement", "{\"Statement\":\"" + statement + "\"}");
    }

    private String execute(String statement, String more) {
        return endpoint.call(
                "ExecuteStatement", "{\"Statement\":\"" + statement + "\"," + more + "}");
    }

    private String batch(String... statements) {
        return endpoint.call("BatchExecuteStatement", "{\"Statements\":" + list(statements) + "}");
    }

    private String transaction(String... statements) {
        return endpoint.call(
                "ExecuteTransaction", "{\"TransactStatements\":" + list(statements) + "}");
    }

    private static String list(String... statements) {
        StringBuilder list = new StringBuilder("[");
        for (String statement : statements) {
            list.append(list.length() > 1 ? "," : "")
                    .append("{\"Statement\":\"")
                    .append(statement)
                    .append("\"}");
        }
        return list.append("]").toString();
    }
}
