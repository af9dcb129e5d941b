package io.kvasir.jobs.bulk;

import com.google.common.math.LongMath;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.WriteReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/// The item requests of one attempt. It binds them to the table's id, waits while they are
/// throttled, and keeps reads and writes each within the job's rate.
final class PacedRequests {
    private static final int READ_UNIT_BYTES = 4096;
    private static final int WAVES_PER_SECOND = 10;
    private static final int THROTTLED_ROUNDS_MAX = 10;
    private static final long THROTTLE_MILLIS_MIN = 100;
    private static final long THROTTLE_MILLIS_MAX = 60_000;

    private final BulkContext context;
    private final Lease lease;
    private final BulkState job;
    private final long unitsPerSecond;
    private final Semaphore turns;
    private final WaveSize waves = new WaveSize();
    private long nextWaveNanos;
    private long nextReadNanos;

    /// A request's reply, or the definite failure that its item caused.
    sealed interface Outcome<R> {
        record Done<R>(R reply) implements Outcome<R> {}

        record Rejected<R>(RequestFailure failure) implements Outcome<R> {}
    }

    /// @param turns shared by a router's jobs, and held only while requests are in flight
    PacedRequests(BulkContext context, Lease lease, BulkState job, Semaphore turns) {
        this.context = context;
        this.lease = lease;
        this.job = job;
        this.turns = turns;
        long limit =
                job.hasPut()
                        ? job.getPut().getMaxWriteUnits()
                        : SelectingRequest.of(job).maxUnits();
        this.unitsPerSecond = limit == 0 || job.getCancelled() ? Long.MAX_VALUE : limit;
        this.nextWaveNanos = context.nanos().getAsLong();
        this.nextReadNanos = nextWaveNanos;
    }

    /// The most writes that the rate allows in a period.
    long writesIn(long nanos) {
        return (long) (nanos / 1e9 * unitsPerSecond);
    }

    /// The pause that brings the reads so far within the rate.
    Duration readPause() {
        return Duration.ofNanos(Math.max(0, nextReadNanos - context.nanos().getAsLong()));
    }

    /// The bytes that the rate allows to read in a second.
    long readBytesPerSecond() {
        return LongMath.saturatedMultiply(unitsPerSecond, READ_UNIT_BYTES);
    }

    /// The time from which a read that begins now counts.
    long readStartNanos() {
        return context.nanos().getAsLong() + readPause().toNanos();
    }

    void countRead(long startNanos, long bytes) {
        long units = Math.ceilDiv(bytes, READ_UNIT_BYTES);
        nextReadNanos = startNanos + (long) (units * 1e9 / unitsPerSecond);
    }

    /// The most writes that may be in flight together.
    int waveWritesMax() {
        // A failed condition may return a whole item, so those waves stay small.
        int writes = job.getPut().getReportsConditions() ? WaveSize.WRITES_MIN : waves.writes();
        return Math.clamp(unitsPerSecond / WAVES_PER_SECOND, 1, writes);
    }

    String jobId() {
        return TransferRecords.publicId(lease.job());
    }

    /// Returns the idempotency token of a write, which is the same in every attempt.
    String token(String write) {
        return jobId() + write;
    }

    Page read(DataRequest<Page> request) throws InterruptedException {
        long start = readStartNanos();
        return switch (execute(List.of(request)).getFirst()) {
            case Outcome.Done<Page>(Page page) -> {
                countRead(start, page.scannedBytes());
                yield page;
            }
            case Outcome.Rejected<Page>(RequestFailure failure) ->
                    throw new BulkFailure("ValidationException", failure.message());
        };
    }

    /// Waits until a wave that the caller sends itself is within the rate.
    void awaitUnits(long units) throws InterruptedException {
        context.sleeper()
                .sleep(Duration.ofNanos(Math.max(0, nextWaveNanos - context.nanos().getAsLong())));
        nextWaveNanos = context.nanos().getAsLong() + (long) (units * 1e9 / unitsPerSecond);
    }

