package io.kvasir.chaos.workload;

import io.kvasir.client.KvasirException;
import io.kvasir.model.error.ErrorCode;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The retry loop of a client whose calls must outlast any fault.
final class Polling {
    private static final Duration POLL = Duration.ofMillis(500);

    private final Recorder recorder;
    private volatile String waitingFor = "";

    Polling(Recorder recorder) {
        this.recorder = recorder;
    }

    /// The latest call, and its outcome if that was not the wanted one.
    String waitingFor() {
        return waitingFor;
    }

    /// @param done the error that shows that an earlier attempt took effect
    void change(String what, ErrorCode done, Runnable call) throws InterruptedException {
        retry(
                what,
                () -> {
                    try {
                        call.run();
                    } catch (KvasirException e) {
                        if (e.code() != done) {
                            throw e;
                        }
                    }
                    return true;
                });
    }

    <T> T retry(String what, Supplier<T> call) throws InterruptedException {
        return await(what, call, _ -> true);
    }

    /// Repeats a call until its result is the wanted one, or until the thread is interrupted.
    <T> T await(String what, Supplier<T> call, Predicate<T> wanted) throws InterruptedException {
        waitingFor = what;
        while (true) {
            try {
                T result = call.get();
                if (wanted.test(result)) {
                    return result;
                }
                waitingFor = what + ": " + String.valueOf(result).replaceAll("\\s+", " ");
            } catch (KvasirException e) {
                recorder.failed("backups", e.code(), e.reason());
                waitingFor = what + ": " + e.getMessage();
            }
            Thread.sleep(POLL);
        }
    }
}
