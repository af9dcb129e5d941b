package io.kvasir.jobs.bulk;

import io.grpc.Deadline;
import io.kvasir.jobs.Job;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.RoutingCore;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A router's periodic check for bulk updates that a table's rules list although their job is not
/// running. They would keep their marks for ever. That happens if the request that lists a job
/// arrives after its cancellation, or if a disaster recovery loses the job.
///
/// No clock is involved: a job is stored before it is listed, and writes nothing once it has ended.
/// While no table lists an update, the check sends no request.
public final class AbandonedUpdates {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedUpdates.class);
    private static final Duration PAUSE = Duration.ofMinutes(1);
    private static final int CALL_SECONDS = 10;

    private AbandonedUpdates() {}

    /// Repeats the check until the result is closed.
    public static AutoCloseable watch(BulkJobs jobs, RoutingCore core) {
        ManagedTables managed = new ManagedTables(core);
        BiConsumer<Table, String> close =
                (table, id) -> managed.closeBulkUpdate(table, id, caller());
        Runnable checks =
                () -> {
                    try {
                        while (true) {
                            Thread.sleep(PAUSE);
                            check(jobs, core.map().tables(), close);
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                };
        return Thread.ofVirtual().name("kvasir-abandoned-updates").start(checks)::interrupt;
    }

    /// @param close removes a job's id from a table's rules
    public static void check(
            BulkJobs jobs, Iterable<Table> tables, BiConsumer<Table, String> close) {
        for (Table table : tables) {
            for (String id : table.managed().bulkUpdates()) {
                try {
                    if (table.state() != Table.State.DELETING && !isRunning(jobs, id)) {
                        close.accept(table, id);
                    }
                } catch (RuntimeException e) {
                    LOG.warn(
                            "Cannot check bulk update {} of table {}: {}",
                            id,
                            table.name(),
                            e.getMessage());
                }
            }
        }
    }

    private static boolean isRunning(BulkJobs jobs, String id) {
        return jobs.find(id)
                .filter(found -> found.job().status() == Job.Status.RUNNING)
                .isPresent();
    }

    private static Caller caller() {
        return Caller.anonymous("BulkOperation", Deadline.after(CALL_SECONDS, TimeUnit.SECONDS));
    }
}
