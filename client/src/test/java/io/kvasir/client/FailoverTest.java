package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvasir.client.transport.Failover;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.BatchWriteItemRequest;
import io.kvasir.proto.v1.BatchWriteItemResponse;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.GetItemResponse;
import io.kvasir.proto.v1.ReplyInfo;
import io.kvasir.proto.v1.WriteItemResponse;
import io.kvasir.routing.session.SessionToken;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailoverTest {
    private static final Item KEY = Item.of("id", AttributeValue.of("a"));
    private static final GetItem GET = GetItem.from("Table", KEY);
    private static final PutItem PUT = PutItem.into("Table", KEY);
    private static final BatchWrite BATCH =
            BatchWrite.of(List.of(new BatchWrite.Put("Table", KEY)));
    private static final GetItemResponse READ = GetItemResponse.getDefaultInstance();
    private static final WriteItemResponse WRITTEN = WriteItemResponse.getDefaultInstance();

    private final ScriptedTransport home = new ScriptedTransport();
    private final ScriptedTransport other = new ScriptedTransport();
    private final AtomicLong skippedSeconds = new AtomicLong();

    /// Each attempt in the home region takes one second, so its third failure marks it as down.
    private final KvasirClient client =
            KvasirClient.over(
                    ClientConfig.DEFAULT
                            .withTimeout(Duration.ofMinutes(1))
                            .withPauses(Duration.ofMillis(1), Duration.ofMillis(2)),
                    new Failover(
                            List.of(home, other),
                            Duration.ofSeconds(3),
                            () ->
                                    TimeUnit.SECONDS.toNanos(
                                            home.requests().size() + skippedSeconds.get())),
                    new Random(1));

    @AfterEach
    void close() {
        client.close();
    }

    private ScriptedTransport reject(int attempts) {
        for (int i = 0; i < attempts; i++) {
            home.lose(Status.Code.UNAVAILABLE, false);
        }
        return home;
    }

    @Test
    void staysThroughShortOutagesAndThrottling() {
        reject(2).fail(ErrorCode.THROTTLED);
        reject(2).respond(READ);
        client.get(GET);
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void failsOverAndReturnsAfterASuccessfulProbe() {
        reject(4).respond(WRITTEN);
        other.respond(WRITTEN);
        client.put(PUT);
        client.put(PUT);
        assertThat(home.requests()).hasSize(3);

        skippedSeconds.addAndGet(30);
        client.put(PUT);
        assertThat(home.requests()).hasSize(4);
        assertThat(client.activeRegion()).isEqualTo(1);

        skippedSeconds.addAndGet(30);
        client.put(PUT);
        assertThat(client.activeRegion()).isZero();
        assertThat(other.requests()).hasSize(3);
    }

    @Test
    void keepsAWriteWithAnUnknownOutcomeInItsRegion() {
        home.lose(Status.Code.UNAVAILABLE, true);
        reject(6).respond(WRITTEN);
        client.put(PUT);
        assertThat(home.requests()).hasSize(8);
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void keepsAnUnknownPartOfABatchInItsRegion() {
        home.respondWith(request -> {
            var response = BatchWriteItemResponse.newBuilder();
            response.addUnprocessedBuilder()
                    .setWrite(((BatchWriteItemRequest) request).getWrites(0))
                    .setError(Errors.toWire(RequestFailure.of(ErrorCode.OUTCOME_UNKNOWN, "lost")));
            return response.build();
        });
        reject(6).respond(BatchWriteItemResponse.getDefaultInstance());
        assertThat(client.batchWrite(BATCH).unprocessed()).isEmpty();
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void keepsOwnTokensAndAdministrationAtHome() {
        reject(3).respond(WRITTEN).fail(ErrorCode.TABLE_NOT_FOUND);
        other.respond(READ);
        client.get(GET);
        client.put(PUT.token("order-1"));
        assertThatThrownBy(() -> client.deleteTable("Table"))
                .isInstanceOf(TableNotFoundException.class);
        assertThat(other.requests()).hasSize(1);
    }

    @Test
    void carriesNoLogPositionBetweenRegions() {
        PartitionId partition = new PartitionId(1);
        ByteString atHome = SessionToken.of(partition, new Epoch(1), 7).toBytes();
        ByteString away = SessionToken.of(partition, new Epoch(1), 900).toBytes();
        Session session = Session.resume(atHome.toByteArray());
        reject(1);
        other.respond(
                READ.toBuilder().setInfo(ReplyInfo.newBuilder().setSessionToken(away)).build());

        client.get(GET.in(session));

        SessionToken sent =
                SessionToken.parse(
                        ((GetItemRequest) other.requests().getFirst())
                                .getOptions()
                                .getSessionToken());
        assertThat(sent.isEmpty()).isFalse();
        assertThat(sent.appliedIndexMin(partition)).isZero();
        assertThat(SessionToken.parse(session.tokenBytes()).appliedIndexMin(partition))
                .isEqualTo(7);
    }

    @Test
    void rejectsACache() {
        KvasirClient.Builder builder =
                KvasirClient.builder()
                        .cache(1 << 20, Duration.ofSeconds(1))
                        .failover(KvasirClient.builder());
        assertThatThrownBy(builder::build).hasMessageContaining("cache cannot be combined");
    }
}
