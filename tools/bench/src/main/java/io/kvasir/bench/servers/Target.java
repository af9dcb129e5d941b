package io.kvasir.bench.servers;

import io.kvasir.bench.store.Store;
import io.kvasir.launcher.ServerProcess;
import java.util.List;
import java.util.Optional;

/// A store with its servers on this machine.
public interface Target {
    /// The name used on the command line.
    String name();

    /// Starts the servers unless they are running, and returns when they are ready.
    ///
    /// @throws IllegalStateException if a program is missing; the message says what to install
    void start() throws Exception;

    /// The processes that serve this target and count toward its cost; empty before the start.
    List<Long> pids();

    /// All started processes, including those that this target does not use.
    default List<Long> started() {
        return pids();
    }

    /// @throws IllegalStateException if a server is known to have exited; the message has the log's
    ///   tail
    default void checkRunning() {}

    /// Creates a new client.
    Store connect() throws Exception;

    /// Creates a client that calls only these machines of its [#cluster].
    default Store connect(List<ServerProcess> machines) {
        throw new IllegalStateException(name() + " has no machines");
    }

    /// The Kvasir cluster that the benchmark starts for this target, if any.
    default Optional<KvasirServers> cluster() {
        return Optional.empty();
    }

    /// The reads that each machine has served so far; none unless the servers are machines.
    default EventualReads eventualReads() {
        return cluster().map(KvasirServers::eventualReads).orElse(EventualReads.NONE);
    }

    /// Whether this target shares its data with another target of the run.
    default boolean sharesDataWith(Target other) {
        return false;
    }

    /// Splits the data into the given number of partitions.
    ///
    /// @return false if the target has no partitions or cannot split them on request
    default boolean split(int partitions) throws InterruptedException {
        return false;
    }

    /// Stops the servers that were started, if any.
    void stop();
}
