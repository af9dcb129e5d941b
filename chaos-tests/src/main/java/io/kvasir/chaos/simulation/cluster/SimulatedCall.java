package io.kvasir.chaos.simulation.cluster;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A gRPC call on the simulated network, without flow control.
final class SimulatedCall<Q, R> extends ClientCall<Q, R> {
    /// How long a client may take to notice that its connection is gone.
    private static final long RESET_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final SimulatedNetwork network;
    private final SimulatedHost client;
    private final Optional<SimulatedHost> server;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private Listener<R> listener = new Listener<>() {};
    private @Nullable Served<?, ?> served;

    SimulatedCall(
            SimulatedNetwork network,
            SimulatedHost client,
            String address,
            MethodDescriptor<Q, R> method,
            CallOptions options) {
        this.network = network;
        this.client = client;
        this.server = network.host(address);
        this.method = method;
        this.options = options;
    }

    @Override
    public void start(Listener<R> responses, Metadata headers) {
        listener = responses;
        network.calls.add(this);
        Deadline deadline = options.getDeadline();
        long timeout =
                deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        if (deadline != null) {
            client.after(timeout, () -> abort(Status.DEADLINE_EXCEEDED));
        }
        var definition = server.flatMap(host -> host.method(method.getFullMethodName()));
        if (definition.isEmpty()) {
            client.after(
                    network.delayNanos(),
                    () -> abort(server.isEmpty() ? Status.UNAVAILABLE : Status.UNIMPLEMENTED));
        } else if (timeout > 0) {
            var stream = ClientStreamTracer.StreamInfo.newBuilder().build();
            options.getStreamTracerFactories()
                    .forEach(tracers ->
                            tracers.newClientStreamTracer(stream, headers)
                                    .streamCreated(Attributes.EMPTY, headers));
            served = new Served<>(server.orElseThrow(), definition.get());
            toServer(call -> call.start(headers, timeout));
        }
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(Q message) {
        toServer(call -> call.receive(message));
    }

    @Override
    public void halfClose() {
        toServer(Served::halfClosed);
    }

    @Override
    public void cancel(@Nullable String reason, @Nullable Throwable cause) {
        client.after(0, () -> abort(Status.CANCELLED));
    }

    private void toServer(Consumer<Served<?, ?>> arrival) {
        Served<?, ?> call = served;
        if (call != null) {
            call.requests.send(() -> arrival.accept(call));
        }
    }

    private void abort(Status status) {
        if (network.calls.contains(this)) {
            toServer(Served::cancel);
            end(status, new Metadata());
        }
    }

    private void end(Status status, Metadata trailers) {
        if (network.calls.remove(this)) {
            listener.onClose(status, trailers);
        }
    }

    /// Breaks the call if the process is one of its ends.
    void onDeath(SimulatedHost dead) {
        if (dead == client || server.equals(Optional.of(dead))) {
            reset();
        }
        if (dead == client) {
            network.calls.remove(this);
        }
    }

    private void reset() {
        long nanos = network.random.nextLong(RESET_NANOS_MAX);
        client.after(nanos, () -> end(Status.UNAVAILABLE, new Metadata()));
        Served<?, ?> call = served;
        if (call != null) {
            call.host.after(nanos, call::cancel);
        }
    }

    /// The server's end, whose types of messages may differ from the client's.
    private final class Served<A, B> extends ServerCall<A, B> {
        private final SimulatedHost host;
        private final ServerMethodDefinition<A, B> definition;
        private final SimulatedNetwork.Link requests;
        private final SimulatedNetwork.Link responses;
        private Context context = Context.ROOT;
        private ServerCall.Listener<A> handler = new ServerCall.Listener<>() {};
        private boolean cancelled;
        private boolean closed;

        Served(SimulatedHost host, ServerMethodDefinition<A, B> definition) {
            this.host = host;
            this.definition = definition;
            this.requests = network.new Link(client, host, method, SimulatedCall.this::reset);
            this.responses = network.new Link(host, client, method, SimulatedCall.this::reset);
        }

        /// As in gRPC, the timeout counts from the arrival.
        void start(Metadata headers, long timeoutNanos) {
            if (timeoutNanos != Long.MAX_VALUE) {
                context =
                        context.withDeadline(
                                host.deadline(Duration.ofNanos(timeoutNanos)), host.timer());
            }
            context.run(() -> handler = definition.getServerCallHandler().startCall(this, headers));
        }

        void receive(Q message) {
            A request = getMethodDescriptor().parseRequest(method.streamRequest(message));
            context.run(() -> handler.onMessage(request));
        }

        void halfClosed() {
            host.handlers().execute(context.wrap(handler::onHalfClose));
        }

        void cancel() {
            if (!closed && !cancelled) {
                cancelled = true;
                context.run(handler::onCancel);
            }
        }

        private void toClient(Runnable arrival) {
            if (!cancelled) {
                responses.send(() -> {
                    if (network.calls.contains(SimulatedCall.this)) {
                        arrival.run();
                    }
                });
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {
            toClient(() -> listener.onHeaders(headers));
        }

        @Override
        public void sendMessage(B message) {
            R response = method.parseResponse(getMethodDescriptor().streamResponse(message));
            toClient(() -> listener.onMessage(response));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            toClient(() -> end(status, trailers));
            if (!cancelled) {
                closed = true;
                host.after(0, () -> handler.onComplete());
            }
        }

        @Override
        public void request(int messages) {}

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public MethodDescriptor<A, B> getMethodDescriptor() {
            return definition.getMethodDescriptor();
        }
    }
}
