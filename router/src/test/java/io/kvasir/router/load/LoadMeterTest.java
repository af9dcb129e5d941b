package io.kvasir.router.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.LoadDimension;
import io.kvasir.proto.v1.LoadRow;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.Guard;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadMeterTest {
    private static final Table TABLE = FakeCluster.TABLE;
    private static final DescribeLoadRequest KEYS =
            DescribeLoadRequest.newBuilder()
                    .setTable(TABLE.name().value())
                    .addBy(LoadDimension.BY_KEY_PREFIX)
                    .build();

    private final LoadMeter meter = new LoadMeter(_ -> Optional.of(TABLE));

    private CompletableFuture<?> send(DataRequest<?> request) {
        return meter.metering(
                        new DataPlane() {
                            @Override
                            public <R> CompletableFuture<R> execute(
                                    DataRequest<R> any, Caller caller) {
                                return CompletableFuture.failedFuture(
                                        new RequestFailedException(ErrorCode.UNAVAILABLE, "down"));
                            }
                        })
                .execute(
                        request,
                        new Caller(
                                "ann",
                                "Read",
                                Deadline.after(1, TimeUnit.HOURS),
                                new Guard.Open("192.0.2.1")));
    }

    private static Item key(String value) {
        return Item.of("pk", AttributeValue.of(value));
    }

    private static Query query(Optional<ByIndex> index, String condition, String value) {
        return new Query(
                TABLE.name(),
                index,
                condition,
                false,
                PageOptions.DEFAULT.withSubstitutions(
                        new Substitutions(Map.of(), Map.of(":k", AttributeValue.of(value)))));
    }

    @Test
    void countsForEachWatcherOnlyWhileItWatches() {
        GetItem get = new GetItem(TABLE.name(), key("a"), ReadOptions.EVENTUAL);
        var _ = send(get);
        var first =
                meter.watch(
                        LoadQuery.of(
                                DescribeLoadRequest.newBuilder()
                                        .addBy(LoadDimension.BY_USER)
                                        .addBy(LoadDimension.BY_ADDRESS)
                                        .build()));
        var _ = send(get);
        var second = meter.watch(LoadQuery.of(KEYS));
        var _ = send(get);
        LoadTally byCaller = first.end();
        var _ = send(get);
        var _ = send(get);

        assertThat(byCaller.rows(9))
                .extracting(
                        LoadRow::getUser,
                        LoadRow::getAddress,
                        LoadRow::getKeyPrefix,
                        row -> row.getFigures().getErrors())
                .containsExactly(tuple("ann", "192.0.2.1", "", 2.0));
        assertThat(second.end().rows(9))
                .extracting(
                        LoadRow::getUser,
                        LoadRow::getKeyPrefix,
                        row -> row.getFigures().getRequests())
                .containsExactly(tuple("", "a", 3.0));
    }

    @Test
    void showsOnlyTheKeysOfTheNamedTable() {
        var watch = meter.watch(LoadQuery.of(KEYS));
        var _ = send(query(Optional.empty(), "pk = :k", "queried"));
        var _ = send(query(Optional.empty(), "not a condition", "invalid"));
        var _ = send(query(Optional.of(new ByIndex("by-text", false)), "pk = :k", "of-an-index"));
        var _ =
                send(
                        new BatchGet(
                                List.of(
                                        new BatchGet.KeysOfTable(
                                                TABLE.name(),
                                                List.of(key("batched")),
                                                ReadOptions.EVENTUAL),
                                        new BatchGet.KeysOfTable(
                                                new TableName("other"),
                                                List.of(key("foreign")),
                                                ReadOptions.EVENTUAL))));

        assertThat(watch.end().rows(9))
                .extracting(LoadRow::getKeyPrefix, row -> row.getFigures().getRequests())
                .containsExactly(tuple("", 2.0), tuple("queried", 1.0), tuple("batched", 0.5));
    }

    @Test
    void limitsTheWatchers() {
        LoadQuery query = LoadQuery.of(KEYS);
        var watches =
                Stream.generate(() -> meter.watch(query)).limit(LoadMeter.WATCHES_MAX).toList();

        assertThatThrownBy(() -> meter.watch(query)).hasMessageContaining("16 watchers");
        var _ = watches.getFirst().end();
        assertThat(meter.watch(query).end().rows(1)).isEmpty();
    }

    @Test
    void rejectsKeysWithoutATableAndNamesLimits() {
        assertThatThrownBy(() -> LoadQuery.of(KEYS.toBuilder().clearTable().build()))
                .hasMessageContaining("name a table");
        assertThatThrownBy(() -> LoadQuery.of(KEYS.toBuilder().setDurationMs(-1).build()))
                .hasMessage("duration_ms is 4294967295; it must be 100 to 20000");
        assertThatThrownBy(() -> LoadQuery.of(KEYS.toBuilder().addByValue(99).build()))
                .hasMessageContaining("dimension");
    }
}
