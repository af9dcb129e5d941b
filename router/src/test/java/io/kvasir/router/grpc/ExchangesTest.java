package io.kvasir.router.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeReplies;
import io.kvasir.proto.v1.ExchangeReply;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExchangeRequests;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.router.limit.FairWindows;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.tls.PortTls;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of `Exchange` over a fake data plane whose responses the test controls.
@Timeout(180)
class ExchangesTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int LIMIT = 6_000;
    private static final Duration AGE = Duration.ofMinutes(5);

    private final AtomicLong passed = new AtomicLong();

    /// The data plane's pending requests.
    private final Queue<CompletableFuture<GetReply>> held = new ConcurrentLinkedQueue<>();

    private final Queue<Boolean> onVirtualThread = new ConcurrentLinkedQueue<>();

    private final DataPlane data =
            (DataPlane)
                    Proxy.newProxyInstance(
                            ExchangesTest.class.getClassLoader(),
                            new Class<?>[] {DataPlane.class},
                            (proxy, method, arguments) -> {
                                if (this.faulty) {
                                    throw new OutOfMemoryError("injected");
                                }
                                CompletableFuture<GetReply> reply = new CompletableFuture<>();
                                onVirtualThread.add(Thread.currentThread().isVirtual());
                                held.add(reply);
                                return reply;
                            });
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final RequestLimit limit =
            new RequestLimit(
                    LIMIT,
                    new FairWindows(Duration.ZERO, () -> 0, (_, _) -> {}),
                    new MemoryLimit(0),
                    (_, _) -> {},
                    SlowRequests.OFF);
    private final DataService service =
            new DataService(
                    limit.guard(data),
                    new StatementService(
                            data,
                            (name, deadline) ->
                                    CompletableFuture.failedFuture(new AssertionError()),
                            threads),
                    new CallDispatcher(
                            limit,
                            new RouterMetrics(Metrics.registry("router", "test")),
                            Duration.ofSeconds(10),
                            System::nanoTime),
                    AGE,
                    () -> System.nanoTime() + passed.get());
    private final RpcServer server =
            RpcServer.start(
                    "127.0.0.1",
                    0,
                    List.of(service),
                    List.of(
                            new ResponseAccounting(
                                    new UnsentResponses(1 << 30, passed::get), _ -> {})),
                    DataService.NEVER_BLOCKING,
                    PortTls.OFF);
    private final ManagedChannel channel =
            NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    private final Queue<ExchangeReply> replies = new ConcurrentLinkedQueue<>();
    private volatile boolean closing;
    private volatile boolean completed;
    private volatile boolean failed;
    private volatile boolean faulty;

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        threads.shutdownNow();
    }

    @Test
    void respondsInCompletionOrder() {
        StreamObserver<ExchangeRequests> call = exchange();
        call.onNext(message(get(7), get(8)));
        await().atMost(WAIT).until(() -> held.size() == 2);
        List<CompletableFuture<GetReply>> requested = List.copyOf(held);
        requested.get(1).complete(found());
        await().atMost(WAIT).until(() -> replies.size() == 1);
        assertThat(replies.element().getId()).isEqualTo(8);
        assertThat(ItemCodec.fromWire(replies.element().getItem().getItem())).isEqualTo(item());
        requested.get(0).complete(found());
        await().atMost(WAIT).until(() -> replies.size() == 2);
        call.onCompleted();
        await().atMost(WAIT).until(() -> completed);
    }

    @Test
    void failsCallAfterFaultOffTheEventLoop() {
        faulty = true;

        exchange().onNext(message(large()));

        await().atMost(WAIT).until(() -> failed);
    }

    @Test
    void startsLargeRequestOffTheEventLoop() {
        StreamObserver<ExchangeRequests> call = exchange();
        call.onNext(message(large()));
        call.onNext(message(get(2)));
        call.onCompleted();
        await().atMost(WAIT).until(() -> held.size() == 2);
        assertThat(onVirtualThread).containsExactly(true, false);
        held.forEach(reply -> reply.complete(found()));
        await().atMost(WAIT).until(() -> completed);
        assertThat(replies).hasSize(2);
    }

    @Test
    void rejectsOnlyTheRequestOfUnknownKind() {
        StreamObserver<ExchangeRequests> call = exchange();
        call.onNext(message(ExchangeRequest.newBuilder().setId(1).build(), get(2)));
        await().atMost(WAIT).until(() -> held.size() == 1 && replies.size() == 1);
        assertThat(replies.element().getId()).isEqualTo(1);
        assertThat(Errors.fromWire(replies.element().getError()).code())
                .isEqualTo(ErrorCode.UNSUPPORTED);
    }

    @Test
    void rejectsOnlyTheUnparsableRequest() {
        var deep = io.kvasir.proto.v1.AttributeValue.newBuilder().setS("x").build();
        for (int i = 0; i < 48; i++) {
            var outer = io.kvasir.proto.v1.AttributeValue.newBuilder();
            outer.getLBuilder().addElements(deep);
            deep = outer.build();
        }
        PutItemRequest.Builder put = PutItemRequest.newBuilder().setTable("Things");
        // A put's item is parsed apart from its request, so it can be nested deeper.
        var deeper = io.kvasir.proto.v1.AttributeValue.newBuilder();
        deeper.getLBuilder().addElementsBuilder().getLBuilder().addElements(deep);
        put.getItemBuilder().putAttributes("deep", deeper.build());
        ExchangeRequest.Builder delete = ExchangeRequest.newBuilder().setId(3);
        delete.getDeleteItemBuilder().getKeyBuilder().putAttributes("deep", deep);
        StreamObserver<ExchangeRequests> call = exchange();
        call.onNext(
                message(
                        get(1),
                        ExchangeRequest.newBuilder().setId(2).setPutItem(put).build(),
                        delete.build()));
        await().atMost(WAIT).until(() -> held.size() == 1 && replies.size() == 2);
        assertThat(replies).extracting(reply -> reply.getId()).containsExactlyInAnyOrder(2L, 3L);
        assertThat(replies)
                .extracting(reply -> Errors.fromWire(reply.getError()).code())
                .containsOnly(ErrorCode.INVALID_ARGUMENT);
        held.element().complete(found());
        await().atMost(WAIT).until(() -> replies.size() == 3);
    }

    @Test
    void pausesReadingWithTooManyRequestsInFlight() {
        StreamObserver<ExchangeRequests> call = exchange();
        ExchangeRequests.Builder many = ExchangeRequests.newBuilder();
        for (int id = 1; id <= 4_097; id++) {
            many.addRequests(get(id));
        }
        call.onNext(many.build());
        call.onNext(message(get(5_000)));
        await().atMost(WAIT).until(() -> held.size() == 4_097);
        List<CompletableFuture<GetReply>> requested = List.copyOf(held);
        await().during(Duration.ofMillis(300)).until(() -> held.size() == 4_097);
        requested.forEach(each -> each.complete(found()));
        await().atMost(WAIT).until(() -> held.size() == 4_098 && replies.size() == 4_097);
    }

    @Test
    void pausesOnlyBusyCallsCloseToTheRoutersLimit() {
        StreamObserver<ExchangeRequests> busy = exchange();
        for (StreamObserver<ExchangeRequests> call : List.of(exchange(), busy)) {
            int before = held.size();
            ExchangeRequests.Builder many = ExchangeRequests.newBuilder();
            for (int id = 1; id <= 2_900; id++) {
                many.addRequests(get(id));
            }
            call.onNext(many.build());
            await().atMost(WAIT).until(() -> held.size() == before + 2_900);
        }
        busy.onNext(message(get(5_000)));
        StreamObserver<ExchangeRequests> quiet = exchange();
        quiet.onNext(message(get(1)));
        quiet.onNext(message(get(2)));
        await().atMost(WAIT).during(Duration.ofMillis(200)).until(() -> held.size() == 5_802);

        held.stream().limit(1_000).toList().forEach(each -> each.complete(found()));

        await().atMost(WAIT).until(() -> held.size() == 5_803);
    }

    @Test
    void rejectsOnlyTheRequestOverTheLimit() {
        StreamObserver<ExchangeRequests> call = exchange();
        ExchangeRequests.Builder many = ExchangeRequests.newBuilder();
        for (int id = 1; id <= LIMIT + 1; id++) {
            many.addRequests(get(id));
        }
        call.onNext(many.build());
        await().atMost(WAIT).until(() -> held.size() == LIMIT && replies.size() == 1);
        assertThat(replies.element().getId()).isEqualTo(LIMIT + 1);
        assertThat(Errors.fromWire(replies.element().getError()).code())
                .isEqualTo(ErrorCode.THROTTLED);
    }

    @Test
    void announcesShutdownAndCompletesRequestsInFlight() {
        StreamObserver<ExchangeRequests> call = exchange();
        call.onNext(message(get(1)));
        await().atMost(WAIT).until(() -> held.size() == 1);
        service.close();
        await().atMost(WAIT).until(() -> closing);
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(server::close, threads);
        call.onNext(message(get(2)));
        await().atMost(WAIT).until(() -> held.size() == 2);
        call.onCompleted();
        held.forEach(each -> each.complete(found()));
        await().atMost(WAIT).until(() -> completed);
        assertThat(replies).hasSize(2);
        stopped.join();
    }

    @Test
    void agedCallAsksClientToReconnectAndKeepsServing() {
        StreamObserver<ExchangeRequests> call = exchange();
        respondToOne(call, 1);
        assertThat(closing).isFalse();

        passed.addAndGet(AGE.toNanos());
        respondToOne(call, 2);
        assertThat(closing).isTrue();

        closing = false;
        respondToOne(call, 3);
        assertThat(closing).as("told once").isFalse();
        call.onCompleted();
        await().atMost(WAIT).until(() -> completed);
    }

    private void respondToOne(StreamObserver<ExchangeRequests> call, int id) {
        call.onNext(message(get(id)));
        await().atMost(WAIT).until(() -> held.size() == id);
        held.forEach(each -> each.complete(found()));
        await().atMost(WAIT).until(() -> replies.size() == id);
    }

    private StreamObserver<ExchangeRequests> exchange() {
        return DataGrpc.newStub(channel)
                .exchange(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(ExchangeReplies received) {
                                closing |= received.getClosing();
                                replies.addAll(received.getRepliesList());
                            }

                            @Override
                            public void onError(Throwable thrown) {
                                failed = true;
                            }

                            @Override
                            public void onCompleted() {
                                completed = true;
                            }
                        });
    }

    private static ExchangeRequests message(ExchangeRequest... requests) {
        return ExchangeRequests.newBuilder().addAllRequests(List.of(requests)).build();
    }

    private static ExchangeRequest get(long id) {
        return ExchangeRequest.newBuilder()
                .setId(id)
                .setGetItem(
                        GetItemRequest.newBuilder()
                                .setTable("Things")
                                .setKey(ItemCodec.toWire(item())))
                .build();
    }

    private static Item item() {
        return Item.of("id", AttributeValue.of("a"));
    }

    private static GetReply found() {
        return new GetReply(Optional.of(EncodedItem.of(item())), ReplyInfo.NONE);
    }

    private static ExchangeRequest large() {
        ExchangeRequest.Builder large = get(1).toBuilder();
        large.getGetItemBuilder()
                .setKey(ItemCodec.toWire(Item.of("id", AttributeValue.of("a".repeat(100_000)))));
        return large.build();
    }
}
