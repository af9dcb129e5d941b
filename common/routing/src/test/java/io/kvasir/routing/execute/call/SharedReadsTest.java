package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.batch.BatchPacer;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.PartialThrottle;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.v1.Consistency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests of how identical reads share a call. The fake node reads when a call is sent, and responds
/// when the test says so.
class SharedReadsTest {
    private static final Partition PARTITION =
            new Partition(
                    new PartitionId(1), new Epoch(1), KeyRange.ALL, List.of(), Optional.empty());
    private static final StorageError THROTTLED =
            StorageError.newBuilder().setCode(ErrorCode.THROTTLED.number()).build();

    private record Sent(
            ReadRequest request,
            ReadResponse.Builder result,
            CompletableFuture<Attempt<ReadResponse>> reply) {
        void respond() {
            reply.complete(new Attempt.Responded<>(result.build()));
        }
    }

    private final List<Sent> sent = new ArrayList<>();
    private long nanos;
    private long storedVersion = 1;
    private final Deadline.Ticker clock =
            new Deadline.Ticker() {
                @Override
                public long nanoTime() {
                    return nanos;
                }
            };
    private final RequestBatcher<ReadRequest, ReadResponse> batcher =
            new RequestBatcher<>(
                    new ReadMerger(unwritten -> false),
                    (_, request, _) -> {
                        sent.add(new Sent(request, stored(request), new CompletableFuture<>()));
                        return RequestBatcherTest.call(sent.getLast().reply());
                    },
                    (_, _) -> {},
                    () -> nanos);

    static Stream<ReadRequest> hotReads() {
        return Stream.of(keys("a"), range("a"));
    }