    /// @param wave writes of different items, each safe to repeat
    List<Outcome<WriteReply>> write(List<? extends DataRequest<WriteReply>> wave)
            throws InterruptedException {
        context.sleeper()
                .sleep(Duration.ofNanos(Math.max(0, nextWaveNanos - context.nanos().getAsLong())));
        long start = context.nanos().getAsLong();
        List<Outcome<WriteReply>> outcomes = execute(wave);
        waves.completed(wave.size(), context.nanos().getAsLong() - start);
        double units =
                outcomes.stream()
                        .mapToDouble(each ->
                                each instanceof Outcome.Done<WriteReply>(WriteReply reply)
                                        ? reply.units().total()
                                        : 1)
                        .sum();
        nextWaveNanos = start + (long) (units * 1e9 / unitsPerSecond);
        return outcomes;
    }

    /// @throws RequestFailedException if a request must be repeated by a later attempt
    private <R> List<Outcome<R>> execute(List<? extends DataRequest<R>> requests)
            throws InterruptedException {
        SortedMap<Integer, Outcome<R>> outcomes = new TreeMap<>();
        for (int idleRounds = 0; outcomes.size() < requests.size(); ) {
            int before = outcomes.size();
            Optional<RequestFailure> throttled;
            turns.acquire();
            try {
                throttled = round(requests, outcomes);
            } finally {
                turns.release();
            }
            if (throttled.isPresent()) {
                idleRounds = outcomes.size() > before ? 0 : idleRounds + 1;
                if (idleRounds == THROTTLED_ROUNDS_MAX) {
                    throw throttled.get().toException();
                }
                long millisMax = job.getCancelled() ? 2 * THROTTLE_MILLIS_MIN : THROTTLE_MILLIS_MAX;
                context.sleeper()
                        .sleep(
                                Duration.ofMillis(
                                        Math.clamp(
                                                throttled.get().retryAfter().toMillis(),
                                                THROTTLE_MILLIS_MIN,
                                                millisMax)));
            }
        }
        return List.copyOf(outcomes.values());
    }

    /// Sends the requests that have no outcome yet, and returns the failure of one that was
    /// throttled.
    private <R> Optional<RequestFailure> round(
            List<? extends DataRequest<R>> requests, Map<Integer, Outcome<R>> outcomes) {
        Caller caller = lease.caller().boundTo(job.getTableId());
        DataPlane data = job.hasUpdate() ? context.updated() : context.data();
        Map<Integer, CompletableFuture<R>> sent = new LinkedHashMap<>();
        BatchScope.run(() ->
                IntStream.range(0, requests.size())
                        .filter(i -> !outcomes.containsKey(i))
                        .forEach(i -> sent.put(i, data.execute(requests.get(i), caller))));
        DataPlane.await(
                CompletableFuture.allOf(sent.values().toArray(CompletableFuture<?>[]::new))
                        .handle((_, _) -> true));
        Optional<RequestFailure> throttled = Optional.empty();
        for (var each : sent.entrySet()) {
            try {
                outcomes.put(each.getKey(), new Outcome.Done<>(DataPlane.await(each.getValue())));
            } catch (RequestFailedException e) {
                if (e.code() == ErrorCode.THROTTLED) {
                    throttled = Optional.of(e.failure());
                } else if (isCausedByItem(e.failure())) {
                    outcomes.put(each.getKey(), new Outcome.Rejected<>(e.failure()));
                } else {
                    throw e;
                }
            }
        }
        return throttled;
    }

    private static boolean isCausedByItem(RequestFailure failure) {
        return switch (failure.code()) {
            case CONDITION_FAILED, INVALID_ARGUMENT, ITEM_TOO_LARGE -> true;
            // A full disk has the same code, and must only delay the job.
            case LIMIT_EXCEEDED -> failure.cause() == FailureCause.ENTRY_TOO_LARGE;
            default -> false;
        };
    }
}
