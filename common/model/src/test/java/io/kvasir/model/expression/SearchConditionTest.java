package io.kvasir.model.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.VectorDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SearchConditionTest {
    private static final Index INDEX =
            new Index(
                            "near",
                            Index.Scope.GLOBAL,
                            1,
                            new KeyspaceId(1),
                            List.of(new KeyAttribute("h", KeyType.S)),
                            List.of(),
                            IndexProjection.ALL,
                            Capacity.OnDemand.UNLIMITED,
                            Index.State.ACTIVE)
                    .with(
                            new VectorDefinition(
                                    "e",
                                    2,
                                    DistanceFunction.COSINE,
                                    List.of(new KeyAttribute("f", KeyType.N))));

    private static Optional<AttributeValue> partitionKey(String text) {
        Substitutions values =
                Substitutions.of(
                        null, Map.of(":s", AttributeValue.of("a"), ":n", AttributeValue.of(1)));
        return SearchCondition.partitionKey(
                INDEX,
                Optional.of(
                        ConditionExpression.parse(ExpressionKind.SEARCH_CONDITION, text)
                                .bind(values)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "h = :s",
                ":n < f AND (:s = h AND f BETWEEN :n AND :n)",
                "h = :s AND (NOT f IN (:n) OR attribute_not_exists(f))"
            })
    void findsThePartitionKey(String text) {
        assertThat(partitionKey(text)).hasValue(AttributeValue.of("a"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    f = :n | requires exactly one equality
                    h > :s | Invalid comparator used
                    h = :s OR f = :n | requires exactly one equality
                    NOT h = :s | requires exactly one equality
                    h = :s AND h = :s | requires exactly one equality
                    h = :n | has type S
                    h = :s AND g = :n | Invalid attribute: g
                    h = :s AND f.a = :n | top-level attribute
                    h = :s AND size(f) = :n | top-level attribute
                    h = f | top-level attribute
                    h = :s AND contains(f, :n) | function contains
                    """)
    void rejects(String text, String message) {
        assertThatThrownBy(() -> partitionKey(text)).hasMessageContaining(message);
    }

    @Test
    void limitsTheNumberOfConditions() {
        String fifty = "h = :s" + " AND f = :n".repeat(49);

        assertThat(partitionKey(fifty)).isPresent();
        assertThatThrownBy(() -> partitionKey(fifty + " AND f = :n"))
                .hasMessageContaining("51 conditions; the limit is 50");
    }
}
