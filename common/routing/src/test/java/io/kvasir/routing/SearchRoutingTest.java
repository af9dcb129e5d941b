package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.failure;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.Nearest;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SearchRoutingTest {
    private static final Index INDEX =
            new Index(
                            "near",
                            Index.Scope.GLOBAL,
                            2,
                            KeyspaceId.ofCounter(3),
                            List.of(),
                            List.of(),
                            IndexProjection.ALL,
                            Capacity.OnDemand.UNLIMITED,
                            Index.State.ACTIVE)
                    .with(new VectorDefinition("e", 1, DistanceFunction.EUCLIDEAN, List.of()));

    private final FakeCluster cluster = new FakeCluster(1);
    private final RoutingCore core = RoutingCoreFixture.core(cluster);

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    private CompletableFuture<SearchReply> search(
            int partitions, int topK, long millis, Function<RangeRead, ReadResponse.Builder> node) {
        for (int i = 1; i < partitions; i++) {
            cluster.split(GlobalKey.segmentRange(INDEX.keyspace(), i, partitions).start(), i + 1);
        }
        var table = ClusterCodec.toWire(FakeCluster.TABLE.with(List.of(INDEX)));
        core.cache().update(cluster.update(2).toBuilder().setTables(0, table).build());
        cluster.node(1).onRead(read -> node.apply(read.getRange()).build());
        var request =
                new SearchVectors(
                        FakeCluster.TABLE.name(),
                        INDEX.name(),
                        PackedVector.of(0),
                        topK,
                        "",
                        "",
                        Substitutions.NONE,
                        ReadOptions.EVENTUAL);
        return core.data().execute(request, within(millis));
    }

    private static ReadResponse.Builder match(RangeRead read, double score, String text) {
        ReadResponse.Builder slice = ReadResponse.newBuilder().setScannedCount(1);
        slice.addMatchesBuilder()
                .setKey(read.getStart())
                .setScore(score)
                .setItem(EncodedItem.of(Item.of("text", AttributeValue.of(text))).bytes());
        return slice;
    }

    @Test
    void mergesMorePartitionsThanItReadsAtOnce() {
        AtomicInteger score = new AtomicInteger(40);

        SearchReply reply =
                DataPlane.await(
                        search(40, 3, 30_000, read -> match(read, score.getAndDecrement(), "")));

        assertThat(reply.scannedCount()).isEqualTo(40);
        assertThat(reply.matches()).map(Nearest.Match::score).containsExactly(1.0, 2.0, 3.0);
        assertThat(cluster.node(1).reads())
                .anyMatch(read -> read.getRange().getSearch().hasThreshold());
    }

    @Test
    void endlessSearchStopsAtItsDeadline() {
        ByteString further = ByteString.copyFromUtf8("x");

        var endless =
                search(
                        1,
                        1,
                        500,
                        read -> match(read, 1, "").setLastKey(read.getStart().concat(further)));

        assertThat(failure(endless).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }

    @Test
    void rejectsResultsAboveTheSizeLimit() {
        String text = "x".repeat(390_000);

        var large = search(50, 50, 30_000, read -> match(read, 1, text));

        assertThat(failure(large).message()).contains("the limit is 16777216");
    }
}
