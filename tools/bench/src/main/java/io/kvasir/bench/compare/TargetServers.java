package io.kvasir.bench.compare;

import io.kvasir.bench.process.ProcessSignal;
import io.kvasir.bench.servers.Readiness;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The servers of a run's targets. All stay alive, but only those that are measured run. The others
/// are paused, so their caches and compiled code survive between turns.
final class TargetServers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TargetServers.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);

    private final List<Target> targets;
    private final Consumer<String> progress;
    private final List<Target> partitioned = new ArrayList<>();

    TargetServers(List<Target> targets, Consumer<String> progress) {
        this.targets = targets;
        this.progress = progress;
    }

    /// Starts, loads, splits and pauses each target.
    void start(Dataset data, List<Workload> workloads, int partitions) throws Exception {
        for (Target target : targets) {
            long start = System.nanoTime();
            target.start();
            // Servers that it shares with an earlier target are paused.
            ProcessSignal.CONTINUE.send(target.started());
            progress.accept(
                    String.format(
                            Locale.ROOT,
                            "%s was ready in %.1f s",
                            target.name(),
                            (System.nanoTime() - start) / 1e9));
            if (isFirstWithItsData(target)) {
                try (Store store = target.connect()) {
                    store.prepare();
                    new DatasetLoader(data, store).run(workloads, 0);
                }
            }
            if (split(target, partitions)) {
                partitioned.add(target);
            }
            ProcessSignal.STOP.send(target.started());
        }
    }

    /// The targets that can be split.
    List<Target> partitioned() {
        return List.copyOf(partitioned);
    }

    void splitFurther(int partitions) throws Exception {
        for (Target target : partitioned) {
            letRun(List.of(target), target.started());
            split(target, partitions);
        }
    }

    /// Pauses all servers but those of these targets, and waits until the targets respond.
    void letRun(List<Target> running) throws Exception {
        letRun(running, running.stream().flatMap(target -> target.pids().stream()).toList());
    }

    private void letRun(List<Target> running, List<Long> needed) throws Exception {
        ProcessSignal.STOP.send(
                targets.stream()
                        .flatMap(target -> target.started().stream())
                        .filter(pid -> !needed.contains(pid))
                        .distinct()
                        .toList());
        ProcessSignal.CONTINUE.send(needed);
        for (Target target : running) {
            Readiness.await(target, RESPONSE_TIMEOUT, target::checkRunning);
        }
    }

    private boolean isFirstWithItsData(Target target) {
        return targets.stream().limit(targets.indexOf(target)).noneMatch(target::sharesDataWith);
    }

    private boolean split(Target target, int count) throws InterruptedException {
        boolean isSplit = target.split(count);
        if (isSplit && count > 1 && isFirstWithItsData(target)) {
            progress.accept(target.name() + " has " + count + " partitions");
        }
        return isSplit;
    }

    @Override
    public void close() {
        targets.forEach(TargetServers::stopQuietly);
    }

    /// Logs a failure to stop, so that the other targets are still stopped. Synchronized because
    /// the shutdown hook also stops them.
    static synchronized void stopQuietly(Target target) {
        try {
            ProcessSignal.CONTINUE.send(target.started());
            target.stop();
        } catch (RuntimeException e) {
            LOG.warn("{} did not stop", target.name(), e);
        }
    }
}
