package io.kvasir.routing.control;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.proto.LeaderTrailer;
import java.util.List;
import java.util.stream.Stream;

/// The control planes' addresses: the configured ones, and those learned from responses. A
/// follower's list may be outdated, so it never replaces the leader's.
final class KnownAddresses implements ClientInterceptor {
    private final List<String> configured;
    private volatile List<String> fromLeader = List.of();
    private volatile List<String> fromFollower = List.of();

    KnownAddresses(List<String> configured) {
        this.configured = List.copyOf(configured);
    }

    /// Every address worth trying. A control plane may appear under several names.
    List<String> all() {
        Stream<String> learned = Stream.concat(fromLeader.stream(), fromFollower.stream());
        return Stream.concat(configured.stream(), learned).distinct().toList();
    }

    /// One address for each control plane.
    List<String> voters() {
        return fromLeader.isEmpty() ? configured : fromLeader;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata request) {
                super.start(new Learning<>(listener), request);
            }
        };
    }

    private static List<String> named(Metadata response, List<String> otherwise) {
        String voters = response.get(LeaderTrailer.VOTERS);
        return voters == null || voters.isEmpty()
                ? otherwise
                : Stream.of(voters.split(",")).filter(each -> !each.isEmpty()).toList();
    }

    private final class Learning<R> extends SimpleForwardingClientCallListener<R> {
        Learning(ClientCall.Listener<R> listener) {
            super(listener);
        }

        @Override
        public void onHeaders(Metadata headers) {
            fromLeader = named(headers, fromLeader);
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            fromFollower = named(trailers, fromFollower);
            super.onClose(status, trailers);
        }
    }
}
