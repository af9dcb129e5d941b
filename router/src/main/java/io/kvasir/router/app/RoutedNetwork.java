package io.kvasir.router.app;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ForwardedVote;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.node.Network;
import io.kvasir.runtime.rpc.InProcessPort;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.trace.GrpcTracing;
import io.kvasir.runtime.trace.Trace;
import io.kvasir.runtime.trace.Tracing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// The routing core's network, which runs on the same event loops that serve the router's clients.
///
/// @param inProcess the port of the node in this process, if there is one
record RoutedNetwork(
        NetworkThreads threads,
        Optional<InProcessPort> inProcess,
        ChannelCredentials credentials,
        Optional<Tracing> tracing)
        implements Network {
    @Override
    public ManagedChannel connect(String address) {
        List<ClientInterceptor> interceptors = List.copyOf(GrpcTracing.of(tracing));
        return isLocal(address)
                ? inProcess.orElseThrow().connect(interceptors)
                : threads.connect(
                        () -> RoutingCore.channel(address, credentials).intercept(interceptors));
    }

    @Override
    public boolean isLocal(String address) {
        return inProcess.filter(port -> port.isAt(address)).isPresent();
    }

    @Override
    public @Nullable ForwardedVote vote(PartitionId partition, NodeId leader) {
        return inProcess.isEmpty() ? null : inProcess.get().voter().vote(partition, leader);
    }

    @Override
    public int connections() {
        return threads.connections();
    }

    @Override
    public int connection() {
        return threads.connection();
    }

    @Override
    public void soon(Runnable task) {
        threads.later().orElse(BatchScope::defer).execute(task);
    }

    @Override
    public void after(long nanos, Runnable task) {
        threads.after(nanos, task);
    }

    @Override
    public boolean isTraced() {
        return tracing.isPresent() && Trace.current() != null;
    }

    @Override
    public Runnable continued(Runnable task) {
        return tracing.isPresent() ? Trace.continued(task) : task;
    }

    /// Creates an executor with a virtual thread for each task, which continues its submitter's
    /// trace.
    ExecutorService newVirtualThreads() {
        return Executors.newThreadPerTaskExecutor(
                task -> Thread.ofVirtual().unstarted(continued(task)));
    }
}
