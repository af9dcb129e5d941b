package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.proto.internal.v1.ConsoleResult;
import io.kvasir.proto.internal.v1.LoadSample;
import io.kvasir.proto.internal.v1.SampleLoadRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RouterSamplesTest {
    private record Fake(String name, Supplier<ConsoleResult.Builder> result)
            implements RouterSamples.Router {
        @Override
        public CompletableFuture<ConsoleResult> call(ConsoleCall.Builder call, Duration timeout) {
            return CompletableFuture.completedFuture(result.get().build());
        }
    }

    @Test
    void namesTheRoutersThatSendNoSample() {
        ConsoleResult.Builder old = ConsoleResult.newBuilder();
        old.getErrorBuilder().setMessage("unsupported");
        var sample = LoadSample.newBuilder().setRouter("good").build();

        var samples =
                RouterSamples.collect(
                                SampleLoadRequest.getDefaultInstance(),
                                List.of(
                                        new Fake("old", () -> old),
                                        new Fake(
                                                "gone",
                                                () -> {
                                                    throw new RequestFailedException(
                                                            ErrorCode.UNAVAILABLE, "");
                                                }),
                                        new Fake(
                                                "good",
                                                () ->
                                                        ConsoleResult.newBuilder()
                                                                .setResponse(
                                                                        sample.toByteString()))))
                        .join();

        assertThat(samples.getSamplesList()).containsExactly(sample);
        assertThat(samples.getGapsList())
                .containsExactly("old: unsupported", "gone: the router has disconnected");
    }
}
