package io.kvasir.chaos.workload;

import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;

/// A client that sends bursts of concurrent strong reads of one key, so that routing merges them.
/// One of the callers writes the key first: its read must not share the result of an earlier call.
final class HotKeyClient implements ClientStep {
    /// More than the reads that routing sends separately.
    private static final int CALLERS = 10;

    private static final int READS_PER_CALLER = 2;

    /// The other steps are skipped, so that the bursts do not dominate the workload.
    private static final int STEPS_PER_BURST = 8;

    private final int firstNumber;
    private final AccessPath path;
    private final KeyPool keys;
    private final RandomGenerator random;
    private final Recorder recorder;
    private int steps;

    /// @param firstNumber the client number of the first caller; the others follow it
    /// @param path must be thread-safe
    HotKeyClient(
            int firstNumber,
            AccessPath path,
            KeyPool keys,
            RandomGenerator random,
            Recorder recorder) {
        this.firstNumber = firstNumber;
        this.path = path;
        this.keys = keys;
        this.random = random;
        this.recorder = recorder;
    }

    @Override
    public void run() {
        if (steps++ % STEPS_PER_BURST != 0) {
            return;
        }
        KeyPool.Incarnation incarnation = keys.pick(random);
        Action write =
                incarnation.isCounter()
                        ? new Action.Add(1)
                        : new Action.Put("c" + firstNumber + "-" + steps);
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CALLERS; i++) {
                int number = firstNumber + i;
                callers.add(
                        CompletableFuture.runAsync(
                                () -> call(number, incarnation, write), threads));
            }
        }
        callers.forEach(CompletableFuture::join);
    }

    private void call(int number, KeyPool.Incarnation incarnation, Action write) {
        if (number == firstNumber) {
            perform(number, incarnation, write);
        }
        for (int i = 0; i < READS_PER_CALLER; i++) {
            perform(number, incarnation, new Action.Read(Action.Consistency.STRONG));
        }
    }

    private void perform(int number, KeyPool.Incarnation incarnation, Action action) {
        ItemPlace place = incarnation.place();
        long invoked = Recorder.now();
        Result result = path.perform(place, action, new ClientSession(), Optional.empty());
        String key = place.table() + "/" + place.key();
        recorder.operation(path.name(), place.table(), number, key, action, invoked, result);
        incarnation.learn(action, result);
    }
}
