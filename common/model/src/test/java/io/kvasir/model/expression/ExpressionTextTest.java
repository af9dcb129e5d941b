package io.kvasir.model.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.RandomRuns;
import io.kvasir.model.RandomValues;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// Tests of round trips between syntax trees and texts, and of malformed texts.
class ExpressionTextTest {
    private static final List<String> WORDS =
            List.of(
                    "a",
                    "b",
                    "#n",
                    ":v",
                    "(",
                    "((",
                    ")",
                    "))",
                    "[",
                    "]",
                    "[0]",
                    ".",
                    ",",
                    "=",
                    "<>",
                    "<",
                    "<=",
                    ">",
                    ">=",
                    "+",
                    "-",
                    "AND",
                    "or",
                    "NOT",
                    "between",
                    "IN",
                    "SET",
                    "remove",
                    "ADD",
                    "DELETE",
                    "size(",
                    "contains(",
                    "begins_with(",
                    "if_not_exists(",
                    "list_append(",
                    "attribute_exists(a)",
                    "#",
                    ":",
                    "ü",
                    "😀",
                    "\uD800",
                    "\u0000",
                    "name",
                    "99999999999",
                    "a.b",
                    "a = :v",
                    " ",
                    "\n",
                    "'",
                    "\"");

    @Test
    void roundTripsConditions() {
        RandomRuns.each(
                ExpressionTextTest.class,
                1000,
                random -> {
                    Condition condition = RandomExpressions.condition(random, 4);
                    String text = condition.toString();
                    if (ItemSize.utf8Length(text) <= 4096) {
                        ConditionExpression parsed = ConditionExpression.parse(text);
                        assertThat(parsed.condition()).isEqualTo(condition);
                        assertThat(parsed).hasToString(text);
                    }
                });
    }

    @Test
    void roundTripsUpdates() {
        RandomRuns.each(
                ExpressionTextTest.class,
                1000,
                random -> {
                    List<UpdateAction> actions = RandomExpressions.actions(random);
                    UpdateExpression parsed = UpdateExpression.parse(text(actions));
                    assertThat(parsed.actions()).containsExactlyInAnyOrderElementsOf(actions);
                    assertThat(UpdateExpression.parse(parsed.toString()))
                            .hasToString(parsed.toString());
                });
    }

    private static String text(List<UpdateAction> actions) {
        Map<Class<?>, List<UpdateAction>> sections =
                actions.stream().collect(Collectors.groupingBy(Object::getClass));
        return sections.entrySet().stream()
                .map(section ->
                        section.getKey().getSimpleName().toUpperCase(java.util.Locale.ROOT)
                                + " "
                                + section.getValue().stream()
                                        .map(UpdateAction::toString)
                                        .collect(Collectors.joining(",")))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void throwsOnlyValidationErrors() {
        RandomRuns.each(
                ExpressionTextTest.class, 1000, random -> tryAll(randomText(random), random));
    }

    private static String randomText(RandomGenerator random) {
        StringBuilder text = new StringBuilder();
        String between = random.nextBoolean() ? " " : "";
        String repeated = WORDS.get(random.nextInt(WORDS.size()));
        boolean isMonotone = random.nextInt(10) == 0;
        for (int left = random.nextInt(isMonotone ? 2000 : 30); left > 0; left--) {
            text.append(isMonotone ? repeated : WORDS.get(random.nextInt(WORDS.size())))
                    .append(between);
        }
        return text.toString();
    }

    /// Passes a text to every parser. Each step may only succeed or throw a validation error.
    static void tryAll(String text, RandomGenerator random) {
        Item item = RandomValues.item(random);
        Map<String, AttributeValue> values = new HashMap<>();
        values.put(":v", RandomValues.value(random, 2));
        for (int i = 0; i < 4; i++) {
            values.put(":v" + i, RandomValues.value(random, 2));
        }
        Map<String, String> names = Map.of("#n", "a", "#n0", "b", "#n1", "c", "#n2", "x.y");
        Substitutions given = Substitutions.of(names, values);
        rejectedAtMost(() -> {
            ConditionExpression parsed = ConditionExpression.parse(text);
            assertThat(ConditionExpression.parse(parsed.toString())).hasToString(parsed.toString());
            parsed.bind(given).test(item);
        });
        rejectedAtMost(() -> {
            UpdateExpression parsed = UpdateExpression.parse(text);
            assertThat(UpdateExpression.parse(parsed.toString())).hasToString(parsed.toString());
            UpdateResult result = parsed.bind(given).apply(item);
            result.updatedNew();
            result.updatedOld(item);
        });
        rejectedAtMost(() -> {
            ProjectionExpression parsed = ProjectionExpression.parse(text);
            assertThat(ProjectionExpression.parse(parsed.toString()))
                    .hasToString(parsed.toString());
            parsed.bind(given).project(item);
        });
        rejectedAtMost(() -> KeyConditionExpression.parse(text).bind(given).keyCondition());
    }

    private static void rejectedAtMost(Runnable attempt) {
        try {
            attempt.run();
        } catch (InvalidArgumentException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }

    @Test
    void evaluationOnRandomItemsThrowsOnlyValidationErrors() {
        RandomRuns.each(
                ExpressionTextTest.class,
                500,
                random -> {
                    tryAll(RandomExpressions.condition(random, 2).toString(), random);
                    tryAll(text(RandomExpressions.actions(random)), random);
                });
    }

    @Test
    void rejectsDeepNestingWithoutStackOverflow() {
        for (String opening : List.of("(", "NOT ", "size(", "a = (", "NOT (")) {
            for (int times : List.of(900, 4096 / opening.length())) {
                String text = opening.repeat(times);
                rejectedAtMost(() -> ConditionExpression.parse(text));
                rejectedAtMost(() -> UpdateExpression.parse("SET a = " + text));
            }
        }
        String half = "(".repeat(900) + "a = :v" + ")".repeat(900);
        Assertions.assertThrows(
                InvalidArgumentException.class, () -> ConditionExpression.parse(half));
    }

    @Test
    void benchmarkExpressionsApplyToTheirItem() {
        ExpressionBenchmark benchmark = new ExpressionBenchmark();
        assertThat(benchmark.conditionTest()).isTrue();
        assertThat(benchmark.updateApply()).isNotNull();
        assertThat(benchmark.projectionProject()).isNotEqualTo(Item.EMPTY);
    }
}
