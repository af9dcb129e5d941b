package io.kvasir.jobs.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WaveSizeTest {
    private final WaveSize size = new WaveSize();

    private int afterWaves(long commitMs, long microsPerWrite) {
        for (int i = 0; i < 10; i++) {
            size.completed(
                    size.writes(), 1000 * (1000 * commitMs + size.writes() * microsPerWrite));
        }
        return size.writes();
    }

    @Test
    void growsWhileTheDistanceDominatesAndShrinksOnceTheNodesAreBusy() {
        size.completed(0, 0);
        assertThat(afterWaves(80, 20)).isEqualTo(WaveSize.WRITES_MAX);
        assertThat(afterWaves(80, 1000)).isEqualTo(WaveSize.WRITES_MIN);
    }

    @Test
    void staysSmallIfCommitsAreFast() {
        assertThat(afterWaves(2, 1)).isEqualTo(WaveSize.WRITES_MIN);
    }

    @Test
    void staysSmallIfTheWritesThemselvesTakeTheTime() {
        size.completed(16, 25_000_000);
        assertThat(afterWaves(9, 1000)).isEqualTo(WaveSize.WRITES_MIN);
    }
}
