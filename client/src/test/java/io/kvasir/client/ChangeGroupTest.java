package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.SettleChangesResponse;
import io.kvasir.proto.v1.Settlement;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.TakeChangesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ChangeGroupTest {
    private static final Duration WAIT = Duration.ofMinutes(2);

    private final AtomicLong nanos = new AtomicLong();
    private final Router router = new Router();
    private final ChangeGroup member = new ChangeGroup(router, "T", "g", WAIT, nanos::get);

    private enum Renewal {
        GRANTED,
        REJECTED,
        UNANSWERED
    }

    /// A fake router that serves batches whose shard and receipt are 1, 2, 3 and so on.
    private final class Router implements BlockingCalls {
        final List<String> acknowledged = new CopyOnWriteArrayList<>();
        volatile Renewal renewal = Renewal.GRANTED;
        long takeSeconds;
        private int batches;

        @Override
        @SuppressWarnings("unchecked")
        public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Kind kind) {
            return (R)
                    (request instanceof TakeChangesRequest take
                            ? take(take)
                            : settle((SettleChangesRequest) request));
        }

        private TakeChangesResponse take(TakeChangesRequest request) {
            if (!request.getDone().isEmpty()) {
                acknowledged.add(request.getDone().toStringUtf8());
            }
            advance(takeSeconds);
            String batch = String.valueOf(++batches);
            var response =
                    TakeChangesResponse.newBuilder()
                            .setShardId(batch)
                            .setReceipt(ByteString.copyFromUtf8(batch));
            response.addChangesBuilder().setSequenceNumber(batch);
            return response.build();
        }

        private SettleChangesResponse settle(SettleChangesRequest request) {
            if (request.getSettlement() == Settlement.PROCESSED) {
                acknowledged.add(request.getReceipt().toStringUtf8());
            } else if (request.getSettlement() == Settlement.KEPT
                    && renewal == Renewal.UNANSWERED) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    throw new CompletionException(e);
                }
            }
            return SettleChangesResponse.newBuilder()
                    .setSettled(renewal == Renewal.GRANTED)
                    .build();
        }
    }

    @AfterEach
    void close() {
        member.close();
    }

    private void advance(long seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    /// Runs a handler that fails once, after `meanwhile`, and returns the two batches it received.
    private List<String> runFailingOnce(Runnable meanwhile) {
        List<String> received = new ArrayList<>();
        member.run(taken -> {
            received.add(taken.shardId());
            if (received.size() == 1) {
                meanwhile.run();
                throw new IllegalStateException("the handler failed");
            }
            Thread.currentThread().interrupt();
        });
        assertThat(Thread.interrupted()).isTrue();
        return received;
    }

    @Test
    void retriesABatchWhileItHoldsTheLease() {
        assertThat(runFailingOnce(() -> advance(8))).containsExactly("1", "1");
        assertThat(router.acknowledged).containsExactly("1");
    }

    @Test
    void abandonsABatchWhoseLeaseIsOverdue() {
        router.renewal = Renewal.UNANSWERED;
        assertThat(runFailingOnce(() -> advance(9))).containsExactly("1", "2");
        assertThat(router.acknowledged).containsExactly("2");
    }

    @Test
    void abandonsABatchWhoseRenewalIsRejected() {
        router.renewal = Renewal.REJECTED;
        List<String> received =
                runFailingOnce(() -> {
                    advance(3);
                    await().atMost(WAIT).until(() -> !member.holdsLease());
                });
        assertThat(received).containsExactly("1", "2");
        assertThat(router.acknowledged).containsExactly("2");
    }

    @Test
    void neverAcknowledgesAnAbandonedBatch() {
        router.renewal = Renewal.UNANSWERED;
        member.take();
        advance(9);
        assertThat(member.holdsLease()).isFalse();
        member.processed();
        assertThat(router.acknowledged).isEmpty();
    }

    @Test
    void confirmsTheLeaseAfterASlowResponse() {
        router.takeSeconds = 20;
        member.take();
        assertThat(member.holdsLease()).isTrue();
        router.renewal = Renewal.REJECTED;
        member.take();
        assertThat(member.holdsLease()).isFalse();
    }
}
