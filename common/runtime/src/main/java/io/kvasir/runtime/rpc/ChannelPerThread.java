package io.kvasir.runtime.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A set of channels to one server, in which each call uses the calling thread's channel. Each
/// channel connects on first use.
final class ChannelPerThread extends ManagedChannel {
    private final List<ManagedChannel> channels;
    private final Supplier<ManagedChannel> own;

    /// @param own returns the calling thread's channel
    ChannelPerThread(List<ManagedChannel> channels, Supplier<ManagedChannel> own) {
        this.channels = List.copyOf(channels);
        this.own = own;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return own.get().newCall(method, options);
    }

    @Override
    public String authority() {
        return channels.getFirst().authority();
    }

    /// The state of the calling thread's channel. A request to connect applies to all.
    @Override
    public ConnectivityState getState(boolean requestConnection) {
        if (requestConnection) {
            channels.forEach(each -> each.getState(true));
        }
        return own.get().getState(false);
    }

    @Override
    public void resetConnectBackoff() {
        channels.forEach(ManagedChannel::resetConnectBackoff);
    }

    @Override
    public ManagedChannel shutdown() {
        channels.forEach(ManagedChannel::shutdown);
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channels.forEach(ManagedChannel::shutdownNow);
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channels.stream().allMatch(ManagedChannel::isShutdown);
    }

    @Override
    public boolean isTerminated() {
        return channels.stream().allMatch(ManagedChannel::isTerminated);
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long until = System.nanoTime() + unit.toNanos(timeout);
        for (ManagedChannel channel : channels) {
            if (!channel.awaitTermination(until - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        return true;
    }
}
