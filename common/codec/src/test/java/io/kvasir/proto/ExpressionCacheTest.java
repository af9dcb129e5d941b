package io.kvasir.proto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import org.junit.jupiter.api.Test;

class ExpressionCacheTest {
    private final ExpressionCache cache = new ExpressionCache();

    private ConditionExpression condition(String text) {
        return cache.condition(ExpressionKind.CONDITION, text);
    }

    @Test
    void keepsFrequentlyUsedTextCached() {
        ConditionExpression parsed = condition("a = :a");
        for (int i = 0; i < 10_000; i++) {
            assertThat(condition("a" + i + " = :a")).isNotSameAs(parsed);
            assertThat(condition("a = :a")).isSameAs(parsed);
        }
    }

    @Test
    void cachesConditionsAndFiltersSeparately() {
        assertThat(cache.condition(ExpressionKind.FILTER, "a = :a"))
                .isNotSameAs(condition("a = :a"));
    }

    @Test
    void rejectsInvalidTextEveryTime() {
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> condition("a =="))
                    .isInstanceOf(InvalidArgumentException.class);
        }
    }
}
