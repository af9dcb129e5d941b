package io.kvasir.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
    private static final ZonedDateTime NOW =
            ZonedDateTime.parse("2026-12-24T15:00+01:00[Europe/Oslo]");

    @ParameterizedTest
    @CsvSource({
        "15m, 2026-12-24T13:45:00Z",
        "-1h30m, 2026-12-24T12:30:00Z",
        "2 Days 10 secs ago, 2026-12-22T13:59:50Z",
        "9:05, 2026-12-24T08:05:00Z",
        "yesterday 23:50:07, 2026-12-23T22:50:07Z",
        "2026-12-20, 2026-12-19T23:00:00Z",
        "2026-12-24 08:00 UTC, 2026-12-24T08:00:00Z",
        "2026-12-24T08:00:00.123-0500, 2026-12-24T13:00:00.123Z",
        "1800000000.5, 2027-01-15T08:00:00.500Z",
        "1800000000123, 2027-01-15T08:00:00.123Z"
    })
    void parsesATimeAndItsPrintedForm(String text, String expected) {
        assertThat(TimeText.parse(text, NOW).map(TimeText::shown)).contains(expected);
        assertThat(TimeText.parse(expected, NOW)).isEqualTo(TimeText.parse(text, NOW));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "T",
                "15",
                "500ms",
                "1 month",
                "25:00",
                "2026-02-30",
                "12/11/2026",
                "2026-10-25 02:30",
                "08:00+99"
            })
    void rejectsInvalidAndAmbiguousTimes(String text) {
        assertThatThrownBy(() -> TimeText.parse(text, NOW))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageStartingWith("--at is '" + text + "'");
    }
}
