package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.Expression;
import io.kvasir.client.IndexPartitionKey;
import io.kvasir.client.IndexSortKey;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PartitionKey;
import io.kvasir.client.PutItem;
import io.kvasir.client.RecordChange;
import io.kvasir.client.RecordChanges;
import io.kvasir.client.RecordTable;
import io.kvasir.client.SortKey;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.TransactionCanceledException;
import io.kvasir.client.VersionAttribute;
import io.kvasir.client.VersionConflictException;
import io.kvasir.client.mapping.MappingException;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.StreamView;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests of the Java client's typed tables.
@ExtendWith(Cluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class RecordTableIT {
    private static final LocalDate DAY = LocalDate.of(2030, 1, 1);

    record Product(
            @PartitionKey String sku,
            int stock,
            Optional<String> note,
            Set<String> tags,
            List<LocalDate> sales,
            @VersionAttribute long version) {
        static Product of(String sku, int stock, long version) {
            return new Product(sku, stock, Optional.empty(), Set.of(), null, version);
        }
    }

    record Reading(
            @PartitionKey long sensor,
            @SortKey LocalDate day,
            @IndexPartitionKey("by-site") String site,
            @IndexSortKey("by-site") int value) {}

    private final KvasirClient client;
    private final RecordTable<Product> products;
    private final RecordTable<Reading> readings;

    RecordTableIT(RunningCluster cluster) {
        client =
                KvasirClient.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .timeout(Duration.ofSeconds(60))
                        .build();
        products = client.table("typed-products", Product.class).strong();
        readings = client.table("typed-readings", Reading.class).strong();
        products.createWithStream(StreamView.NEW_AND_OLD_IMAGES);
        readings.create();
    }

    @AfterAll
    void close() {
        client.close();
    }

    @Test
    void readsQueriesAndDeletesByTypedKeys() {
        List<Reading> all =
                IntStream.range(0, 120)
                        .mapToObj(i -> new Reading(7, DAY.plusDays(i), "roof", -i))
                        .toList();
        assertThat(readings.putAll(all).unprocessed()).isEmpty();

        assertThat(readings.get(7, DAY)).contains(all.getFirst());
        assertThat(readings.query(7)).isEqualTo(all);
        assertThat(readings.partition(7).sortKeyBeginsWith("2030-02").stream()).hasSize(28);
        assertThat(readings.partition(7).sortKeyBetween(DAY, DAY.plusDays(1)).descending().stream())
                .containsExactly(all.get(1), all.get(0));
        assertThat(
                        readings
                                .partition(7)
                                .filter(Reading::value, "<", -1)
                                .filter(Reading::value, ">", -3)
                                .stream())
                .containsExactly(all.get(2));
        assertThat(readings.index("by-site", "roof").sortKey(">", -2).stream())
                .containsExactly(all.get(1), all.get(0));

        readings.delete(7, DAY);
        readings.delete(all.get(1));
        assertThat(readings.deleteAll(List.of(readings.key(7, DAY.plusDays(2)))).unprocessed())
                .isEmpty();
        assertThat(readings.getAll(all.reversed().stream().map(readings::keyOf).toList()))
                .isEqualTo(all.subList(3, 120).reversed());
    }

    @Test
    void updatesComponents() {
        products.put(Product.of("update", 2, 0));
        Product first =
                products.updating("update")
                        .add(Product::stock, -1)
                        .set(Product::note, Optional.of("fragile"))
                        .addAll(Product::tags, List.of("a", "b"))
                        .addAll(Product::sales, List.of(DAY))
                        .onlyIf(Product::stock, ">", 0)
                        .onlyIf(Product::stock, "<", 3)
                        .execute();
        assertThat(first)
                .isEqualTo(
                        new Product(
                                "update",
                                1,
                                Optional.of("fragile"),
                                Set.of("a", "b"),
                                List.of(DAY),
                                2));
        Product second =
                products.updating(first)
                        .set(Product::note, Optional.empty())
                        .removeAll(Product::tags, List.of("a"))
                        .addAll(Product::sales, List.of(DAY))
                        .execute();
        assertThat(second)
                .isEqualTo(
                        new Product(
                                "update", 1, Optional.empty(), Set.of("b"), List.of(DAY, DAY), 3));
        assertThat(products.getAll(List.of("none", "update", "update"))).containsExactly(second);
    }

    @Test
    void updateCreatesARecordOnlyOnRequest() {
        var update = products.updating("upsert").add(Product::stock, 5);
        assertThatThrownBy(update::execute).isExactlyInstanceOf(ConditionFailedException.class);
        assertThat(update.orCreate().execute()).isEqualTo(Product.of("upsert", 5, 1));
    }

    @Test
    void rejectsEveryWriteOfAStaleRecord() {
        Product stale = products.save(Product.of("stale", 1, 0));
        Product current = products.save(stale);
        Product other = Product.of("stale-other", 1, 0);
        TransactWrite transaction = TransactWrite.of().put(products.putting(other));
        var update = products.updating(stale).set(Product::stock, 9);
        List<Runnable> writes =
                List.of(
                        () -> products.put(stale),
                        () -> products.delete(stale),
                        update::execute,
                        () -> products.updating("stale").onlyIfVersion(1).execute(),
                        () -> client.transactWrite(transaction.put(products.putting(stale))),
                        () -> client.transactWrite(transaction.update(update.request())),
                        () -> client.transactWrite(transaction.delete(products.deleting(stale))),
                        () -> client.transactWrite(transaction.with(products.checking(stale))));
        for (Runnable write : writes) {
            assertThatExceptionOfType(VersionConflictException.class)
                    .isThrownBy(write::run)
                    .withMessageContaining("expected version 1, but the item has version 2")
                    .satisfies(conflict ->
                            assertThat(conflict.item().map(products.mapper()::fromItem))
                                    .contains(current));
        }
        assertThatExceptionOfType(VersionConflictException.class)
                .isThrownBy(() -> products.put(Product.of("stale", 1, 0)));
        assertThat(products.getAll(List.of("stale", other.sku()))).containsExactly(current);

        client.transactWrite(transaction.delete(products.deleting(current)));
        assertThatExceptionOfType(VersionConflictException.class)
                .isThrownBy(() -> products.put(current))
                .withMessageContaining("the item does not exist");
    }

    @Test
    void failureOfAnotherConditionIsNotAVersionConflict() {
        Product current = products.save(Product.of("condition", 1, 0));
        PutItem put = products.putting(current).onlyIf(Expression.exists("note"));
        PutItem resent = put.token("typed-rejected");
        assertThatThrownBy(() -> client.put(resent))
                .isExactlyInstanceOf(ConditionFailedException.class);
        assertThatThrownBy(() -> client.put(resent))
                .isExactlyInstanceOf(ConditionFailedException.class);
        assertThatThrownBy(() -> client.transactWrite(TransactWrite.of().put(put)))
                .isInstanceOf(TransactionCanceledException.class);
    }

    @Test
    void repeatedTokenIsNotAVersionConflict() {
        Product current = products.save(Product.of("token", 1, 0));
        var update =
                products.updating(current)
                        .add(Product::stock, 1)
                        .with(request -> request.token("typed-once"));
        assertThat(List.of(update.execute(), update.execute()))
                .containsOnly(Product.of("token", 2, 2));
    }

    @Test
    void adoptsAnItemWithoutVersion() {
        client.put(
                PutItem.into(
                        products.name(), products.key("old").with("stock", AttributeValue.of(3))));
        assertThat(products.save(products.get("old").orElseThrow()))
                .isEqualTo(Product.of("old", 3, 1));
    }

    @Test
    void streamsRecordsPastAnItemThatDoesNotFit() {
        try (RecordChanges<Product> changes = products.changes()) {
            client.put(PutItem.into(products.name(), products.key("watched")));
            Product saved = products.save(Product.of("watched", 1, 0));
            products.delete("watched");

            Iterator<RecordChange<Product>> each = changes.iterator();
            assertThatExceptionOfType(MappingException.class).isThrownBy(watched(each)::newRecord);
            assertThat(watched(each).newRecord()).contains(saved);
            RecordChange<Product> removal = watched(each);
            assertThat(removal.kind()).isEqualTo(ItemChange.Kind.REMOVE);
            assertThat(removal.oldRecord()).contains(saved);
            assertThat(removal.newRecord()).isEmpty();
        }
    }

    /// Skips the changes that other tests made shortly before the reader opened.
    private RecordChange<Product> watched(Iterator<RecordChange<Product>> changes) {
        RecordChange<Product> change = changes.next();
        return change.itemChange().key().equals(products.key("watched"))
                ? change
                : watched(changes);
    }
}
