package io.kvasir.machine;

import io.kvasir.machine.takeover.TakeOverRequest;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The machine's part of `kvasir machine take-over`. It stops the servers when the [TakeOverFile]
/// has a request, and carries that out before they start again. The process keeps running, so this
/// works under any service manager, and without one.
public final class TakeOverRestart implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TakeOverRestart.class);

    private final MachineDirectory directory;
    private final ScheduledExecutorService watch =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("machine-take-over").daemon().factory());
    private volatile boolean isDue;

    /// Watches the directory of a running machine.
    ///
    /// @param stop asks that machine to stop
    public TakeOverRestart(MachineDirectory directory, Runnable stop) {
        this.directory = directory;
        var _ = watch.scheduleWithFixedDelay(() -> check(stop), 0, 1, TimeUnit.SECONDS);
    }

    private void check(Runnable stop) {
        if (TakeOverFile.pending(directory).isPresent()) {
            isDue = true;
            stop.run();
        }
    }

    /// Whether the machine was stopped for a request, and must start again.
    public boolean isDue() {
        return isDue;
    }

    /// Carries out the request, if there is one, before the machine starts. If it fails, the
    /// command gets the reason, and the machine starts all the same.
    public static void prepare(MachineDirectory directory) throws IOException {
        if (!directory.isMember()) {
            return;
        }
        MachineRecovery.finishInterrupted(directory);
        Optional<TakeOverRequest> request = TakeOverFile.pending(directory);
        if (request.isEmpty()) {
            return;
        }
        try {
            if (request.get().followed().isPresent()) {
                MachineRecovery.run(directory, request.get().followed(), LOG::warn);
            } else {
                MachineRecovery.takeOver(directory, request.get().lost(), LOG::warn);
            }
            LOG.warn("Gave up the control plane, without {}", request.get().lost());
        } catch (InvalidArgumentException | IOException | UncheckedIOException e) {
            LOG.warn("Rejected a take-over: {}", ProcessEnd.reason(e));
            TakeOverFile.reject(directory, ProcessEnd.reason(e));
            MachineRecovery.finishInterrupted(directory);
        }
    }

    @Override
    public void close() {
        watch.shutdownNow();
    }
}
