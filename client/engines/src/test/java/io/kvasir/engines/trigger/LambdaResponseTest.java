package io.kvasir.engines.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.engines.trigger.Target.Delivery;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LambdaResponseTest {
    /// Backticks stand for double quotes.
    private static Delivery outcome(String output) {
        return LambdaResponse.outcome(output.replace('`', '"'), List.of("11", "12", "13"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "{}",
                "OK",
                "{",
                "[1, 2]",
                "{not json}",
                "<html>\n{ color: red }\n</html>",
                "{`batchItemFailures`: []}",
                "{`batchItemFailures`: null}",
                "{'batchItemFailures': []}",
                "{`BatchItemFailures`: []}",
                "{`batch_item_failures`: 0}",
                "{`ok`: True, `batchItemFailures`: []}",
                "done, no batchItemFailures",
                "{`message`: `batchItemFailures`}",
                "{`echo`:\n{`batchItemFailures`: [{`itemIdentifier`: `12`}]}\n}",
                "{'NewImage': {'ok': {'BOOL': True}, 'batchItemFailures': {'S': 'x'}}}",
            })
    void succeeds(String output) {
        assertThat(outcome(output)).isEqualTo(Target.DONE);
        assertThat(LambdaResponse.functionError(output.replace('`', '"'))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{`batchItemFailures`:[{`itemIdentifier`:`12`}]}",
                "{`batchItemFailures`:[{`itemIdentifier`:`13`},{`itemIdentifier`:`12`}]}",
                "{`a`:[{}],`batchItemFailures`:[{`why`:{`b`:1},`itemIdentifier`:`12`}],`z`:1}",
                "\uFEFF {\r\n `batchItemFailures`: [\r\n  {\r\n   `itemIdentifier`: `12`\r\n  }\r\n ]\r\n}",
                "é\n{`level`:`info`}\n{oops\n{`batchItemFailures`:[{`itemIdentifier`:`12`}]}\nbye\n",
                "{`batchItemFailures`:[{`itemIdentifier`:`12`}]}\n{`batchItemFailures`:[]}",
                "{'batchItemFailures': [{'itemIdentifier': '12'}]}",
                "{ batchItemFailures: [ { itemIdentifier: '12' } ] }",
                "`{\\`batchItemFailures\\`: [{\\`itemIdentifier\\`: \\`12\\`}]}`",
            })
    void failsFromTheLowestSequenceNumber(String output) {
        assertThat(outcome(output))
                .isInstanceOfSatisfying(
                        Delivery.Rejected.class,
                        rejected -> assertThat(rejected.firstFailed()).hasValue(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{`batchItemFailures`:[{`itemIdentifier`:``}]}",
                "{`batchItemFailures`:[{`itemIdentifier`:null}]}",
                "{`batchItemFailures`:[{`itemIdentifier`:12}]}",
                "{`batchItemFailures`:[{`itemIdentifier`:`13`},{`itemIdentifier`:`99`}]}",
                "{`batchItemFailures`:[{`ItemIdentifier`:`12`}]}",
                "{`batchItemFailures`:[`12`]}",
                "{`batchItemFailures`:[null]}",
                "{`batchItemFailures`:[[]]}",
                "{`batchItemFailures`:{`itemIdentifier`:`12`}}",
                "{`batchItemFailures`:`12`}",
                "{`batchItemFailure`:[{`itemIdentifier`:`12`}]}",
                "{`BatchItemFailures`:[{`ItemIdentifier`:`12`}]}",
                "{`batchItemFailures`",
                "{`batchItemFailures`:[",
                "{`batchItemFailures`:[{`itemIdentifier`:`12`}",
                "{`ok`: False, `batchItemFailures`: [{`itemIdentifier`: `12`}]}",
            })
    void failsTheWholeBatchOnAnInvalidResponse(String output) {
        assertThat(outcome(output))
                .isInstanceOfSatisfying(
                        Delivery.Rejected.class,
                        rejected -> {
                            assertThat(rejected.firstFailed()).isEmpty();
                            assertThat(rejected.reason())
                                    .startsWith("invalid partial batch response: ");
                        });
    }

    @Test
    void recognizesFunctionErrors() {
        assertThat(
                        LambdaResponse.functionError(
                                "{\"errorMessage\":\"a\\nb\",\"stackTrace\":[],\"errorType\":\"KeyError\"}"))
                .hasValue("KeyError: a b");
        assertThat(LambdaResponse.functionError("Task timed out after 3.00 seconds")).isPresent();
        assertThat(LambdaResponse.functionError("{\"errorType\":null}")).isEmpty();
        assertThat(LambdaResponse.functionError("{\"errorType\":\"\"}")).isEmpty();
        assertThat(LambdaResponse.functionError("{\"item\":{\"errorType\":\"x\"}}")).isEmpty();
    }
}
