package io.kvasir.bench.store;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.kvasir.bench.store.EtcdMessages.KeyValue;
import io.kvasir.bench.store.EtcdMessages.Marshaller;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// An etcd client that uses its gRPC protocol. Writes and linearizable reads go to the leader,
/// which saves etcd an internal hop; serializable reads go to all members round-robin.
public final class EtcdStore implements Store {
    private static final long TIMEOUT_SECONDS = 10;
    private static final MethodDescriptor<byte[], byte[]> RANGE = unary("KV/Range");
    private static final MethodDescriptor<byte[], byte[]> PUT = unary("KV/Put");
    private static final MethodDescriptor<byte[], byte[]> TXN = unary("KV/Txn");
    private static final MethodDescriptor<byte[], byte[]> STATUS = unary("Maintenance/Status");

    private final List<ManagedChannel> members;
    private final Channel leader;
    private final AtomicInteger turn = new AtomicInteger();

    private EtcdStore(List<ManagedChannel> members, Channel leader) {
        this.members = members;
        this.leader = leader;
    }

    /// @throws io.grpc.StatusRuntimeException if a member does not respond
    public static EtcdStore connect(List<String> endpoints) {
        List<ManagedChannel> members =
                endpoints.stream()
                        .map(endpoint ->
                                NettyChannelBuilder.forTarget("dns:///" + endpoint)
                                        .usePlaintext()
                                        .directExecutor()
                                        .build())
                        .toList();
        try {
            return new EtcdStore(members, leader(members));
        } catch (StatusRuntimeException e) {
            members.forEach(ManagedChannel::shutdownNow);
            throw e;
        }
    }

    private static Channel leader(List<ManagedChannel> members) {
        Channel leader = members.getFirst();
        for (Channel member : members) {
            if (EtcdMessages.isLeader(call(member, STATUS, new byte[0]))) {
                leader = member;
            }
        }
        return leader;
    }

    @Override
    public String whyNot(Workload workload) {
        return Store.withoutFeatures(workload);
    }

    @Override
    public void prepare() {
        // There are no tables.
    }

    @Override
    public void perform(StoreOperation operation) {
        switch (operation) {
            case StoreOperation.Put(long key, Bytes value) ->
                    call(leader, PUT, EtcdMessages.put(key(key), value.array()));
            case StoreOperation.Get(long key, Freshness freshness) -> get(key, freshness);
            case StoreOperation.ReadThenPut(long key, Bytes value, Freshness freshness) -> {
                get(key, freshness);
                call(leader, PUT, EtcdMessages.put(key(key), value.array()));
            }
            case StoreOperation.PutIn(long collection, long place, Bytes value) ->
                    call(leader, PUT, EtcdMessages.put(member(collection, place), value.array()));
            case StoreOperation.ItemsFrom(long collection, long place, int count) ->
                    call(
                            any(),
                            RANGE,
                            EtcdMessages.range(
                                    member(collection, place), end(collection), count, false));
            case StoreOperation.Newest(long collection, int count) ->
                    call(
                            any(),
                            RANGE,
                            EtcdMessages.range(
                                    member(collection, 0), end(collection), count, true));
            case StoreOperation.Count(long counter) ->
                    count(EtcdMessages.utf8("counter-" + counter));
            case StoreOperation.Featured _,
                    StoreOperation.Transfer _,
                    StoreOperation.Shaped _,
                    StoreOperation.UserAction _ ->
                    throw new IllegalArgumentException("" + operation);
            case StoreOperation.PutAll(List<Long> keys, Bytes value) ->
                    call(
                            leader,
                            TXN,
                            EtcdMessages.putAll(
                                    keys.stream()
                                            .map(key -> EtcdMessages.put(key(key), value.array()))
                                            .toList()));
        }
    }

    @Override
    public CompletableFuture<?> start(StoreOperation operation) {
        return switch (operation) {
            case StoreOperation.Put(long key, Bytes value) ->
                    start(PUT, EtcdMessages.put(key(key), value.array()));
            case StoreOperation.Get(long key, Freshness freshness)
                    when freshness == Freshness.STRONG ->
                    start(RANGE, EtcdMessages.range(key(key), false));
            default -> Store.super.start(operation);
        };
    }

    private CompletableFuture<?> start(MethodDescriptor<byte[], byte[]> method, byte[] request) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(
                leader.newCall(
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)),
                request,
                new StreamObserver<>() {
                    @Override
                    public void onNext(byte[] value) {
                        response.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        response.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        // The response has completed the future.
                    }
                });
        return response;
    }

    private void get(long key, Freshness freshness) {
        switch (freshness) {
            case STRONG -> call(leader, RANGE, EtcdMessages.range(key(key), false));
            case EVENTUAL -> call(any(), RANGE, EtcdMessages.range(key(key), true));
        }
    }

    /// Reads the counter, then writes it if it is unchanged, as etcd's concurrency recipes do.
    private void count(byte[] counter) {
        boolean counted = false;
        while (!counted) {
            KeyValue now =
                    EtcdMessages.first(call(leader, RANGE, EtcdMessages.range(counter, false)));
            String text = new String(now.value(), java.nio.charset.StandardCharsets.UTF_8);
            long next = text.isEmpty() ? 1 : Long.parseLong(text) + 1;
            byte[] txn =
                    EtcdMessages.putIfUnchanged(
                            counter, now.modRevision(), EtcdMessages.utf8(Long.toString(next)));
            counted = EtcdMessages.succeeded(call(leader, TXN, txn));
        }
    }

    private Channel any() {
        return members.get(Math.floorMod(turn.getAndIncrement(), members.size()));
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
    }

    private static byte[] key(long key) {
        return EtcdMessages.utf8("items/" + Keys.text(key));
    }

    private static byte[] member(long collection, long place) {
        return EtcdMessages.utf8("collections/" + Keys.text(collection) + "/" + Keys.text(place));
    }

    /// Returns the range end, which uses the character after the slash.
    private static byte[] end(long collection) {
        return EtcdMessages.utf8("collections/" + Keys.text(collection) + "0");
    }

    private static byte[] call(
            Channel channel, MethodDescriptor<byte[], byte[]> method, byte[] request) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                request);
    }

    private static MethodDescriptor<byte[], byte[]> unary(String name) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .setRequestMarshaller(Marshaller.BYTES)
                .setResponseMarshaller(Marshaller.BYTES)
                .build();
    }
}
