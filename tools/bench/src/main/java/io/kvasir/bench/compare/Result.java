package io.kvasir.bench.compare;

import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.EventualReads;
import io.kvasir.bench.workload.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The measurements of one target, workload and concurrency over all rounds.
///
/// @param total all rounds combined, or the [#median] one
/// @param lastError the error of the last failed operation; empty if none failed
/// @param partitions 0 if the benchmark does not partition this target
/// @param firstMinute present only for the first load that the run puts on these servers
/// @param eventualReads those of all rounds, with the short lead time before each
record Result(
        String target,
        Workload workload,
        int concurrency,
        Window total,
        List<Window> rounds,
        WarmUp.Result warmUp,
        String lastError,
        int partitions,
        Optional<FirstMinute> firstMinute,
        EventualReads eventualReads) {
    /// @param isColdStart whether the servers are known to have had no significant load before
    record FirstMinute(Window window, boolean isColdStart) {
        String label() {
            return isColdStart ? "first minute" : "first minute of this run";
        }
    }

    static Result of(
            String target,
            Workload workload,
            int concurrency,
            Window round,
            WarmUp.Result warmUp,
            String lastError) {
        return new Result(
                target,
                workload,
                concurrency,
                round,
                List.of(round),
                warmUp,
                lastError,
                0,
                Optional.empty(),
                EventualReads.NONE);
    }

    Result with(int partitionCount, Optional<FirstMinute> minute) {
        return new Result(
                target,
                workload,
                concurrency,
                total,
                rounds,
                warmUp,
                lastError,
                partitionCount,
                minute,
                eventualReads);
    }

    Result with(EventualReads reads) {
        return new Result(
                target,
                workload,
                concurrency,
                total,
                rounds,
                warmUp,
                lastError,
                partitions,
                firstMinute,
                reads);
    }

    /// The target's name, with its partitions if it has several.
    String series() {
        return partitions > 1 ? target + ", " + partitions + " partitions" : target;
    }

    /// Replaces the total by the median round, by operations per CPU-second: the lower of two
    /// middle ones. The errors remain those of all rounds.
    Result median() {
        Window middle =
                rounds.stream()
                        .sorted(Comparator.comparingDouble(Window::operationsPerServerCpuSecond))
                        .toList()
                        .get((rounds.size() - 1) / 2);
        Window shown =
                new Window(
                        middle.time(),
                        middle.latencies(),
                        total.errors(),
                        middle.cancelled(),
                        middle.serverCpu(),
                        middle.compilerCpu());
        return new Result(
                target,
                workload,
                concurrency,
                shown,
                rounds,
                warmUp,
                lastError,
                partitions,
                firstMinute,
                eventualReads);
    }

    Result plus(Result later) {
        List<Window> allRounds = new ArrayList<>(rounds);
        allRounds.addAll(later.rounds);
        return new Result(
                target,
                workload,
                concurrency,
                total.plus(later.total),
                List.copyOf(allRounds),
                warmUp,
                later.lastError.isEmpty() ? lastError : later.lastError,
                partitions,
                firstMinute,
                eventualReads.plus(later.eventualReads));
    }
}
