package io.kvasir.node.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.partition.Epoch;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IndexWatermarkTest {
    private static final Epoch EPOCH = new Epoch(3);
    private static final Epoch NEXT = new Epoch(4);
    private static final long LATE = 1_000;

    private final IndexWatermark shown = new IndexWatermark();

    @Test
    void completesWaiterOnceIndexReachesVersion() {
        CompletableFuture<Boolean> near = shown.reaches(EPOCH, 5, LATE);
        CompletableFuture<Boolean> far = shown.reaches(EPOCH, 9, LATE);
        shown.reached(EPOCH, 4);
        assertThat(near).isNotDone();

        shown.reached(EPOCH, 5);

        assertThat(near.join()).isTrue();
        assertThat(far).isNotDone();
        shown.reached(EPOCH, 12);
        assertThat(far.join()).isTrue();
        assertThat(shown.reaches(EPOCH, 12, LATE).join()).isTrue();
    }

    @Test
    void ignoresProgressOfOtherEpoch() {
        shown.reached(EPOCH, 12);
        CompletableFuture<Boolean> merged = shown.reaches(NEXT, 7, LATE);
        CompletableFuture<Boolean> before = shown.reaches(EPOCH, 20, LATE);
        assertThat(merged).isNotDone();

        shown.reached(NEXT, 7);

        assertThat(merged.join()).isTrue();
        assertThat(before.join()).isFalse();
        assertThat(shown.reaches(EPOCH, 1, LATE)).isNotDone();
    }

    @Test
    void endsWaitOnTimeoutOrWhenFeedEnds() {
        CompletableFuture<Boolean> brief = shown.reaches(EPOCH, 5, 100);
        CompletableFuture<Boolean> longWait = shown.reaches(EPOCH, 5, LATE);

        shown.giveUp(100);

        assertThat(brief.join()).isFalse();
        assertThat(longWait).isNotDone();
        shown.end();
        assertThat(longWait.join()).isFalse();
    }
}
