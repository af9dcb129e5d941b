package io.kvasir.model.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScorerTest {
    private static double score(DistanceFunction distance, float[] query, float... stored) {
        return new Scorer(distance, PackedVector.of(query))
                .score(PackedVector.of(stored).bytes().array(), 0);
    }

    @Test
    void scoresByEachFunction() {
        float[] query = {3, 4, 0};

        assertThat(score(DistanceFunction.COSINE, query, 4, 3, 0)).isCloseTo(0.04, within(1e-15));
        assertThat(score(DistanceFunction.COSINE, query, -6, -8, 0)).isEqualTo(2);
        assertThat(score(DistanceFunction.EUCLIDEAN, query, 0, 0, 12)).isEqualTo(13);
        assertThat(score(DistanceFunction.DOT_PRODUCT, query, 1, -2, 7)).isEqualTo(-5);
    }

    @Test
    void countsEveryComponentOfAnyLength() {
        for (int dimensions = 1; dimensions <= 33; dimensions++) {
            float[] vector = new float[dimensions];
            Arrays.fill(vector, 2);

            assertThat(score(DistanceFunction.DOT_PRODUCT, vector, vector))
                    .isEqualTo(4 * dimensions);
            assertThat(score(DistanceFunction.EUCLIDEAN, vector, new float[dimensions]))
                    .isEqualTo(Math.sqrt(4 * dimensions));
        }
    }

    @Test
    void zeroAndExtremeVectorsHaveFiniteScores() {
        float[] huge = {Float.MAX_VALUE, Float.MAX_VALUE};

        assertThat(score(DistanceFunction.COSINE, huge, 0, 0)).isEqualTo(1);
        assertThat(score(DistanceFunction.COSINE, huge, Float.MIN_VALUE, Float.MIN_VALUE))
                .isCloseTo(0, within(1e-15));
        assertThat(score(DistanceFunction.DOT_PRODUCT, huge, huge)).isFinite();
        assertThatThrownBy(() -> PackedVector.of(1, Float.NaN))
                .hasMessageContaining("32-bit floating-point");
        assertThat(Vectors.fromValue(AttributeValue.ofVector(huge)).orElseThrow()).isEqualTo(huge);
        assertThat(
                        Vectors.fromValue(
                                new AttributeValue.ListValue(
                                        List.of(AttributeValue.of(Decimal.parse("1E39"))))))
                .isEmpty();
    }

    @Test
    void packedLayoutIsFixed() {
        assertThat(PackedVector.of(3, 4).bytes().toHex())
                .isEqualTo("00000000000014400000404000008040");
    }

    @Test
    void equalScoresRankByKey() {
        Nearest<String> nearest = new Nearest<>(DistanceFunction.DOT_PRODUCT, 2);
        for (String name : List.of("c", "best", "b", "a", "d")) {
            nearest.add(new Nearest.Match<>(Bytes.utf8(name), name.length(), name));
        }

        assertThat(nearest.matches()).extracting(Nearest.Match::item).containsExactly("best", "a");
        assertThat(nearest.threshold()).hasValue(1);
    }
}
