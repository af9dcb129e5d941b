package io.kvasir.jobs.bulk;

import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.Jobs;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.TableAdmin;
import java.time.Duration;
import java.util.function.LongSupplier;

/// The ports of bulk jobs.
///
/// @param data does not authorize, and treats expired items as present until they are deleted
/// @param updated like `data`, but hides expired items as the table does, so that none is revived
/// @param nanos the monotonic clock
public record BulkContext(
        Jobs jobs,
        DataPlane data,
        DataPlane updated,
        UpdateRules updates,
        TableAdmin tables,
        Archives archives,
        LongSupplier nanos,
        Sleeper sleeper) {
    /// A blocking wait.
    @FunctionalInterface
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    public static BulkContext of(
            RoutingCore core, Jobs jobs, DataPlane data, DataPlane updated, Archives archives) {
        return new BulkContext(
                jobs,
                data,
                updated,
                new ManagedUpdateRules(new ManagedTables(core)),
                core.tables(),
                archives,
                System::nanoTime,
                Thread::sleep);
    }
}
