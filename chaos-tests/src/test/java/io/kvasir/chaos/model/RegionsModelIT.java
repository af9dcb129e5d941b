package io.kvasir.chaos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A TLC check of the TLA+ model of a global table's membership. The model must fail without each
/// safeguard.
@Tag("soak")
final class RegionsModelIT {
    enum Scenario {
        TWO_LEAVE("a, b", "a, b", "put", "", "a, b", "", ""),
        THREE_LEAVE("a, b, c", "a, b, c", "put", "", "a, b, c", "", ""),
        SOURCE_LEAVES("a, b", "a", "put", "a", "a, b", "", ""),
        ONLY_SOURCE_IS_FORCED("a, b, c", "a", "put", "a", "", "a", "a"),
        UNKNOWN_JOINER("a, b, c, d", "a, b, d", "delete", "a", "", "b", "a"),
        EXPIRY_DURING_REMOVAL("a, b, c", "a, b, c", "expire", "", "", "a", "c"),
        JOIN_LEAVE_AND_FORCE("a, b, c", "a, b", "delete", "a", "b", "b", "a");

        private final String constants;

        Scenario(String... values) {
            constants =
                    """
                    Replica = {%s}  Initial = {%s}  Kind = "%s"
                    Adders = {%s}  Leavers = {%s}  Forcers = {%s}  Forced = {%s}
                    """
                            .formatted((Object[]) values);
        }
    }

    @TempDir Path directory;

    @ParameterizedTest
    @EnumSource
    void keepsTheInvariants(Scenario scenario) throws Exception {
        assertThat(check(scenario, "")).contains(Tlc.NO_ERROR);
    }

    @ParameterizedTest
    @CsvSource({
        "NeedsSource, ONLY_SOURCE_IS_FORCED, ActiveIsComplete",
        "DrainsToAll, TWO_LEAVE, NoLostWrite",
        "NeedsAdmission, UNKNOWN_JOINER, NoMissedTombstone",
        "DatesExpiry, EXPIRY_DURING_REMOVAL, NoMissedTombstone"
    })
    void needsEachSafeguard(String safeguard, Scenario scenario, String invariant)
            throws Exception {
        assertThat(check(scenario, safeguard)).contains("Invariant " + invariant + " is violated");
    }

    private String check(Scenario scenario, String disabled)
            throws IOException, InterruptedException {
        return Tlc.check(
                "Regions",
                """
                SPECIFICATION Spec
                CONSTANTS %s %s
                INVARIANTS ActiveIsComplete NoLostWrite NoMissedTombstone
                """
                        .formatted(
                                scenario.constants,
                                Stream.of(
                                                "NeedsSource",
                                                "NeedsAdmission",
                                                "DrainsToAll",
                                                "DatesExpiry")
                                        .map(name ->
                                                "%s = %B".formatted(name, !name.equals(disabled)))
                                        .collect(Collectors.joining("  "))),
                directory);
    }
}
