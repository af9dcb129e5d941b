package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyHistoryTest {
    @Test
    void bindsARouterOnlyToWhatItHasConfirmed() {
        KeyHistory history = new KeyHistory();
        int first = history.propose();
        history.confirm(1);
        int second = history.propose();
        history.confirm(0);

        assertThat(history.mustAccept(0, first)).contains(false);
        assertThat(history.mustAccept(0, second)).contains(true);
        assertThat(history.mustAccept(1, first)).isEmpty();

        int unknown = history.propose();

        assertThat(history.mustAccept(0, first)).contains(false);
        assertThat(history.mustAccept(0, second)).isEmpty();
        assertThat(history.mustAccept(0, unknown)).isEmpty();
    }
}
