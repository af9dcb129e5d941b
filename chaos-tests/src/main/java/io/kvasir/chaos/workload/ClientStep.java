package io.kvasir.chaos.workload;

/// One iteration of a client, called repeatedly by the client's own thread.
@FunctionalInterface
interface ClientStep {
    void run() throws InterruptedException;
}
