package io.kvasir.cli.backup;

import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirException;
import io.kvasir.proto.v1.CopyProgress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// A wait for backups, restores or bulk operations. It polls the jobs in turn, so that an error in
/// any of them is shown at once.
///
/// @param command the command that is suggested for checking on the jobs if the wait fails
public record JobWait<T>(
        Screen screen,
        UnaryOperator<T> describe,
        Function<T, JobWait.Status> status,
        String command) {
    private static final Duration ROUND = Duration.ofMillis(200);
    private static final int POLLS_PER_ROUND_MAX = 20;
    private static final long FRACTION_STEPS = 1_000_000;

    JobWait(Screen screen, UnaryOperator<T> describe, Function<T, JobWait.Status> status) {
        this(screen, describe, status, "kvasir backup list, or table describe");
    }

    public record Status(String job, boolean isRunning, CopyProgress progress, String error) {}

    /// Returns the jobs' last states.
    ///
    /// @param givesUp ends the wait early
    public List<T> forAll(List<T> started, BooleanSupplier givesUp)
            throws IOException, InterruptedException {
        List<T> jobs = new CopyOnWriteArrayList<>(started);
        long start = System.nanoTime();
        try {
            return ProgressDisplay.during(
                    screen, () -> sum(jobs, start), () -> poll(jobs, givesUp));
        } catch (KvasirException e) {
            screen.warn("the work may still complete; see: " + command);
            throw e;
        }
    }

    private List<T> poll(List<T> jobs, BooleanSupplier givesUp) throws InterruptedException {
        Queue<Integer> turns = new ArrayDeque<>(IntStream.range(0, jobs.size()).boxed().toList());
        Set<String> shown = new HashSet<>();
        while (!turns.isEmpty() && !givesUp.getAsBoolean()) {
            int i = turns.remove();
            jobs.set(i, describe.apply(jobs.get(i)));
            Status now = status.apply(jobs.get(i));
            if (!now.error.isEmpty()
                    && (now.isRunning ? shown.add(now.job + now.error) : !turns.isEmpty())) {
                ProgressDisplay.warnOfJob(screen, now.job, now.isRunning, now.error);
            }
            if (now.isRunning) {
                turns.add(i);
                Thread.sleep(ROUND.dividedBy(Math.min(turns.size(), POLLS_PER_ROUND_MAX)));
            }
        }
        return jobs;
    }

    private Progress sum(List<T> jobs, long startNanos) {
        List<CopyProgress> all = jobs.stream().map(status).map(Status::progress).toList();
        double fraction = all.stream().mapToDouble(CopyProgress::getFraction).average().orElse(0);
        return new Progress(
                all.stream().mapToLong(CopyProgress::getItems).sum(),
                (long) (fraction * FRACTION_STEPS),
                fraction > 0 ? FRACTION_STEPS : 0,
                Duration.ofNanos(System.nanoTime() - startNanos));
    }
}
