package io.kvasir.chaos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /// A group that grows from one member, as a cluster of `kvasir start` does.
    private static final String GROWING =
            """
            Server = {a, b, c}  Initial = {a}  Targets = {{a, b}, {a, b, c}}
            MaxTerm = 3  MaxLog = 5  MaxRemovals = 0
            """;

    /// One change that replaces a member.
    private static final String REPLACING =
            """
            Server = {a, b, c, d}  Initial = {a, b, c}  Targets = {{a, b, d}}
            MaxTerm = 3  MaxLog = 3  MaxRemovals = 0
            """;

    /// The smallest such change in which a deposed leader meets a committed entry that it lacks.
    private static final String FORWARDING =
            """
            Server = {a, b, c, d}  Initial = {a, b, c}  Targets = {{a, b, d}}
            MaxTerm = 2  MaxLog = 3  MaxRemovals = 1
            """;

    private static final String TOMBSTONES =
            "KeepsTerm = %B  KeepsLastEntry = %B  UsesReadIndex = %B ";
    private static final String CONFIGURATIONS = "RepeatsJoint = %B  MembersFrom = \"%s\" ";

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

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "assumed"})
    void isSafeWhileAGroupGrowsFromOneMember(String membersFrom) throws Exception {
        assertThat(check(GROWING, true, membersFrom)).contains(Tlc.NO_ERROR);
    }

    @Test
    void findsTheFounderThatElectsItselfAloneInVersion050() throws Exception {
        assertThat(check(GROWING, true, "notification"))
                .containsPattern("Invariant \\w+ is violated");
    }

    @Test
    void needsANewLeaderToRepeatAJointConfiguration() throws Exception {
        assertThat(check(REPLACING, true, "snapshot")).contains(Tlc.NO_ERROR);
        assertThat(check(REPLACING, false, "snapshot"))
                .containsPattern("Invariant \\w+ is violated");
    }

    @Test
    void isSafeWithTheVotesOfForwardedReads() throws Exception {
        assertThat(checkVotes("checked")).contains(Tlc.NO_ERROR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "anyTerm", "anyVoter"})
    void needsEachRuleForTheVotesOfForwardedReads(String readVotes) throws Exception {
        assertThat(checkVotes(readVotes)).contains("Invariant NoStaleForwardedRead is violated");
    }

    private String checkVotes(String readVotes) throws IOException, InterruptedException {
        return check(
                FORWARDING
                        + TOMBSTONES.formatted(true, true, true)
                        + CONFIGURATIONS.formatted(true, "snapshot"),
                readVotes);
    }

    private String check(String bounds, boolean repeatsJoint, String membersFrom)
            throws IOException, InterruptedException {
        return check(
                bounds
                        + TOMBSTONES.formatted(true, true, true)
                        + CONFIGURATIONS.formatted(repeatsJoint, membersFrom),
                "none");
    }

    private String check(String bounds, boolean term, boolean lastEntry, boolean readIndex)
            throws IOException, InterruptedException {
        return check(
                bounds
                        + TOMBSTONES.formatted(term, lastEntry, readIndex)
                        + CONFIGURATIONS.formatted(true, "snapshot"),
                "none");
    }

    private String check(String constants, String readVotes)
            throws IOException, InterruptedException {
        return Tlc.check(
                "Membership",
                """
                SPECIFICATION Spec
                CONSTANTS %s ReadVotes = "%s"
                INVARIANTS OneLeaderPerTerm LeaderCompleteness NoStaleRead NoStaleForwardedRead
                PROPERTY NoLostWrite
                """
                        .formatted(constants, readVotes),
                Files.createTempDirectory(directory, "check"));
    }
}
