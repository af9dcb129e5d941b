package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NeighboursCommandIT {
    private final CommandRun command = new CommandRun();

    @ParameterizedTest
    @CsvSource({
        "--callers=13,callers is 13",
        "--variant=a=b,variant a has",
        "--variant=a=tls,cannot have tls"
    })
    void rejectsInvalidOption(String option, String error) {
        assertThat(command.run("bench", "neighbours", option)).isEqualTo(2);
        assertThat(command.errors()).contains(error);
    }
}
