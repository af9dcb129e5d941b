package io.kvasir.chaos.judge;

import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A checker that the timestamps in the versions of acknowledged writes are accurate to within a
/// second of each other, even if one node's clock is wrong.
final class VersionTimes {
    private static final double SLACK_MS = 1_000;

    /// The bits of a hybrid timestamp below the milliseconds.
    private static final int COUNTER_BITS = 16;

    private static final double NANOS_PER_MS = 1e6;

    private VersionTimes() {}

    /// @param ms epoch milliseconds
    private record Timestamped(Operation operation, double ms) {
        double invokedMs() {
            return operation.invokedNanos() / NANOS_PER_MS;
        }

        double completedMs() {
            return operation.completedNanos() / NANOS_PER_MS;
        }

        /// How far the version lies outside the interval of the write.
        double off(double epochMs) {
            double at = ms - epochMs;
            return Math.max(0, Math.max(invokedMs() - at, at - completedMs()));
        }
    }

    static Verdict check(List<Operation> operations) {
        List<Timestamped> writes = new ArrayList<>();
        for (Operation each : operations) {
            if (each.result() instanceof Result.Written(var stamp) && stamp.hasVersion()) {
                writes.add(new Timestamped(each, (double) (stamp.version() >>> COUNTER_BITS)));
            }
        }
        // The clients' clock has an arbitrary origin; estimate it from the majority of versions.
        double epochMs =
                writes.stream()
                        .mapToDouble(write -> write.ms() - write.completedMs())
                        .sorted()
                        .skip(writes.size() / 2)
                        .findFirst()
                        .orElse(0);
        List<String> wrong =
                writes.stream()
                        .filter(write -> write.off(epochMs) > SLACK_MS)
                        .map(write ->
                                String.format(
                                        Locale.ROOT,
                                        "the version of %s is %.1f s off",
                                        write.operation(),
                                        write.off(epochMs) / SLACK_MS))
                        .toList();
        return wrong.isEmpty()
                ? new Verdict.Holds(writes.size())
                : new Verdict.Violated(wrong.getFirst(), wrong);
    }
}
