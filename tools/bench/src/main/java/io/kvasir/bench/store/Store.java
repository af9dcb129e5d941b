package io.kvasir.bench.store;

import io.kvasir.bench.application.Applications;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.Workload;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/// A client of a benchmarked store.
public interface Store extends AutoCloseable {
    /// Implements `whyNot` for a store that has only the basic operations.
    static String withoutFeatures(Workload workload) {
        return workload.suite() == Workload.Suite.APPLICATIONS
                ? "is not implemented for this target"
                : withApplications(workload);
    }

    /// Implements `whyNot` for a store that also has [#applications].
    static String withApplications(Workload workload) {
        boolean isNative =
                switch (workload.suite()) {
                    case BASIC -> workload.needsFeatures() || workload.isTransfer();
                    case APPLICATIONS -> false;
                    case SMALL_ITEMS, LARGE_ITEMS -> true;
                };
        return isNative ? "requires Kvasir's native client" : "";
    }

    /// Empty if the store does not support the application workloads.
    default Optional<Applications> applications() {
        return Optional.empty();
    }

    /// Returns why the workload is unsupported, or an empty string if it is supported.
    String whyNot(Workload workload);

    /// Creates the tables before the first item is written.
    void prepare() throws Exception;

    /// Performs an operation synchronously. Many virtual threads call this concurrently.
    ///
    /// @throws Exception if the operation failed or its outcome is unknown
    void perform(StoreOperation operation) throws Exception;

    /// Starts an operation without blocking. Stores override it for the operations of `bench
    /// latency`, whose client must take little CPU time.
    default CompletableFuture<?> start(StoreOperation operation) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                perform(operation);
                ended.complete(true);
            } catch (Exception e) {
                ended.completeExceptionally(e);
            }
        });
        return ended;
    }

    /// The client's own thread, if it has one on which `start` needs no wake-up.
    default Optional<ScheduledExecutorService> eventLoop() {
        return Optional.empty();
    }

    @Override
    void close();
}
