package io.kvasir.node.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.partition.Epoch;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IndexWatermarkTest {
    private static final Epoch EPOCH = new Epoch(3);
    private static final Epoch NEXT = new Epoch(4);

    private final IndexWatermark watermark = new IndexWatermark();

    @Test
    void completesWaiterOnceIndexReachesVersion() {
        CompletableFuture<Boolean> near = watermark.reaches(EPOCH, 5);
        CompletableFuture<Boolean> far = watermark.reaches(EPOCH, 9);
        watermark.advance(EPOCH, 4);
        assertThat(near).isNotDone();

        watermark.advance(EPOCH, 5);

        assertThat(near.join()).isTrue();
        assertThat(far).isNotDone();
        watermark.advance(EPOCH, 12);
        assertThat(far.join()).isTrue();
        assertThat(watermark.reaches(EPOCH, 12).join()).isTrue();
    }

    @Test
    void countsABatchOnceTheVersionsThatItHasSeenAreDelivered() {
        CompletableFuture<Boolean> read = watermark.reaches(EPOCH, 10);

        watermark.advance(EPOCH, 10, 12);
        watermark.advance(EPOCH, 11, 20);
        assertThat(read).isNotDone();

        watermark.advance(EPOCH, 12, 30);
        assertThat(read).isCompletedWithValue(true);
        assertThat(watermark.reaches(EPOCH, 11)).isNotDone();
    }

    @Test
    void ignoresProgressOfOtherEpoch() {
        watermark.advance(EPOCH, 12);
        CompletableFuture<Boolean> merged = watermark.reaches(NEXT, 7);
        CompletableFuture<Boolean> before = watermark.reaches(EPOCH, 20);
        assertThat(merged).isNotDone();

        watermark.advance(NEXT, 7);

        assertThat(merged.join()).isTrue();
        assertThat(before.join()).isFalse();
        assertThat(watermark.reaches(EPOCH, 1)).isNotDone();
    }

    @Test
    void keepsOtherReadersAfterTimeoutUntilFeedEnds() {
        CompletableFuture<Boolean> brief = watermark.reaches(EPOCH, 5);
        CompletableFuture<Boolean> longWait = watermark.reaches(EPOCH, 5);

        brief.complete(false);

        assertThat(longWait).isNotDone();
        watermark.end();
        assertThat(longWait.join()).isFalse();
    }
}
