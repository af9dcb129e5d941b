package io.kvasir.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FillTest {
    private final Fill fill = new Fill();
    private final Deadline deadline = Deadline.after(1, TimeUnit.HOURS);
    private final CompletableFuture<String> strong = new CompletableFuture<>();
    private final CompletableFuture<String> result =
            fill.read(
                    deadline, until -> strong, () -> CompletableFuture.completedFuture("eventual"));

    @Test
    void fallsBackToAnEventualReadThatIsNotStored() {
        strong.completeExceptionally(
                new RequestFailedException(ErrorCode.UNAVAILABLE, "no leader"));

        assertThat(result).isCompletedWithValue("eventual");
        assertThat(fill.isStorable()).isFalse();
    }

    @Test
    void reportsAnInvalidRequestAtOnce() {
        strong.completeExceptionally(new RequestFailedException(ErrorCode.INVALID_ARGUMENT, "bad"));

        assertThat(result).isCompletedExceptionally();
    }

    @Test
    void cancelsTheReadInFlight() {
        result.cancel(false);

        assertThat(strong).isCancelled();
    }
}
