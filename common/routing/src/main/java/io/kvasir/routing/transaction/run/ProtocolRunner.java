package io.kvasir.routing.transaction.run;

import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.execute.step.TransactionSteps;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.routing.rpc.Futures;
import io.kvasir.routing.transaction.Protocol;
import io.kvasir.routing.transaction.Protocol.Within;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A non-blocking interpreter of a protocol's effects. A protocol continues on the thread that
/// delivers its responses, so transactions that got them together send their next steps together.
final class ProtocolRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolRunner.class);
    private static final Duration CLEAN_UP = Duration.ofSeconds(10);

    private final Execution execution;
    private final TransactionSteps steps;
    private final Backoff backoff;
    private final RandomGenerator random;

    ProtocolRunner(
            Execution execution, TransactionSteps steps, Backoff backoff, RandomGenerator random) {
        this.execution = execution;
        this.steps = steps;
        this.backoff = backoff;
        this.random = random;
    }

    /// Runs outside the caller's gRPC context, whose cancellation would leave locks behind.
    <T> CompletableFuture<T> run(Protocol<T> protocol, Deadline deadline) {
        Context caller = Context.ROOT.attach();
        try {
            return switch (protocol) {
                case Protocol.Done<T>(T value) -> CompletableFuture.completedFuture(value);
                case Protocol.Send<T> send ->
                        then(
                                send(
                                        send.steps(),
                                        send.within() == Within.CLEAN_UP ? cleanUp() : deadline),
                                send.following(),
                                deadline);
                case Protocol.Read<T> read ->
                        then(execution.read(read.keys(), deadline), read.following(), deadline);
                case Protocol.Pause<T> pause ->
                        then(pause(pause.failures(), deadline), pause.following(), deadline);
                case Protocol.Now<T> now ->
                        run(now.following().apply(execution.network().nanoTime()), deadline);
                case Protocol.Background<T> background -> {
                    var unused = inBackground(background.background());
                    yield run(background.following(), deadline);
                }
                case Protocol.First<T> first ->
                        then(
                                execution
                                        .network()
                                        .completeOnTimeout(
                                                inBackground(first.first()),
                                                false,
                                                deadline.timeRemaining(TimeUnit.NANOSECONDS)),
                                done -> first.following(),
                                deadline);
            };
        } finally {
            Context.ROOT.detach(caller);
        }
    }

    private <E, T> CompletableFuture<T> then(
            CompletableFuture<E> effect, Function<E, Protocol<T>> following, Deadline deadline) {
        return effect.thenCompose(result -> run(following.apply(result), deadline));
    }

    private CompletableFuture<Boolean> inBackground(Protocol<Boolean> protocol) {
        return run(protocol, cleanUp())
                .exceptionally(bug -> {
                    LOG.error("A transaction could not be cleaned up; recovery will end it", bug);
                    return false;
                });
    }

    private CompletableFuture<List<List<StepOutcome>>> send(
            List<Step> requested, Deadline deadline) {
        List<CompletableFuture<List<StepOutcome>>> sent = new ArrayList<>(requested.size());
        BatchScope.run(() -> requested.forEach(step -> sent.add(steps.send(step, deadline))));
        return Futures.all(sent);
    }

    private Deadline cleanUp() {
        return execution.network().deadline(CLEAN_UP);
    }

    /// @return completes with whether there is time left
    private CompletableFuture<Boolean> pause(int failures, Deadline deadline) {
        long nanos = backoff.pauseNanos(failures, random);
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        if (deadline.timeRemaining(TimeUnit.NANOSECONDS) <= nanos
                || !execution.after(nanos, () -> over.complete(true))) {
            over.complete(false);
        }
        return over;
    }
}
