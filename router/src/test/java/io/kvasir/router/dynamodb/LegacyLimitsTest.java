package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests that the limits of expressions apply to expression parameters only.
class LegacyLimitsTest {
    private static final String KEY = "Key:{a:{S:'1'},b:{S:'1'}},";

    @RegisterExtension private final IndexedTable table = new IndexedTable();

    private static String list(int count, String element) {
        return IntStream.range(0, count)
                .mapToObj(i -> element.replace("@", Integer.toString(i)))
                .collect(Collectors.joining(","));
    }

    @Test
    void legacyParametersTakeThousandsOfTerms() {
        table.createOnDemand();
        String fields = "{" + list(2000, "f@:{Value:{N:'@'}}") + "}";
        String projection = "AttributesToGet:[" + list(2000, "'f@'") + "]";
        String filter =
                "ScanFilter:{f1999:{ComparisonOperator:'IN',AttributeValueList:["
                        + list(2000, "{N:'@'}")
                        + "]}},";

        assertThat(table.call("UpdateItem", KEY + "AttributeUpdates:" + fields)).isEmpty();
        assertThat(table.call("GetItem", KEY + projection).path("Item")).hasSize(2000);
        assertThat(table.call("Scan", filter + projection).at("/Items/0")).hasSize(2000);
        assertThat(table.call("Scan", filter.replace("'1999'", "'-1'")).required("Items"))
                .isEmpty();
        assertThat(table.call("DeleteItem", KEY + "Expected:" + fields)).isEmpty();
    }

    @Test
    void expressionsKeepTheirLimitsAndSyntax() {
        table.createOnDemand();

        assertThat(table.call("Scan", "ProjectionExpression:'" + list(2000, "f@") + "'").toString())
                .contains("Expression size has exceeded");
        assertThat(
                        table.call("Scan", "FilterExpression:'c IN (" + list(101, "f@") + ")'")
                                .toString())
                .contains("too many operands");
        assertThat(table.call("Scan", "FilterExpression:'c = (d < e)'").toString())
                .contains("Syntax error");
        assertThat(
                        table.call("UpdateItem", KEY + "UpdateExpression:'SET c = (d + e) + f'")
                                .toString())
                .contains("Syntax error");
    }

    @Test
    void translationIsBounded() {
        table.createOnDemand();

        assertThat(
                        table.call(
                                        "UpdateItem",
                                        KEY
                                                + "AttributeUpdates:{"
                                                + list(20_000, "f@:{Value:{N:'1'}}")
                                                + "}")
                                .toString())
                .contains("#ValidationException", "the limit is 262144");
    }
}
