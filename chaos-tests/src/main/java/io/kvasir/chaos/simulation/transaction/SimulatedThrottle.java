package io.kvasir.chaos.simulation.transaction;

import com.google.protobuf.ByteString;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.node.service.Steps;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A throughput limit that throttles at random what a node's limits can throttle: single keys of a
/// read, and the transaction steps that evaluate actions.
final class SimulatedThrottle {
    static final RequestFailure FAILURE =
            RequestFailure.throttled(
                    Throttling.of(
                            Throttling.Cause.PROVISIONED_CAPACITY,
                            Throttling.Kind.WRITE,
                            1,
                            Duration.ofSeconds(1),
                            1),
                    "simulated");

    private static final StorageError ERROR =
            StorageError.newBuilder().setCode(ErrorCode.THROTTLED.number()).build();

    /// Steps are throttled less often than keys, so that most transactions still commit.
    private static final double STEPS_SHARE = 0.2;

    private final TransactionScenario scenario;
    private final Simulation simulation;
    private final double probability;

    SimulatedThrottle(TransactionScenario scenario, Simulation simulation) {
        this.scenario = scenario;
        this.simulation = simulation;
        this.probability = scenario.routerFaults.throttling();
    }

    /// Reads the admitted keys. Neither the item nor the lock of a throttled key is read.
    CompletableFuture<ReadResponse> read(StorageService service, ReadRequest request) {
        KeysRead.Builder admitted = KeysRead.newBuilder();
        List<Integer> throttled = new ArrayList<>();
        for (ByteString key : request.getKeys().getKeysList()) {
            if (request.getAdmission() != ReadAdmission.CONTINUATION
                    && scenario.chance(probability)) {
                simulation.count("a key is throttled");
                throttled.add(admitted.getKeysCount() + throttled.size());
            } else {
                admitted.addKeys(key);
            }
        }
        CompletableFuture<ReadResponse> read =
                SimulatedNodes.invoke(service::read, request.toBuilder().setKeys(admitted).build());
        return read.thenApply(
                response -> response.hasError() ? response : with(throttled, response));
    }

    private static ReadResponse with(List<Integer> throttled, ReadResponse response) {
        ReadResponse.Builder all = response.toBuilder();
        throttled.forEach(at -> all.addItems(at, StoredItem.newBuilder().setThrottled(ERROR)));
        return all.build();
    }

    CompletableFuture<TransactResponse> transact(StorageService service, TransactRequest request) {
        if (!Steps.actionsOf(request).isEmpty() && scenario.chance(probability * STEPS_SHARE)) {
            simulation.count("a step is throttled");
            return CompletableFuture.completedFuture(
                    TransactResponse.newBuilder().setError(ERROR).build());
        }
        return SimulatedNodes.invoke(service::transact, request);
    }
}
