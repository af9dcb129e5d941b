package io.kvasir.router.console;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.proto.internal.v1.RouterLinkGrpc;
import io.kvasir.proto.internal.v1.RouterMessage;
import io.kvasir.proto.internal.v1.RouterReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A stream to each control plane, which carries the router's reports and the console's calls.
public final class ConsoleLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleLink.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration DETACH_MAX = Duration.ofSeconds(2);

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final boolean hasUsers;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable Thread reporter;

    public ConsoleLink(boolean hasUsers) {
        this.hasUsers = hasUsers;
    }

    /// Makes a service, with its access control, available to the console, and returns it.
    public BindableService offer(BindableService service) {
        service.bindService()
                .getMethods()
                .forEach(method ->
                        methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        return service;
    }

    public void start(Supplier<List<Channel>> controlPlanes, Supplier<RouterReport> reports) {
        reporter =
                Thread.ofVirtual()
                        .name("kvasir-console-link")
                        .start(() -> report(controlPlanes, reports));
    }

    private void report(Supplier<List<Channel>> controlPlanes, Supplier<RouterReport> reports) {
        Map<Channel, Attachment> attachments = new HashMap<>();
        try {
            do {
                List<Channel> now = controlPlanes.get();
                attachments.values().stream()
                        .filter(old -> !now.contains(old.channel))
                        .forEach(Attachment::cancel);
                attachments.values().removeIf(old -> old.hasEnded);
                now.forEach(channel -> attachments.computeIfAbsent(channel, Attachment::new));
                RouterMessage report = RouterMessage.newBuilder().setReport(reports.get()).build();
                attachments.values().forEach(attachment -> attachment.send(report));
            } while (!closed.await(PERIOD.toMillis(), TimeUnit.MILLISECONDS));
            attachments.values().forEach(Attachment::detach);
            for (Attachment attachment : attachments.values()) {
                attachment.confirmed.await();
            }
        } catch (InterruptedException e) {
            LOG.debug("Reports to the console stopped");
        }
    }

    /// Announces the stop to the control planes, which would otherwise report a crash.
    @Override
    public void close() {
        closed.countDown();
        if (reporter != null) {
            Uninterruptibles.joinUninterruptibly(reporter, DETACH_MAX);
            reporter.interrupt();
        }
    }

    private final class Attachment implements StreamObserver<ConsoleCall> {
        private final Channel channel;
        private final CountDownLatch confirmed = new CountDownLatch(1);
        private @Nullable ClientCallStreamObserver<RouterMessage> stream;
        private volatile boolean hasEnded;

        Attachment(Channel channel) {
            this.channel = channel;
        }

        /// Drops reports while the control plane does not read them.
        synchronized void send(RouterMessage message) {
            if (stream == null) {
                stream =
                        (ClientCallStreamObserver<RouterMessage>)
                                RouterLinkGrpc.newStub(channel).attach(this);
            } else if (hasEnded || (message.hasReport() && !stream.isReady())) {
                return;
            }
            stream.onNext(message);
        }

        synchronized void detach() {
            if (stream != null && !hasEnded) {
                hasEnded = true;
                stream.onCompleted();
            }
        }

        synchronized void cancel() {
            hasEnded = true;
            if (stream != null) {
                stream.cancel("no longer a voter's address", null);
            }
        }

        @Override
        public void onNext(ConsoleCall call) {
            Thread.startVirtualThread(() ->
                    send(
                            RouterMessage.newBuilder()
                                    .setResult(
                                            LocalCall.run(
                                                    methods.get(call.getMethod()), call, hasUsers))
                                    .build()));
        }

        @Override
        public void onError(Throwable cause) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            hasEnded = true;
            confirmed.countDown();
        }
    }
}
