package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.ItemCodec;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of change streams with real routers over a fake cluster, in router and direct mode.
@Timeout(120)
class ChangesTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final String TABLE = FakeCluster.TABLE.name().value();

    private FakeCluster cluster;
    private FakeControlPlane controlPlane;
    private final List<Router> routers = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = new FakeCluster(1);
        controlPlane = new FakeControlPlane(cluster.update(1));
        startRouter();
    }

    private void startRouter() {
        Router router =
                Router.start(RouterConfig.of(List.of(controlPlane.address())).withPorts(0, 0, 0));
        routers.add(router);
        await().atMost(WAIT).until(() -> router.notReady().isEmpty());
    }

    @AfterEach
    void stop() {
        routers.forEach(Router::close);
        controlPlane.close();
        cluster.close();
    }

    private KvasirClient client(boolean direct) {
        KvasirClient.Builder builder = KvasirClient.builder().timeout(WAIT);
        return direct
                ? builder.endpoints(List.of(controlPlane.address())).direct().build()
                : builder.endpoints(routers.stream().map(Router::grpcAddress).toList()).build();
    }

    private static Item item(int number) {
        return Item.of("pk", AttributeValue.of("k" + number)).with("sk", AttributeValue.of(1));
    }

    private void change(int number) {
        Item item = item(number);
        cluster.stream()
                .change(Map.of(ItemKeys.ofItem(FakeCluster.TABLE, item), ItemCodec.toBytes(item)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deliversChangesInOrderAndResumesFromPosition(boolean direct) {
        change(0);
        try (KvasirClient client = client(direct)) {
            String position;
            try (Changes changes = client.changes(TABLE)) {
                change(1);
                change(2);
                Iterator<ItemChange> each = changes.iterator();
                assertThat(each.next().newItem()).contains(item(1));
                assertThat(each.next().newItem()).contains(item(2));
                position = changes.position();
            }
            change(3);
            try (Changes changes = client.changes(Watch.of(TABLE).after(position))) {
                assertThat(changes.iterator().next().key()).isEqualTo(item(3));
            }
            try (Changes changes = client.changes(Watch.of(TABLE).fromBeginning())) {
                assertThat(changes.iterator().next().key()).isEqualTo(item(0));
            }
        }
    }

    @Test
    void resumesThroughAnotherRouter() {
        startRouter();
        try (KvasirClient client = client(false)) {
            Changes changes = client.changes(TABLE);
            List<Item> found = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> end = changes.listen(change -> found.add(change.key()));
            change(1);
            await().atMost(WAIT).until(() -> found.size() == 1);
            // The client's first request went there.
            routers.getFirst().close();
            change(2);
            await().atMost(WAIT).until(() -> found.size() == 2);
            assertThat(found).containsExactly(item(1), item(2));
            changes.close();
            assertThat(end).succeedsWithin(WAIT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closeUnblocksWaitingReader(boolean direct) {
        try (KvasirClient client = client(direct)) {
            Changes changes = client.changes(TABLE);
            assertThat(changes.next(Duration.ofMillis(20))).isEmpty();
            CompletableFuture<Boolean> more =
                    CompletableFuture.supplyAsync(() -> changes.iterator().hasNext());
            changes.close();
            assertThat(more).succeedsWithin(WAIT).isEqualTo(false);
            assertThat(changes.isOver()).isTrue();
        }
    }

    @Test
    void rejectsTrimmedPositionImmediately() {
        change(1);
        String position;
        try (KvasirClient client = client(true);
                Changes changes = client.changes(Watch.of(TABLE).fromBeginning())) {
            assertThat(changes.iterator().next().key()).isEqualTo(item(1));
            position = changes.position();
        }
        change(2);
        cluster.stream().trim(Long.MAX_VALUE);
        try (KvasirClient client = client(true);
                Changes late = client.changes(Watch.of(TABLE).after(position))) {
            assertThatThrownBy(() -> late.next(WAIT))
                    .isInstanceOfSatisfying(
                            KvasirException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.TRIMMED));
            assertThatThrownBy(() -> client.changes(Watch.of(TABLE).after("!")))
                    .isInstanceOf(InvalidRequestException.class);
        }
    }
}
