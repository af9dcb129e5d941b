package io.kvasir.router.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExchangeRequests;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.GetItemResponse;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.tls.PortTls;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests of gRPC clients that request large items and do not read them.
class ResponseAccountingTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int ITEM_BYTES = 300_000;
    private static final int BUDGET_BYTES = 5 * ITEM_BYTES;
    private static final int REQUESTS = 30;
    private static final Item KEY = Item.of("id", AttributeValue.of("a"));
    private static final GetItemRequest GET =
            GetItemRequest.newBuilder().setTable("Things").setKey(ItemCodec.toWire(KEY)).build();

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger handled = new AtomicInteger();
    private final UnsentResponses unsent = new UnsentResponses(BUDGET_BYTES, nanos::get);
    private final NetworkThreads network = NetworkThreads.start();
    private final RpcServer server =
            RpcServer.start(
                    network,
                    "127.0.0.1",
                    0,
                    List.of(service()),
                    List.of(
                            new CountHandled(),
                            new ResponseAccounting(unsent, network::disconnect)),
                    DataService.NEVER_BLOCKING,
                    Duration.ZERO,
                    PortTls.OFF);
    private final ManagedChannel slow = connect();
    private final ManagedChannel healthy = connect();

    /// Counts the calls whose responses are queued: the service responds before it returns.
    private final class CountHandled implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onHalfClose() {
                    super.onHalfClose();
                    handled.incrementAndGet();
                }
            };
        }
    }

    @AfterEach
    void stop() {
        slow.shutdownNow();
        healthy.shutdownNow();
        server.close();
        network.close();
    }

    @Test
    void unreadUnaryResponsesAreBounded() {
        for (int i = 0; i < REQUESTS; i++) {
            sendWithoutReading(DataGrpc.getGetItemMethod(), GET);
        }
        assertSlowClientIsBoundedThenDisconnected(REQUESTS);
    }

    @Test
    void unreadMultiplexedResponsesAreBounded() {
        ExchangeRequests.Builder requests = ExchangeRequests.newBuilder();
        for (int i = 0; i < REQUESTS; i++) {
            requests.addRequests(ExchangeRequest.newBuilder().setId(i).setGetItem(GET));
        }
        sendWithoutReading(DataGrpc.getExchangeMethod(), requests.build());
        assertSlowClientIsBoundedThenDisconnected(1);
    }

    @Test
    void readResponsesReleaseTheirMemory() {
        for (int i = 0; i < 3; i++) {
            assertThat(get().getSerializedSize()).isGreaterThan(ITEM_BYTES);
            await().atMost(WAIT).until(() -> unsent.bytes() == 0);
        }
    }

    private void assertSlowClientIsBoundedThenDisconnected(int calls) {
        await().atMost(WAIT).until(() -> handled.get() == calls);
        assertThat(unsent.bytes()).isBetween((long) ITEM_BYTES, (long) BUDGET_BYTES);
        // Take what room is left.
        UnsentResponses.Reservation rest = unsent.add(BUDGET_BYTES - unsent.bytes(), () -> {});
        assertThatThrownBy(this::get).hasMessageContaining("responses that clients have not read");

        nanos.addAndGet(Duration.ofSeconds(5).toNanos());
        assertThat(get().hasItem()).isTrue();
        rest.release();
        await().atMost(WAIT).until(() -> unsent.bytes() == 0);
    }

    private GetItemResponse get() {
        return DataGrpc.newBlockingStub(healthy).getItem(GET);
    }

    private <Q, R> void sendWithoutReading(MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = slow.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }

    private ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .flowControlWindow(65_535)
                .usePlaintext()
                .build();
    }

    private DataService service() {
        Item item = KEY.with("text", AttributeValue.of("x".repeat(ITEM_BYTES)));
        GetReply found = new GetReply(Optional.of(EncodedItem.of(item)), ReplyInfo.NONE);
        DataPlane data =
                (DataPlane)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {DataPlane.class},
                                (_, _, _) -> CompletableFuture.completedFuture(found));
        return new DataService(
                data,
                new StatementService(
                        data,
                        (_, _) -> CompletableFuture.failedFuture(new AssertionError()),
                        Runnable::run),
                new CallDispatcher(
                        new RequestLimit(100),
                        new RouterMetrics(Metrics.registry("router", "test")),
                        WAIT,
                        System::nanoTime),
                Duration.ZERO,
                System::nanoTime);
    }
}
