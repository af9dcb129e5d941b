package io.kvasir.jobs.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    weekly=4 daily=7     | daily=7,weekly=4     | 2028-02-29T00:00:00Z
                    weekly=1,at=3:00     | weekly=1,at=03:00    | 2028-03-05T03:00:00Z
                    monthly=2,at=23:59   | monthly=2,at=23:59   | 2028-03-01T23:59:00Z
                    weekly=1, monthly=1  | weekly=1,monthly=1   | 2028-03-01T00:00:00Z
                    6h=4,at=01:30        | 6h=4,at=01:30        | 2028-02-28T13:30:00Z
                    hourly=24,10s=1      | 10s=1,hourly=24      | 2028-02-28T12:00:10Z
                    """)
    void findsTheNextRun(String text, String shown, Instant next) {
        Schedule schedule = Schedule.parse(text).orElseThrow();

        assertThat(schedule).hasToString(shown);
        assertThat(schedule.nextMs(Instant.parse("2028-02-28T12:00:00Z").toEpochMilli()))
                .isEqualTo(next.toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                         | has ''
                    daily                      | has 'daily'
                    yearly=1                   | has 'yearly=1'
                    daily=-1                   | has 'daily=-1'
                    daily=99999999999          | has 'daily=99999999999'
                    daily=7,off                | has 'off'
                    daily=1,at=24:00           | has 'at=24:00'
                    daily=0                    | at least 1
                    at=03:00                   | needs a period
                    daily=1,24h=2              | a period twice
                    daily=1,at=01:00,at=02:00  | 'at' twice
                    7m=1                       | divide a day
                    0s=1                       | at least 10s
                    hourly=400,daily=101       | keeps 501 backups of each table; the limit is 500
                    """,
            quoteCharacter = '"')
    void rejects(String text, String reason) {
        assertThatThrownBy(() -> Schedule.parse(text.replace("''", "")))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("backup-schedule")
                .hasMessageContaining(reason);
    }
}
