package io.kvasir.node.service;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.CapacityShare;
import io.kvasir.proto.internal.v1.KeyCount;
import io.kvasir.proto.internal.v1.KeyCounts;
import io.kvasir.proto.internal.v1.KeyspaceHotKeys;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.ContributorInsights;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests of the requests that count for hot keys. Reads are limited to 10 units.
class HotKeySamplingTest {
    private static final KeyspaceId TABLE = new KeyspaceId(1);
    private static final ContributorInsights ALL =
            ContributorInsights.INSIGHTS_ACCESSED_AND_THROTTLED_KEYS;
    private static final Bytes COLLECTION = GlobalKey.itemCollection(TABLE, Bytes.utf8("a\0\1"));
    private static final ByteString ITEM = ItemCodec.toWire(COLLECTION.concat(Bytes.utf8("\0\1")));

    private final CapacityMeters meters =
            new CapacityMeters(new SimpleMeterRegistry(), () -> 0, () -> {});
    private final CapacityGate gate = new CapacityGate(meters);

    @Test
    void countsEachCallerAsServedOrThrottled() {
        setMode(TABLE.value(), ALL);

        get(ITEM, 25);

        KeyspaceHotKeys keys = meters.reportHotKeys().getFirst();
        assertThat(keys.getAccessed()).isEqualTo(counts(10));
        assertThat(keys.getThrottled()).isEqualTo(counts(15));
        assertThat(meters.reportHotKeys()).isEmpty();
    }

    @Test
    void reportsOnlyWhatTheModeSelects() {
        setMode(TABLE.value(), ContributorInsights.INSIGHTS_DISABLED);
        get(ITEM, 5);
        assertThat(meters.reportHotKeys()).isEmpty();

        setMode(TABLE.value(), ContributorInsights.INSIGHTS_THROTTLED_KEYS);
        get(ITEM, 8);
        KeyspaceHotKeys keys = meters.reportHotKeys().getFirst();
        assertThat(keys.hasAccessed()).isFalse();
        assertThat(keys.getThrottled()).isEqualTo(counts(3));

        get(ITEM, 8);
        setMode(TABLE.value(), ContributorInsights.INSIGHTS_DISABLED);
        assertThat(meters.reportHotKeys()).isEmpty();
    }

    @Test
    void countsWritesThatOverloadThrottled() {
        setMode(TABLE.value(), ALL);
        WriteRequest.Builder request = WriteRequest.newBuilder();
        WriteResponse.Builder response = WriteResponse.newBuilder();
        for (int i = 0; i < 3; i++) {
            request.addOperationsBuilder().setKey(ITEM);
            response.addResultsBuilder();
        }
        response.getResultsBuilder(2).getErrorBuilder().setCode(ErrorCode.THROTTLED.number());

        gate.write(request.build(), _ -> completedFuture(response.build())).join();

        KeyspaceHotKeys keys = meters.reportHotKeys().getFirst();
        assertThat(keys.getAccessed()).isEqualTo(counts(2));
        assertThat(keys.getThrottled()).isEqualTo(counts(1));
    }

    @Test
    void queriesCountForTheirPartitionKeyAndScansNotAtAll() {
        setMode(TABLE.value(), ALL);
        KeyRange table = GlobalKey.keyspaceRange(TABLE);

        range(KeyRange.ofPrefix(COLLECTION));
        range(KeyRange.ofPrefix(COLLECTION.concat(Bytes.utf8("b"))));
        range(table);
        range(new KeyRange(ItemCodec.fromWire(ITEM), table.end()));

        KeyCounts accessed = meters.reportHotKeys().getFirst().getAccessed();
        assertThat(accessed.getRequests()).isEqualTo(2);
        assertThat(accessed.getItemsList()).isEmpty();
        assertThat(accessed.getPartitionKeysList())
                .extracting(KeyCount::getKey, KeyCount::getRequests)
                .containsExactly(tuple(ItemCodec.toWire(COLLECTION), 2L));
    }

    @Test
    void spreadsLargeReportsOverHeartbeats() {
        int tables = 50;
        for (int table = 1; table <= tables; table++) {
            setMode(table, ALL);
            for (int i = 0; i < 10; i++) {
                Bytes large = Bytes.utf8(i + "x".repeat(2000));
                get(ItemCodec.toWire(GlobalKey.itemCollection(new KeyspaceId(table), large)), 1);
            }
        }

        List<KeyspaceHotKeys> all = new ArrayList<>();
        for (int heartbeat = 0; heartbeat < tables; heartbeat++) {
            List<KeyspaceHotKeys> report = meters.reportHotKeys();
            assertThat(report.stream().mapToInt(KeyspaceHotKeys::getSerializedSize).sum())
                    .isLessThan(300_000);
            all.addAll(report);
        }

        assertThat(all)
                .extracting(KeyspaceHotKeys::getKeyspace)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, tables).boxed().toList());
    }

    private static KeyCounts counts(long requests) {
        KeyCount.Builder count = KeyCount.newBuilder().setRequests(requests);
        return KeyCounts.newBuilder()
                .setRequests(requests)
                .addItems(count.setKey(ITEM).build())
                .addPartitionKeys(count.setKey(ItemCodec.toWire(COLLECTION)).build())
                .build();
    }

    private void setMode(int keyspace, ContributorInsights mode) {
        KeyspaceShares.Builder shares =
                KeyspaceShares.newBuilder()
                        .setKeyspace(keyspace)
                        .setTable("table" + keyspace)
                        .setRead(
                                CapacityShare.newBuilder().setLimit(1).setRate(1).setEnforced(true))
                        .setInsights(mode);
        meters.accept(List.of(shares.build()));
    }

    private void get(ByteString key, int callers) {
        ReadRequest.Builder request =
                ReadRequest.newBuilder()
                        .setConsistency(Consistency.STRONG)
                        .setAdmission(ReadAdmission.EACH_KEY)
                        .addCallers(callers);
        request.getKeysBuilder().addKeys(key);
        read(request.build());
    }

    private void range(KeyRange range) {
        ReadRequest.Builder request = ReadRequest.newBuilder();
        request.getRangeBuilder()
                .setStart(ItemCodec.toWire(range.start()))
                .setEnd(ItemCodec.toWire(range.end()));
        read(request.build());
    }

    private void read(ReadRequest request) {
        var response = ReadResponse.newBuilder().addItems(StoredItem.getDefaultInstance());
        gate.read(request, _ -> completedFuture(response.build())).join();
    }
}
