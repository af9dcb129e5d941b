package io.kvasir.chaos.simulation.cluster;

import io.grpc.Deadline;
import io.kvasir.chaos.simulation.cluster.RouterNetwork.Call;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkScanRequest;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.CutRequest;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.PartitionRange;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A router's bulk reads from simulated nodes. A call runs the simulation until it can return.
/// Pages end early at random.
public abstract class SimulatedBulkStorage implements BulkStorage {
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(150);

    private final Simulation simulation;
    private final SimulatedControlPlane controlPlane;
    private final RouterNetwork network;
    private final Duration retryFor;

    /// A response, and the leading part of the requested range that it covers.
    private record Part<R>(KeyRange range, R response) {}

    private interface Method<R> {
        CompletableFuture<R> call(StorageService service, PartitionRange range);
    }

    /// @param retryFor how long a call retries, or waits for locks
    protected SimulatedBulkStorage(
            Simulation simulation,
            SimulatedControlPlane controlPlane,
            RouterNetwork network,
            Duration retryFor) {
        this.simulation = simulation;
        this.controlPlane = controlPlane;
        this.network = network;
        this.retryFor = retryFor;
    }

    /// Whether to end a page early.
    protected abstract boolean faultOneIn(int odds);

    /// Runs before each request to a node.
    protected void beforeRequest(KeyRange range) {}

    @Override
    public List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
        CutRequest request =
                CutRequest.newBuilder()
                        .setVersionMin(closedMin)
                        .setRulesVersionMin(rulesVersionMin)
                        .build();
        return cut(range, request, 0, simulation.nanoTime() + retryFor.toNanos());
    }

    /// @param first the version of the range's first cut, which must be closed; 0 before that cut
    private List<Cut> cut(KeyRange range, CutRequest request, long first, long untilNanos) {
        Part<CutResponse> part =
                call(
                        range,
                        (service, keys) ->
                                SimulatedNodes.invoke(
                                        service::cut, request.toBuilder().setRange(keys).build()),
                        CutResponse::getError);
        Cut cut = Cut.fromWire(part.range(), part.response());
        long version = first == 0 ? cut.present() : first;
        List<Cut> cuts = new ArrayList<>();
        if (cut.closed() >= version) {
            cuts.add(cut);
        } else {
            pause(untilNanos, "an item is locked");
            cuts.addAll(cut(part.range(), request, version, untilNanos));
        }
        after(part.range(), range)
                .ifPresent(rest -> cuts.addAll(cut(rest, request, first, untilNanos)));
        return cuts;
    }

    @Override
    public LogPage readLog(LogRead read, Deadline deadline) {
        long until =
                faultOneIn(4)
                        ? Math.min(read.until(), read.after() + HybridTime.ofMillis(1000))
                        : read.until();
        ReadLogRequest.Builder request =
                ReadLogRequest.newBuilder()
                        .setAfter(read.after())
                        .setUntil(until)
                        .setLocalOnly(read.localOnly());
        Part<ReadLogResponse> part =
                call(
                        read.range(),
                        (service, keys) ->
                                SimulatedNodes.invoke(
                                        service::readLog, request.setRange(keys).build()),
                        ReadLogResponse::getError);
        ReadLogResponse page = part.response();
        boolean endedEarly = page.getPosition() == until && until < read.until();
        return new LogPage(
                part.range(),
                page.getRecordsList(),
                page.getPosition(),
                page.getMore() || endedEarly);
    }

    @Override
    public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
        BulkScanRequest.Builder request =
                BulkScanRequest.newBuilder().setAbove(above).setTombstones(tombstones);
        Part<BulkScanResponse> part =
                call(
                        range,
                        (service, keys) ->
                                SimulatedNodes.invoke(
                                        service::bulkScan, request.setRange(keys).build()),
                        BulkScanResponse::getError);
        List<ItemRecord> records = part.response().getRecordsList();
        int half = records.size() / 2;
        if (half > 0 && faultOneIn(2)) {
            Bytes next = ItemCodec.fromWire(records.get(half).getKey());
            return new ScanPage(
                    records.subList(0, half), Optional.of(new KeyRange(next, range.end())));
        }
        return new ScanPage(records, after(part.range(), range));
    }

    @Override
    public void fill(List<ItemRecord> records, Deadline deadline) {
        throw new UnsupportedOperationException("no simulation fills a table");
    }

    private static Optional<KeyRange> after(KeyRange part, KeyRange range) {
        return Optional.ofNullable(part.end())
                .filter(range::contains)
                .map(end -> new KeyRange(end, range.end()));
    }

    /// Calls the leader of the range's first key.
    private <R> Part<R> call(KeyRange range, Method<R> method, Function<R, StorageError> errorOf) {
        long untilNanos = simulation.nanoTime() + retryFor.toNanos();
        while (true) {
            beforeRequest(range);
            Optional<Part<R>> part =
                    controlPlane
                            .leader(range.start())
                            .flatMap(leader -> send(Route.to(leader), range, method, errorOf));
            if (part.isPresent()) {
                StorageError error = errorOf.apply(part.get().response());
                if (error.getCode() == 0) {
                    return part.get();
                }
                RequestFailure failure =
                        RequestFailure.of(ErrorCode.of(error.getCode()), error.getMessage());
                if (!RetryRules.mayRetry(failure, Idempotency.SAFE)) {
                    throw failure.toException();
                }
            }
            pause(untilNanos, "no leader served the request");
        }
    }

    private <R> Optional<Part<R>> send(
            Route route, KeyRange range, Method<R> method, Function<R, StorageError> errorOf) {
        KeyRange part = Objects.requireNonNull(range.intersection(route.range()));
        var keys = ClusterCodec.toWire(part);
        PartitionRange wire =
                PartitionRange.newBuilder()
                        .setPartition(route.ref())
                        .setStart(keys.getStart())
                        .setEnd(keys.getEnd())
                        .build();
        Call<R> call =
                new Call<>(
                        route.node(),
                        "bulk read",
                        true,
                        service -> method.call(service, wire),
                        errorOf);
        return simulation
                .await(network.send(call, ATTEMPT.toNanos()), SimulatedNodes.SOON)
                .map(response -> new Part<>(part, response));
    }

    private void pause(long untilNanos, String reason) {
        if (simulation.nanoTime() >= untilNanos) {
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, reason);
        }
        simulation.runFor(PAUSE);
    }
}
