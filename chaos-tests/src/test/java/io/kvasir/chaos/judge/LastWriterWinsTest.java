package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastWriterWinsTest {
    /// An operation is `SECOND REGION KIND VALUE`, and `-` is no item. The second column has the
    /// regions' final values.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0 0 write a, 1 1 write b                             | a a |
                    0 0 write a, 1 1 write b                             | b b |
                    0 0 write a, 1 1 write -                             | a a |
                    0 0 write a, 9 1 read -                              | a a |
                    0 0 write a, 5 1 write -, 9 0 read a                 | - - |
                    0 0 unknown a, 5 0 write b                           | a a |
                    0 0 unknown -, 5 0 write b                           | - - |
                    0 0 write a, 5 0 unknown b                           | a a |
                    0 0 write -, 1 0 write a, 2 0 write -                | - - |
                    0 0 write a, 1 1 write b                             | a b | region-convergence
                    0 0 write a                                          | - - | region-writes
                    0 0 write a, 1 0 write b                             | a a | region-writes
                    0 0 write a, 5 1 write b                             | a a | region-writes
                    0 0 write a, 1 1 read a, 2 1 write b                 | a a | region-writes
                    0 0 write a, 5 1 unknown b, 6 1 read b               | a a | region-writes
                    0 0 write -, 5 1 write a                             | - - | region-writes
                    0 0 write a, 1 0 read -, 2 0 write b                 | b b | region-writes
                    0 0 rejected a                                       | a a | region-writes
                    0 0 write a, 5 1 write -                             | a a | region-deletes
                    0 0 write a, 5 1 write -, 6 1 read a, 9 1 write b    | b b | region-deletes
                    0 0 write a, 1 1 unknown -, 2 0 read -, 3 0 read a   | - - | region-deletes
                    """)
    void findsExactlyTheViolatedProperty(String history, String atRest, String violated) {
        List<Map<String, String>> regions =
                Stream.of(atRest.split(" "))
                        .map(value ->
                                value.equals("-") ? Map.<String, String>of() : Map.of("k", value))
                        .toList();

        var verdicts = LastWriterWins.check(history(history), regions);

        assertThat(verdicts.keySet())
                .filteredOn(checker -> verdicts.get(checker) instanceof Verdict.Violated)
                .containsExactlyElementsOf(Stream.ofNullable(violated).toList());
    }

    @Test
    void doesNotPassWithoutWritesOrWithoutFinalValues() {
        assertThat(
                        LastWriterWins.check(History.of(List.of()), List.of(Map.of(), Map.of()))
                                .values())
                .hasSize(3)
                .noneMatch(Verdict::holds);
        assertThat(LastWriterWins.check(history("0 0 write a, 1 0 write -"), List.of()).values())
                .hasSize(3)
                .noneMatch(Verdict::holds);
    }

    private static History history(String text) {
        return History.of(
                Stream.of(text.split(", ")).map(each -> operation(each.split(" "))).toList());
    }

    private static Operation operation(String[] words) {
        long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(words[0]));
        String value = words[3].equals("-") ? null : words[3];
        Action write = value == null ? new Action.Delete() : new Action.Put(value);
        Result result =
                switch (words[2]) {
                    case "read" -> new Result.Seen(value, Stamp.NONE, 0);
                    case "write" -> new Result.Written(Stamp.NONE);
                    case "unknown" -> new Result.Unknown("timeout");
                    default -> new Result.Rejected("unavailable");
                };
        Action action =
                words[2].equals("read") ? new Action.Read(Action.Consistency.STRONG) : write;
        return new Operation(
                nanos, Integer.parseInt(words[1]), "k", action, nanos, nanos + 1, result);
    }
}
