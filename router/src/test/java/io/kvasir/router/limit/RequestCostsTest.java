package io.kvasir.router.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.router.limit.RequestCosts.Shape;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestCostsTest {
    private static final TableName TABLE = new TableName("Orders");
    private static final EncodedItem LARGE =
            EncodedItem.of(Item.of("v", AttributeValue.of("x".repeat(400_000))));

    private final RequestCosts costs = new RequestCosts();

    private long estimate(DataRequest<?> request) {
        return costs.estimate(Shape.of(TABLE, request), request);
    }

    private <T> void respond(int times, DataRequest<T> request, T reply) {
        for (int i = 0; i < times; i++) {
            costs.record(Shape.of(TABLE, request), estimate(request), reply);
        }
    }

    private static Query query(int limit) {
        return new Query(TABLE, "k = :k", false, PageOptions.DEFAULT.withLimit(limit));
    }

    private static Page filteredPage(long scannedBytes) {
        return new Page(List.of(), 0, 1, scannedBytes, Optional.empty(), ReplyInfo.NONE);
    }

    @Test
    void batchCostsTheItemsThatItCarries() {
        var put = new BatchWrite.Entry(TABLE, new BatchWrite.Write.Put(LARGE), "");
        var delete = new BatchWrite.Entry(TABLE, new BatchWrite.Write.Delete(Item.EMPTY), "");

        assertThat(estimate(new BatchWrite(List.of(put, delete, put), false)))
                .isBetween(800_000L, 800_100L);
    }

    @Test
    void queryCostsWhatThoseWithASimilarLimitLatelyRead() {
        respond(50, query(1000), filteredPage(1_000_000));
        assertThat(estimate(query(900))).isBetween(990_000L, 1_000_000L);
        assertThat(estimate(query(20))).isZero();

        respond(50, query(1000), filteredPage(100));
        assertThat(estimate(query(1000))).isZero();
    }

    @Test
    void updateCostsTheItemThatItRewrites() {
        UpdateItem update = new UpdateItem(TABLE, Item.EMPTY, "REMOVE a", WriteOptions.DEFAULT);

        respond(
                50,
                update,
                new WriteReply(Optional.empty(), new ReplyInfo(ReplyInfo.NONE.session(), 0, 150)));

        assertThat(estimate(update)).isBetween(149 * 1024L, 150 * 1024L);
    }

    @Test
    void getCostsItsItemBeforeTheProjection() {
        GetItem get = new GetItem(TABLE, Item.EMPTY, ReadOptions.STRONG);

        respond(
                50,
                get,
                new GetReply(
                        Optional.of(EncodedItem.of(Item.EMPTY)),
                        new ReplyInfo(ReplyInfo.NONE.session(), 0, 100)));

        assertThat(estimate(get)).isBetween(400_000L, 409_600L);
    }

    @Test
    void queriesOfMixedSizesCountAsSmallButScansDoNot() {
        Scan scan = new Scan(TABLE, PageOptions.DEFAULT);
        for (int i = 0; i < 100; i++) {
            Page page = filteredPage(i % 3 == 2 ? 100 : 1_000_000);
            respond(1, query(0), page);
            respond(1, scan, page);

            assertThat(estimate(query(0))).isZero();
            assertThat(estimate(scan)).isGreaterThan(100_000);
        }
    }
}
