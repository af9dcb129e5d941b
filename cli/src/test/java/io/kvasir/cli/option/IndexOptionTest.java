package io.kvasir.cli.option;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexOptionTest {
    private static final KeyAttribute ARTIST = new KeyAttribute("Artist", KeyType.S);
    private static final KeyAttribute YEAR = new KeyAttribute("Year", KeyType.N);

    @Test
    void suggestsQuotesForTooManyValues() {
        assertThatThrownBy(() ->
                        IndexOption.requireValueCount(List.of(ARTIST), List.of("Nina", "Simone")))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("(Artist)", "in quotes: 'Nina Simone'");
    }

    @Test
    void requiresOneValuePerPartitionKeyAttribute() {
        List<KeyAttribute> key = List.of(ARTIST, YEAR);

        assertThatThrownBy(() -> IndexOption.requireValueCount(key, List.of("Nina")))
                .hasMessage("expected 2 values for the partition key (Artist, Year), but got 1");
        assertThatCode(() -> IndexOption.requireValueCount(key, List.of("Nina", "1965")))
                .doesNotThrowAnyException();
    }
}
