package io.kvasir.chaos.simulation.transaction;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.Throttling;
import io.kvasir.node.service.Steps;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.Marshalling;
import io.kvasir.proto.ThrottlingCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The methods of a node, with faults that a transaction must survive. It has no pipelines, like a
/// node of release 0.1.0, so that each request is a call of its own.
final class FaultyStorage implements SimulatedNodes.Front {
    private static final StorageError THROTTLED =
            StorageError.newBuilder()
                    .setCode(ErrorCode.THROTTLED.number())
                    .setRetryAfterMs(100)
                    .setThrottling(
                            ThrottlingCodec.toWire(
                                    Throttling.of(
                                            Throttling.Cause.PROVISIONED_CAPACITY,
                                            Throttling.Kind.WRITE,
                                            1,
                                            Duration.ZERO,
                                            1)))
                    .build();

    /// Steps are throttled less often than keys, so that most transactions still commit.
    private static final double STEPS_SHARE = 0.2;

    private final TransactionScenario scenario;
    private final Simulation simulation;
    private final SimulatedNodes nodes;
    private final Set<List<Object>> resolved = new HashSet<>();

    FaultyStorage(TransactionScenario scenario, SimulatedNodes nodes) {
        this.scenario = scenario;
        this.simulation = nodes.simulation;
        this.nodes = nodes;
    }

    @Override
    public Collection<ServerMethodDefinition<?, ?>> of(String node, StorageService service) {
        List<ServerMethodDefinition<?, ?>> methods =
                new ArrayList<>(service.bindService().getMethods());
        methods.removeIf(each -> each.getMethodDescriptor().equals(Marshalling.PIPELINE));
        // These replace the earlier ones.
        methods.add(
                unary(
                        StorageGrpc.getReadMethod(),
                        (request, reply) -> read(service, request, reply)));
        methods.add(
                unary(
                        StorageGrpc.getTransactMethod(),
                        (request, reply) -> transact(node, service, request, reply)));
        methods.add(
                unary(
                        StorageGrpc.getWriteMethod(),
                        (request, reply) -> write(service, request, reply)));
        return methods;
    }

    private static <Q, R> ServerMethodDefinition<Q, R> unary(
            MethodDescriptor<Q, R> method, ServerCalls.UnaryMethod<Q, R> handler) {
        return ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(handler));
    }

    private static <R> void respond(StreamObserver<R> reply, R response) {
        reply.onNext(response);
        reply.onCompleted();
    }

    /// Reads the admitted keys. Neither the item nor the lock of a throttled key is read.
    private void read(
            StorageService service, ReadRequest request, StreamObserver<ReadResponse> reply) {
        if (!request.hasKeys()) {
            service.read(request, reply);
            return;
        }
        KeysRead.Builder admitted = KeysRead.newBuilder();
        List<Integer> throttled = new ArrayList<>();
        for (ByteString key : request.getKeys().getKeysList()) {
            if (request.getAdmission() != ReadAdmission.CONTINUATION
                    && scenario.chance(scenario.routerFaults.throttling())) {
                simulation.count("a key is throttled");
                throttled.add(admitted.getKeysCount() + throttled.size());
            } else {
                admitted.addKeys(key);
            }
        }
        service.read(
                request.toBuilder().setKeys(admitted).build(),
                nodes.observer(response ->
                        respond(
                                reply,
                                response.hasError() ? response : with(throttled, response))));
    }

    private static ReadResponse with(List<Integer> throttled, ReadResponse response) {
        ReadResponse.Builder all = response.toBuilder();
        throttled.forEach(at -> all.addItems(at, StoredItem.newBuilder().setThrottled(THROTTLED)));
        return all.build();
    }

    /// A throttled retry says nothing about the attempt before it.
    private void write(
            StorageService service, WriteRequest request, StreamObserver<WriteResponse> reply) {
        if (scenario.chance(scenario.routerFaults.throttling())) {
            simulation.count("a write is throttled");
            respond(reply, WriteResponse.newBuilder().setError(THROTTLED).build());
        } else {
            service.write(request, reply);
        }
    }

    private void transact(
            String node,
            StorageService service,
            TransactRequest request,
            StreamObserver<TransactResponse> reply) {
        long partition = request.getPartition().getId();
        if (!Steps.actionsOf(request).isEmpty()
                && scenario.chance(scenario.routerFaults.throttling() * STEPS_SHARE)) {
            simulation.count("a step is throttled");
            respond(reply, TransactResponse.newBuilder().setError(THROTTLED).build());
        } else if (request.getResolve().getCommit()
                && resolved.add(List.of(request.getTransaction(), partition))) {
            // The first is the coordinator's. Readers that meet its locks overtake it.
            simulation.scheduleNanos(
                    scenario.routerFaults.releaseDelayNanos(),
                    () ->
                            nodes.service(node)
                                    .filter(service::equals)
                                    .ifPresent(_ -> service.transact(request, reply)));
        } else {
            service.transact(request, reply);
        }
    }
}