    @ParameterizedTest
    @MethodSource("hotReads")
    void sendsIdenticalReadsOnceWithTheirCount(ReadRequest read) {
        var replies = together(Collections.nCopies(50, read));

        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().request()).isEqualTo(read.toBuilder().addCallers(50).build());
        sent.getFirst().respond();
        assertThat(responses(replies)).hasSize(50).containsOnly(stored(read).build());
    }

    @ParameterizedTest
    @MethodSource("hotReads")
    void readNeverJoinsACallInFlight(ReadRequest read) {
        var early = together(Collections.nCopies(BatchPacer.FEW_REQUESTS, read));
        storedVersion = 2;
        var late = List.of(send(read), send(read));

        sent.getFirst().respond();
        assertThat(late).noneMatch(CompletableFuture::isDone);
        sent.getLast().respond();

        assertThat(sent).hasSize(2);
        assertThat(responses(early)).allMatch(each -> each.getItems(0).getVersion() == 1);
        assertThat(responses(late)).allMatch(each -> each.getItems(0).getVersion() == 2);
    }

    @ParameterizedTest
    @MethodSource("hotReads")
    void expiredCallerFailsAloneAndIsNotCounted(ReadRequest read) {
        together(Collections.nCopies(BatchPacer.FEW_REQUESTS, read));
        var expiring =
                batcher.send(PARTITION, read, Deadline.after(1, TimeUnit.MILLISECONDS, clock));
        var waiting = List.of(send(read), send(read));
        nanos += TimeUnit.MILLISECONDS.toNanos(2);

        sent.getFirst().respond();
        sent.getLast().respond();

        assertThat(((Attempt.Failed<?>) expiring.getNow(null)).failure().code())
                .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
        assertThat(sent.getLast().request().getCallersList()).containsExactly(2);
        assertThat(responses(waiting)).hasSize(2);
    }

    @Test
    void eachCallerGetsItsOwnKeysInItsOwnOrder() {
        List<ReadRequest> reads = List.of(keys("a", "b"), keys("c", "a"), keys("b", "a", "d"));
        var replies = together(reads);

        assertThat(sent.getFirst().request().getKeys())
                .isEqualTo(keys("a", "b", "c", "d").getKeys());
        assertThat(sent.getFirst().request().getCallersList()).containsExactly(3, 2, 1, 1);
        sent.getFirst().respond();
        assertThat(responses(replies))
                .isEqualTo(reads.stream().map(read -> stored(read).build()).toList());
    }

    @Test
    void keyLimitAppliesToDistinctKeys() {
        together(
                IntStream.rangeClosed(0, 2 * ReadMerger.KEYS_MAX)
                        .mapToObj(i -> keys("k" + i / 2))
                        .toList());

        assertThat(sent.getFirst().request().getCallersList())
                .isEqualTo(Collections.nCopies(ReadMerger.KEYS_MAX, 2));
    }

    @Test
    void limitsTheCallersOfOneCall() {
        together(Collections.nCopies(1000, keys("a")));
        together(Collections.nCopies(1000, range("a")));

        assertThat(sent)
                .extracting(each -> each.request().getCallers(0))
                .containsOnly(
                        ReadMerger.KEY_CALLERS_MAX,
                        1000 % ReadMerger.KEY_CALLERS_MAX,
                        ReadMerger.RANGE_CALLERS_MAX);
    }

    @Test
    void differentRangeReadsAreNotShared() {
        ReadRequest.Builder limited = range("a").toBuilder();
        limited.getRangeBuilder().setLimit(1);
        List<ReadRequest> reads =
                List.of(
                        range("a"),
                        range("b"),
                        limited.build(),
                        range("a").toBuilder().setConsistency(Consistency.EVENTUAL).build());

        together(reads);

        assertThat(sent).extracting(Sent::request).containsExactlyInAnyOrderElementsOf(reads);
    }

    @Test
    void throttlesOnlyTheCallersOfAKeyThatWereNotAdmitted() {
        var replies = together(List.of(keys("a"), keys("b"), keys("b"), keys("a"), keys("b")));

        sent.getFirst().result().addPartialThrottles(admitting(2).setPosition(1));
        sent.getFirst().respond();

        assertThat(responses(replies))
                .extracting(each -> each.getItems(0).hasThrottled())
                .containsExactly(false, false, false, false, true);
    }

    @Test
    void throttlesOnlyTheCallersOfARangeThatWereNotAdmitted() {
        var replies = together(Collections.nCopies(3, range("a")));

        sent.getFirst().result().addPartialThrottles(admitting(1));
        sent.getFirst().respond();

        assertThat(responses(replies))
                .extracting(ReadResponse::hasError)
                .containsExactly(false, true, true);
    }

    private static PartialThrottle.Builder admitting(int callers) {
        return PartialThrottle.newBuilder().setAdmitted(callers).setError(THROTTLED);
    }

    /// Each item's content is its key.
    private ReadResponse.Builder stored(ReadRequest request) {
        ReadResponse.Builder response = ReadResponse.newBuilder();
        for (ByteString key :
                request.hasRange()
                        ? List.of(request.getRange().getStart())
                        : request.getKeys().getKeysList()) {
            response.addItems(StoredItem.newBuilder().setItem(key).setVersion(storedVersion));
        }
        return response;
    }

    private CompletableFuture<Attempt<ReadResponse>> send(ReadRequest read) {
        return batcher.send(PARTITION, read, Deadline.after(1, TimeUnit.HOURS, clock));
    }

    private List<CompletableFuture<Attempt<ReadResponse>>> together(List<ReadRequest> reads) {
        List<CompletableFuture<Attempt<ReadResponse>>> replies = new ArrayList<>();
        BatchScope.run(() -> reads.forEach(read -> replies.add(send(read))));
        return replies;
    }

    private static List<ReadResponse> responses(
            List<CompletableFuture<Attempt<ReadResponse>>> replies) {
        assertThat(replies).allMatch(CompletableFuture::isDone);
        return replies.stream()
                .map(reply -> ((Attempt.Responded<ReadResponse>) reply.join()).reply())
                .toList();
    }

    private static ReadRequest keys(String... keys) {
        ReadRequest.Builder read = ReadRequest.newBuilder().setConsistency(Consistency.STRONG);
        Stream.of(keys).map(ByteString::copyFromUtf8).forEach(read.getKeysBuilder()::addKeys);
        return read.build();
    }

    private static ReadRequest range(String start) {
        ReadRequest.Builder read = ReadRequest.newBuilder().setConsistency(Consistency.STRONG);
        read.getRangeBuilder().setStart(ByteString.copyFromUtf8(start));
        return read.build();
    }
}
