package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.failure;
import static io.kvasir.routing.RoutingCoreFixture.item;
import static io.kvasir.routing.RoutingCoreFixture.key;
import static io.kvasir.routing.RoutingCoreFixture.put;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.RestoreSummary;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.control.TableCatalog;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class MapWatchTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir private Path directory;

    private FakeCluster cluster;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theMapOutlivesTheControlPlaneAndFollowsTheNextOne() {
        FakeControlPlane first = new FakeControlPlane(cluster.update(5));
        FakeControlPlane second = new FakeControlPlane(cluster.update(6));
        try (RoutingCore core = core(List.of(first.address(), second.address()))) {
            await().atMost(WAIT).until(() -> core.map().version() >= 5);
            first.close();
            await().atMost(WAIT).until(() -> core.map().version() == 6 && core.isWatching());
            second.close();
            await().atMost(WAIT).until(() -> !core.isWatching());
            DataPlane.await(core.data().put(put(item("a", 1, "x"), ""), within(5_000)));
            assertThat(core.notReady()).isEmpty();
        }
    }

    @Test
    void skipsALaggingControlPlaneButAcceptsARolledBackOne() {
        try (FakeControlPlane lagging = new FakeControlPlane(cluster.update(3));
                RoutingCore core = core(List.of(lagging.address()))) {
            await().atMost(WAIT).until(() -> core.map().version() == 3);
            core.cache().update(cluster.update(9));
            lagging.send(cluster.update(4));
            assertThat(lagging.watches()).isPositive();
            await().atMost(WAIT).until(() -> core.map().version() == 4);
            assertThat(lagging.watches()).as("it was refused first").isGreaterThan(1);
        }
    }

    @Test
    void rejectsTheMapOfAnotherCluster() {
        MapUpdate own = cluster.update(3).toBuilder().setCluster(7).build();
        try (FakeControlPlane plane = new FakeControlPlane(own);
                RoutingCore core = core(List.of(plane.address()))) {
            await().atMost(WAIT).until(() -> core.map().version() == 3);
            plane.send(cluster.update(4).toBuilder().setCluster(8).build());
            await().atMost(WAIT).until(() -> plane.watches() > 3);
            assertThat(core.map().version()).isEqualTo(3);
            assertThat(core.map().cluster()).isEqualTo(7);
            plane.send(own.toBuilder().setVersion(5).build());
            await().atMost(WAIT).until(() -> core.map().version() == 5);
        }
    }

    @Test
    void rejectsAnUpdateWithAGapAndKeepsThePreviousMap() {
        try (FakeControlPlane plane = new FakeControlPlane(cluster.update(3));
                RoutingCore core = core(List.of(plane.address()))) {
            await().atMost(WAIT).until(() -> core.map().version() == 3);
            MapUpdate broken = cluster.update(4);
            var range = broken.getPartitions(0).getRange().toBuilder();
            var gap =
                    broken.getPartitions(0).toBuilder()
                            .setRange(
                                    range.setEnd(com.google.protobuf.ByteString.copyFromUtf8("m")));
            plane.send(broken.toBuilder().setPartitions(0, gap).build());
            await().atMost(WAIT).until(() -> plane.watches() > 1);
            assertThat(core.map().version()).isEqualTo(3);
            plane.send(cluster.update(5));
            await().atMost(WAIT).until(() -> core.map().version() == 5);
        }
    }

    @Test
    void aRestartedCoreServesFromItsMapFileWithoutAControlPlane() throws Exception {
        Path file = directory.resolve("sub").resolve("map");
        try (FakeControlPlane plane = new FakeControlPlane(cluster.update(8));
                RoutingCore core = start(config(List.of(plane.address())).withMapFile(file))) {
            await().atMost(WAIT).until(() -> Files.exists(file));
            assertThat(core.map().version()).isEqualTo(8);
        }
        try (RoutingCore core = start(config(List.of("127.0.0.1:1")).withMapFile(file))) {
            assertThat(core.map().version()).isEqualTo(8);
            DataPlane.await(core.data().put(put(item("a", 1, "x"), ""), within(5_000)));
        }
        byte[] corrupt = Files.readAllBytes(file);
        corrupt[corrupt.length / 2] ^= 1;
        Files.write(file, corrupt);
        try (RoutingCore core = start(config(List.of("127.0.0.1:1")).withMapFile(file))) {
            assertThat(core.notReady()).isPresent();
        }
    }

    @Test
    void cachesLookupsOfNewAndAbsentTables() {
        try (FakeControlPlane plane = new FakeControlPlane(cluster.update(3));
                FakeControlPlane follower = new FakeControlPlane(cluster.update(3));
                RoutingCore core = core(List.of(follower.address(), plane.address()))) {
            await().atMost(WAIT).until(() -> core.map().isComplete());
            follower.follow(plane);
            Table made =
                    new Table(
                            new TableName("made-elsewhere"),
                            "t2",
                            KeyspaceId.ofCounter(2),
                            FakeCluster.TABLE.keySchema(),
                            Table.State.ACTIVE,
                            FakeCluster.TABLE.createdAt());
            plane.put(made);
            DataPlane.await(core.data().put(into(made.name()), within(5_000)));
            DataPlane.await(core.data().put(into(made.name()), within(5_000)));
            assertThat(plane.describes()).isEqualTo(1);
            TableName absent = new TableName("absent");
            assertThat(failure(core.data().put(into(absent), within(5_000))).code())
                    .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
            assertThat(plane.describes()).isEqualTo(2);
            // Absence is cached for a second, which a busy machine may exceed, so time is frozen.
            TableCatalog catalog = new TableCatalog(core.cache(), core.controlPlane(), () -> 0);
            for (int i = 0; i < 3; i++) {
                assertThat(failure(catalog.serving(absent, within(5_000).deadline())).code())
                        .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
            }
            assertThat(plane.describes()).isEqualTo(3);
        }
    }

    @Test
    void saysWhyAnExistingTableDoesNotServe() {
        try (FakeControlPlane plane = new FakeControlPlane(cluster.update(3));
                RoutingCore core = core(List.of(plane.address()))) {
            await().atMost(WAIT).until(() -> core.map().isComplete());
            Table created =
                    new Table(
                            new TableName("copy"),
                            "t2",
                            KeyspaceId.ofCounter(2),
                            FakeCluster.TABLE.keySchema(),
                            Table.State.CREATING,
                            FakeCluster.TABLE.createdAt());
            RestoreSummary source =
                    new RestoreSummary("source", "t1", Optional.empty(), created.createdAt());
            Table restored = created.withManaged(created.managed().withRestoreSummary(source));
            Map.of(
                            "created",
                            created,
                            "restored",
                            restored,
                            "deleted",
                            restored.in(Table.State.DELETING))
                    .forEach((verb, table) -> {
                        plane.put(table);
                        RequestFailure failure =
                                failure(core.data().put(into(table.name()), within(5_000)));
                        assertThat(failure.code()).isEqualTo(ErrorCode.TABLE_NOT_FOUND);
                        assertThat(failure.message()).startsWith("table copy is being " + verb);
                    });
        }
    }

    /// The router's map still has the deleted table, which the nodes know is gone.
    @Test
    void findsATableRecreatedUnderTheSameName() {
        try (FakeControlPlane plane = new FakeControlPlane(cluster.update(3));
                RoutingCore core = core(List.of(plane.address()))) {
            await().atMost(WAIT).until(() -> core.map().isComplete());
            Table old = FakeCluster.TABLE;
            cluster.drop(old.keyspace());
            assertThat(failure(core.data().get(read("a"), within(5_000))).code())
                    .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
            plane.put(
                    new Table(
                            old.name(),
                            "t2",
                            KeyspaceId.ofCounter(2),
                            old.keySchema(),
                            Table.State.ACTIVE,
                            old.createdAt()));
            core.cache().update(cluster.update(4));
            assertThat(
                            failure(
                                            core.data()
                                                    .put(
                                                            into(old.name()),
                                                            within(5_000).boundTo(old.id())))
                                    .code())
                    .as("a caller that is bound to the old table")
                    .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
            core.cache().update(cluster.update(5));
            DataPlane.await(core.data().put(into(old.name()), within(5_000)));
            core.cache().update(cluster.update(6));
            assertThat(DataPlane.await(core.data().get(read("a"), within(5_000))).item())
                    .isPresent();
        }
    }

    private static GetItem read(String partition) {
        return new GetItem(FakeCluster.TABLE.name(), key(partition, 1), ReadOptions.STRONG);
    }

    @Test
    void lookupOfAnUnknownTableIsUnavailableWithoutAControlPlane() {
        try (RoutingCore core = core(List.of("127.0.0.1:1"))) {
            core.cache().update(cluster.update(1));
            PutItem put = into(new TableName("absent"));
            assertThat(failure(core.data().put(put, within(2_000))).code())
                    .isEqualTo(ErrorCode.UNAVAILABLE);
        }
    }

    private static PutItem into(TableName table) {
        return new PutItem(table, EncodedItem.of(item("a", 1, "x")), WriteOptions.DEFAULT);
    }

    private static RoutingCore core(List<String> controlPlanes) {
        return start(config(controlPlanes));
    }

    private static RoutingCore start(RoutingConfig config) {
        return RoutingCore.start(config, RoutingEvents.NONE);
    }

    private static RoutingConfig config(List<String> controlPlanes) {
        return new RoutingConfig(
                controlPlanes,
                Optional.empty(),
                "",
                RoutingCoreFixture.CONFIG.backoff(),
                AttemptTimeouts.DEFAULT);
    }
}
