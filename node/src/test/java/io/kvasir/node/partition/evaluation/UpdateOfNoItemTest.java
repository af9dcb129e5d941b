package io.kvasir.node.partition.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of updates to a missing item, which create it unless they only remove something.
class UpdateOfNoItemTest {
    private static final Item KEY = Item.of("id", AttributeValue.of("k"));

    @ParameterizedTest
    @CsvSource({
        "REMOVE a, false",
        "'REMOVE a.b, c[0]', false",
        "DELETE a :set, false",
        "'REMOVE a, b DELETE c :set', false",
        "SET b = :set REMOVE a, true",
        "ADD a :set, true"
    })
    void createsItemIfUpdateAddsAttribute(String expression, boolean makesItem) {
        Substitutions values =
                expression.contains(":set")
                        ? Substitutions.of(
                                null, Map.of(":set", AttributeValue.setOfStrings(List.of("x"))))
                        : Substitutions.none();

        assertThat(made(UpdateExpression.parse(expression).bind(values))).isEqualTo(makesItem);
    }

    @Test
    void emptyUpdateCreatesItemWithOnlyItsKey() {
        assertThat(made(BoundUpdate.NONE)).isTrue();
    }

    /// A token's record stores only the message.
    @Test
    void wrongOperandHasItsCauseAlsoWhenItsTokenRepeatsIt() {
        Substitutions values = Substitutions.of(null, Map.of(":s", AttributeValue.of("x")));
        WriteOutcome.Failed failed =
                (WriteOutcome.Failed)
                        evaluate(
                                        UpdateExpression.parse(
                                                        "SET a = if_not_exists(a, :s) + if_not_exists(b, :s)")
                                                .bind(values))
                                .outcome();
        Bytes key = Bytes.ofHex("01");

        assertThat(failed.cause()).isEqualTo(FailureCause.OPERAND_TYPE);
        assertThat(TokenRecord.decode(key, new TokenRecord(1, 2, failed).encode(key)).outcome())
                .isEqualTo(failed);
    }

    private static boolean made(BoundUpdate update) {
        WriteEvaluator.Evaluation evaluation = evaluate(update);
        WriteOutcome.Done done = (WriteOutcome.Done) evaluation.outcome();
        assertThat(done.attributes().isPresent()).isEqualTo(!evaluation.mutations().isEmpty());
        return done.attributes().isPresent();
    }

    private static WriteEvaluator.Evaluation evaluate(BoundUpdate update) {
        return WriteEvaluator.evaluate(
                new WriteCommand(
                        Bytes.ofHex("0102"),
                        Optional.empty(),
                        new Change.Update(update, KEY),
                        Optional.empty(),
                        ReturnedAttributes.ALL_NEW,
                        false,
                        false),
                new EvaluationContext(5, 0, key -> null, false));
    }
}
