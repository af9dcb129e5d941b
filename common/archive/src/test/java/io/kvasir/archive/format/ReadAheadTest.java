package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ReadAheadTest {
    private static final List<Integer> NUMBERS = IntStream.range(0, 100).boxed().toList();

    @ParameterizedTest
    @CsvSource({"1, 8", "30, 3", "500, 1"})
    void takesOnlyTheInputsThatFitItsSlotsAndBytes(long bytesEach, int expected) {
        AtomicInteger taken = new AtomicInteger();
        Iterator<Integer> inputs =
                Iterators.transform(NUMBERS.iterator(), _ -> taken.getAndIncrement());
        Iterator<Integer> results =
                new ReadAhead(16).map(inputs, number -> number, _ -> bytesEach, 100);

        assertThat(results.next()).isZero();
        // It may have looked at the size of one more.
        assertThat(taken).hasValueBetween(expected, expected + 1);
        assertThat(ImmutableList.copyOf(results)).isEqualTo(NUMBERS.subList(1, 100));
    }

    @Test
    void reportsAFailureAfterTheEarlierResults() {
        Iterator<Integer> results = new ReadAhead(16).map(List.of(1, 0, 1), number -> 1 / number);

        assertThat(results.next()).isOne();
        assertThatThrownBy(results::next).isInstanceOf(ArithmeticException.class);
    }

    @Test
    void nestedReadsEndWithoutFreeSlots() {
        ReadAhead reads = new ReadAhead(2);
        Iterator<Integer> sizes =
                reads.map(
                        NUMBERS,
                        _ ->
                                Iterators.size(
                                        reads.map(
                                                List.of(1, 2),
                                                _ ->
                                                        Iterators.size(
                                                                reads.map(
                                                                        List.of(1), one -> one)))));

        assertThat(ImmutableList.copyOf(sizes)).hasSize(100).containsOnly(2);
    }
}
