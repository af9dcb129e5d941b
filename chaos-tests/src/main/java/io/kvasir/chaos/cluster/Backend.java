package io.kvasir.chaos.cluster;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess;
import java.util.Optional;

/// The environment in which the servers of an [OwnCluster] run. It determines which faults can be
/// injected.
public interface Backend extends AutoCloseable {
    /// The value of `--backend`.
    String name();

    /// Sets up the servers' environment before they start.
    void prepare(LocalCluster servers);

    /// The network between servers; empty if it does not support faults.
    Optional<ServerLinks> network();

    /// The mount namespace of the servers' disks. Available after `prepare`.
    MountNamespace mounts();

    /// Returns another address at which the server can listen, and others reach it.
    default String secondAddress(ServerProcess server) {
        return "127.0.0.2";
    }

    /// Undoes `prepare` after the servers have exited. Idempotent.
    @Override
    void close();
}
