package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.Route;
import io.kvasir.chaos.simulation.cluster.RouterNetwork;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.routing.execute.call.SettledKeys;
import io.kvasir.routing.transaction.TransactionRecovery;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// A strongly consistent read of several items, grouped by partition, that resolves the values
/// hidden by locks.
final class SimulatedRead extends SimulatedCalls<ReadOutcome> {
    private static final long ATTEMPT_NANOS = Duration.ofSeconds(1).toNanos();

    private final List<KeyRead> reads;

    SimulatedRead(
            SimulatedRouter router,
            List<KeyRead> reads,
            long deadline,
            Consumer<List<ReadOutcome>> end) {
        super(
                router,
                deadline,
                ATTEMPT_NANOS,
                i -> reads.get(i).key(),
                new ReadOutcome[reads.size()],
                end);
        this.reads = reads;
    }

    @Override
    void send(Route route, List<Integer> group) {
        ReadRequest.Builder request =
                ReadRequest.newBuilder()
                        .setPartition(route.ref())
                        .setConsistency(Consistency.STRONG)
                        .setAdmission(reads.getFirst().admission());
        group.forEach(i -> request.getKeysBuilder().addKeys(ItemCodec.toWire(reads.get(i).key())));
        new Attempt(route, group, request.build()).read();
    }

    /// A read of one partition, which is repeated after it has applied a committed transaction.
    private final class Attempt {
        private final Route route;
        private final List<Integer> group;
        private final ReadRequest request;
        private final SettledKeys settled;

        Attempt(Route route, List<Integer> group, ReadRequest request) {
            this.route = route;
            this.group = group;
            this.request = request;
            this.settled = new SettledKeys(request);
        }

        void read() {
            exchange(
                    new RouterNetwork.Call<>(
                            route.node(),
                            "READ in " + route.partition(),
                            true,
                            service -> router.throttle.read(service, request),
                            ReadResponse::getError),
                    this::receive,
                    () -> retryOrFail(group));
        }

        private void receive(ReadResponse response) {
            if (response.hasError()) {

                retryOrFail(group);
            } else {
                settle(response, settled.unsettled(response), Settlement.HIDE_NOTHING);
            }
        }

        /// @param before the result for the locks that precede these
        private void settle(ReadResponse response, List<Lock> locks, Settlement before) {
            if (before == Settlement.NOT_KNOWN) {
                retryOrFail(group);
            } else if (!locks.isEmpty()) {
                Lock lock = locks.getFirst();
                router.run(
                        TransactionRecovery.settle(
                                lock.getTransaction(), ItemCodec.fromWire(lock.getKey())),
                        attemptDeadline(),
                        one ->
                                settle(
                                        response,
                                        locks.subList(1, locks.size()),
                                        one == Settlement.HIDE_NOTHING ? before : one));
            } else if (before == Settlement.CARRIED_OUT) {
                settled.add(response);
                read();
            } else {
                for (int i = 0; i < group.size(); i++) {
                    end(group.get(i), outcome(response.getItems(i), response));
                }
            }
        }

        private ReadOutcome outcome(StoredItem item, ReadResponse response) {
            return item.hasThrottled()
                    ? new ReadOutcome.Failed(RequestFailure.of(ErrorCode.THROTTLED, "simulated"))
                    : new ReadOutcome.Done(item, route.partition(), route.epoch(), response);
        }
    }

    private void retryOrFail(List<Integer> group) {
        if (!retry(group)) {
            RequestFailure failure = RequestFailure.of(ErrorCode.UNAVAILABLE, "simulated");
            group.forEach(i -> end(i, new ReadOutcome.Failed(failure)));
        }
    }
}
