package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.internal.v1.Change;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShardPageTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final Bytes OURS =
            GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("50"));
    private static final KeyRange HELD = KeyRange.ofPrefix(OURS);
    private static final long COMPLETE = 1_000_000;

    private final Store store = new Store();

    private static final class Store implements StoreReader {
        private final TreeMap<Bytes, Bytes> records = new TreeMap<>();

        @Override
        public Lookup get(Bytes key, Tier tier) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            for (Map.Entry<Bytes, Bytes> each : records.tailMap(range.start()).entrySet()) {
                if (!range.contains(each.getKey())
                        || !visitor.visit(each.getKey(), each.getValue())) {
                    break;
                }
            }
            return ScanEnd.COMPLETE;
        }
    }

    private void change(long version, Bytes key, int stream) {
        StreamedChange change =
                new StreamedChange(
                        stream,
                        StreamedChange.Kind.REMOVE,
                        false,
                        Bytes.utf8("keys"),
                        Optional.empty(),
                        Optional.empty());
        Mutation.Put record =
                new ChangeRecord(key, version, List.of(), Optional.of(change)).mutation();
        store.records.put(record.key(), record.value());
    }

    private static Bytes ours(int number) {
        return OURS.concat(Bytes.ofHex("%04x".formatted(number)));
    }

    private Optional<ReadChangesResponse.Builder> read(
            ReadChangesRequest.Builder request, long closed, long trimmed, Tier tier) {
        return new ShardPage(
                        request.setKeyspace(TABLE.value()).setStream(1).build(),
                        new ShardSpan("s", Optional.empty(), HELD, 10, closed),
                        HELD,
                        trimmed,
                        tier)
                .read(store, tier, COMPLETE);
    }

    private static List<Long> versions(ReadChangesResponse.Builder page) {
        return page.getChangesList().stream().map(Change::getVersion).toList();
    }

    @Test
    void returnsOnlyChangesOfRequestedShard() {
        change(10, ours(1), 1);
        change(11, ours(1), 1);
        change(12, GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("51")), 1);
        change(13, ours(1), 2);
        change(14, ours(1), 1);
        change(15, ours(1), 1);
        ReadChangesRequest.Builder all = ReadChangesRequest.newBuilder();
        assertThat(versions(read(all, 14, 0, Tier.DISK).orElseThrow())).containsExactly(11L, 14L);
        assertThat(versions(read(all, 0, 12, Tier.DISK).orElseThrow())).containsExactly(14L, 15L);
    }

    /// A page may end between them.
    @Test
    void ordersChangesOfOneVersionByKey() {
        for (int i = 0; i < 5; i++) {
            change(20, ours(i), 1);
        }
        ReadChangesResponse.Builder first =
                read(ReadChangesRequest.newBuilder().setLimit(3), 0, 0, Tier.DISK).orElseThrow();
        assertThat(first.getMore()).isTrue();
        Change last = first.getChanges(2);
        ReadChangesResponse.Builder rest =
                read(
                                ReadChangesRequest.newBuilder()
                                        .setFrom(last.getVersion())
                                        .setAfterKey(last.getKey()),
                                0,
                                0,
                                Tier.DISK)
                        .orElseThrow();
        assertThat(rest.getChangesList())
                .extracting(Change::getKey)
                .containsExactly(Reader.bytes(ours(3)), Reader.bytes(ours(4)));
        assertThat(rest.getMore()).isFalse();
        assertThat(rest.getCompleteTo()).isEqualTo(COMPLETE);
    }

    @Test
    void doesNotReportProgressOverLaterChangesThatAMergeHasCopied() {
        Bytes neighbour = GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("51"));
        for (int i = 1; i <= 30_000; i++) {
            change(COMPLETE + i, neighbour, 1);
        }
        ReadChangesResponse.Builder page =
                read(ReadChangesRequest.newBuilder(), 0, 0, Tier.DISK).orElseThrow();
        assertThat(page.getCompleteTo()).isEqualTo(COMPLETE);
    }

    @Test
    void reportsProgressAfterSkippingManyChanges() {
        Bytes other = GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("51"));
        for (int i = 0; i < 30_000; i++) {
            change(100 + i / 2, other.concat(Bytes.ofHex("%02x".formatted(i % 2))), 1);
        }
        change(90_000, ours(1), 1);
        ReadChangesRequest.Builder request = ReadChangesRequest.newBuilder();
        assertThat(read(request, 0, 0, Tier.CACHE)).as("others wait for the thread").isEmpty();
        ReadChangesResponse.Builder page = read(request, 0, 0, Tier.DISK).orElseThrow();
        assertThat(page.getChangesList()).isEmpty();
        assertThat(page.getMore()).isFalse();
        assertThat(page.getCompleteTo()).isBetween(100L, 89_999L);
        request.setFrom(page.getCompleteTo() + 1);
        assertThat(versions(read(request, 0, 0, Tier.DISK).orElseThrow())).containsExactly(90_000L);
    }
}
