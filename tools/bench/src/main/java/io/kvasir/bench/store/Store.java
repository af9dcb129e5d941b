package io.kvasir.bench.store;

import io.kvasir.bench.workload.Operation;
import io.kvasir.bench.workload.Workload;

/// A client of a benchmarked store.
public interface Store extends AutoCloseable {
    /// Implements `whyNot` for a store without transfers and feature tables.
    static String withoutFeatures(Workload workload) {
        return workload.needsFeatures() || workload.isTransfer()
                ? "requires Kvasir's native client"
                : "";
    }

    /// Returns why the workload is unsupported, or an empty string if it is supported.
    String whyNot(Workload workload);

    /// Creates the tables before the first item is written.
    void prepare() throws Exception;

    /// Performs an operation synchronously. Many virtual threads call this concurrently.
    ///
    /// @throws Exception if the operation failed or its outcome is unknown
    void perform(Operation operation) throws Exception;

    @Override
    void close();
}
