package io.kvasir.bench.servers;

import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import java.time.Duration;

/// A readiness check that waits for a target's servers to respond after a start or a pause.
public final class Readiness {
    private static final Bytes PROBE = Bytes.utf8("probe");
    private static final long PAUSE_MILLIS = 50;

    /// Consecutive successes required: after a pause, one request may succeed before the members
    /// notice that they were paused.
    private static final int RESPONSES = 20;

    private Readiness() {}

    /// Waits until reads and writes succeed.
    ///
    /// @param check throws if waiting is pointless, for example because a server has exited
    public static void await(Target target, Duration timeout, Runnable check) throws Exception {
        repeat(
                target,
                timeout,
                check,
                store -> {
                    store.prepare();
                    for (int i = 0; i < RESPONSES; i++) {
                        probe(store);
                    }
                });
    }

    /// Waits until a client can connect.
    static void awaitConnection(Target target, Duration timeout, Runnable check) throws Exception {
        repeat(target, timeout, check, store -> {});
    }

    private interface Trial {
        void on(Store store) throws Exception;
    }

    private static void repeat(Target target, Duration timeout, Runnable check, Trial trial)
            throws Exception {
        long start = System.nanoTime();
        for (boolean done = false; !done; ) {
            check.run();
            try (Store store = target.connect()) {
                trial.on(store);
                done = true;
            } catch (RuntimeException | java.sql.SQLException notYet) {
                if (System.nanoTime() - start > timeout.toNanos()) {
                    throw new IllegalStateException(
                            target.name() + " did not respond within " + timeout.toSeconds() + " s",
                            notYet);
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /// Probes with a write if the store supports one, because only a leader serves writes.
    private static void probe(Store store) throws Exception {
        if (store.whyNot(Workload.WRITE).isEmpty()) {
            store.perform(new StoreOperation.Put(0, PROBE));
        } else {
            store.perform(new StoreOperation.Get(0, Freshness.EVENTUAL));
        }
    }
}
