package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.Route;
import io.kvasir.chaos.simulation.cluster.RouterNetwork;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.node.partition.evaluation.LockQueue;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One protocol step, sent to all partitions that hold its parts and retried as in the routing
/// core.
final class SimulatedStep extends SimulatedCalls<StepOutcome> {
    private static final long ATTEMPT_NANOS = Duration.ofMillis(1_500).toNanos();

    private final Step step;
    private final List<StepPart> parts;
    private final boolean[] inDoubt;

    SimulatedStep(
            SimulatedRouter router, Step step, long deadline, Consumer<List<StepOutcome>> end) {
        super(
                router,
                deadline,
                ATTEMPT_NANOS,
                i -> step.parts().get(i).key(),
                new StepOutcome[step.parts().size()],
                end);
        this.step = step;
        this.parts = step.parts();
        this.inDoubt = new boolean[parts.size()];
    }

    @Override
    boolean maySend(List<Integer> pending, int partitions) {
        if (step.whole() && partitions > 1) {
            pending.forEach(i -> fail(i, failure(ErrorCode.WRONG_PARTITION)));
            return false;
        }
        return true;
    }

    @Override
    void send(Route route, List<Integer> group) {
        TransactRequest.Builder builder = step.request(group.stream().map(parts::get).toList());
        TransactRequest request =
                builder.setPartition(route.ref())
                        .setWaits(builder.getWaits() && router.canWait(route))
                        .build();
        String name =
                request.getStepCase()
                        + " "
                        + request.getTransaction().getNumber()
                        + " in "
                        + route.partition();
        long sentNanos = simulation.nanoTime();
        exchange(
                new RouterNetwork.Call<>(
                        route.node(),
                        name,
                        true,
                        service -> router.throttle.transact(service, request),
                        TransactResponse::getError),
                response -> {
                    if (simulation.nanoTime() - sentNanos >= LockQueue.WAIT_MAX.toNanos()) {
                        simulation.count("a step outlasts the lock wait");
                    }
                    receive(group, response);
                },
                () -> retryOrFail(group, failure(ErrorCode.OUTCOME_UNKNOWN)));
    }

    private static RequestFailure failure(ErrorCode code) {
        return code == ErrorCode.THROTTLED
                ? SimulatedThrottle.FAILURE
                : RequestFailure.of(code, "simulated");
    }

    private void receive(List<Integer> group, TransactResponse response) {
        if (response.hasError()) {
            retryOrFail(group, failure(ErrorCode.of(response.getError().getCode())));
            return;
        }
        for (int i = 0; i < group.size(); i++) {
            end(
                    group.get(i),
                    new StepOutcome.Responded(
                            response,
                            i < response.getActionsCount()
                                    ? Optional.of(response.getActions(i))
                                    : Optional.empty()));
        }
    }

    private void retryOrFail(List<Integer> group, RequestFailure failure) {
        if (failure.code().effect() == ErrorCode.Effect.UNKNOWN) {
            group.forEach(i -> inDoubt[i] = true);
        }

        if (failure.throttling().isPresent()
                || !RetryRules.mayRetry(failure, Idempotency.SAFE)
                || !retry(group)) {
            group.forEach(i -> fail(i, failure));
        }
    }

    private void fail(int part, RequestFailure failure) {
        end(part, new StepOutcome.Failed(failure, inDoubt[part]));
    }
}
