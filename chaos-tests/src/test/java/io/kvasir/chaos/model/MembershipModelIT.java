package io.kvasir.chaos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A TLC check of the TLA+ model of the voting rules. The model must fail without each rule.
@Tag("soak")
final class MembershipModelIT {
    /// A group that shrinks, with or without its first leader, and grows again.
    private static final String THREE_SERVERS =
            """
            Server = {a, b, c}  Initial = {a, b, c}  Targets = {{a, b, c}, {a, c}, {a}, {c}}
            MaxTerm = 2  MaxLog = 5  MaxRemovals = 1
            """;

    /// A replica that moves from b to d, and returns in place of c.
    private static final String FOUR_SERVERS =
            """
            Server = {a, b, c, d}  Initial = {a, b, c}  Targets = {{a, c, d}, {a, b, d}}
            MaxTerm = 2  MaxLog = 4  MaxRemovals = 1
            """;

    @TempDir Path directory;

    @Test
    void isSafeWhileAGroupShrinksAndGrows() throws Exception {
        assertThat(check(THREE_SERVERS, true, true, true)).contains(Tlc.NO_ERROR);
    }

    @Test
    void isSafeWhileAReplicaMovesAwayAndBack() throws Exception {
        assertThat(check(FOUR_SERVERS, true, true, true)).contains(Tlc.NO_ERROR);
    }

    @Test
    void findsTheSplitBrainOfVersion020() throws Exception {
        assertThat(check(FOUR_SERVERS, false, false, true))
                .contains("Invariant LeaderCompleteness is violated");
    }

    @ParameterizedTest
    @CsvSource({"false, true, true", "true, false, true", "true, true, false"})
    void needsEachRule(boolean term, boolean lastEntry, boolean readIndex) throws Exception {
        assertThat(check(THREE_SERVERS, term, lastEntry, readIndex))
                .containsPattern("Invariant \\w+ is violated");
    }

    private String check(String bounds, boolean term, boolean lastEntry, boolean readIndex)
            throws IOException, InterruptedException {
        return Tlc.check(
                "Membership",
                """
                SPECIFICATION Spec
                CONSTANTS %s KeepsTerm = %B  KeepsLastEntry = %B  UsesReadIndex = %B
                INVARIANTS OneLeaderPerTerm LeaderCompleteness NoStaleRead
                PROPERTY NoLostWrite
                """
                        .formatted(bounds, term, lastEntry, readIndex),
                directory);
    }
}
