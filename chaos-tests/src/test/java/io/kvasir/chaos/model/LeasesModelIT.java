package io.kvasir.chaos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A TLC check of the TLA+ model of leader leases. The model must fail without each rule.
@Tag("soak")
final class LeasesModelIT {
    private static final String RULES =
            "PromiseTicks = 2  VoteWaits = TRUE  RestartPromises = TRUE  OrdersReleases = TRUE"
                    + "  VoidsGrants = TRUE";
    private static final String VIOLATED = "Invariant NoLeaseBesideNewLeader is violated";

    @TempDir Path directory;

    @Test
    void noLeaseOutlastsAnElection() throws Exception {
        assertThat(check(RULES)).contains(Tlc.NO_ERROR);
    }

    @Test
    void needsClockRatesToAgree() throws Exception {
        assertThat(check(RULES.replace("PromiseTicks = 2", "PromiseTicks = 1"))).contains(VIOLATED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"VoteWaits", "RestartPromises", "OrdersReleases", "VoidsGrants"})
    void needsEachRule(String rule) throws Exception {
        assertThat(check(RULES.replace(rule + " = TRUE", rule + " = FALSE"))).contains(VIOLATED);
    }

    private String check(String rules) throws IOException, InterruptedException {
        return Tlc.check(
                "Leases",
                """
                SPECIFICATION Spec
                CONSTANTS Leader = a  Follower = {b, c}  MaxRound = 2  LeaseTicks = 2  %s
                INVARIANT NoLeaseBesideNewLeader
                """
                        .formatted(rules),
                directory);
    }
}
