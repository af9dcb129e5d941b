package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Status;
import io.kvasir.client.mapping.MappingException;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.DeleteItemRequest;
import io.kvasir.proto.v1.WriteItemResponse;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of a typed table's validation and failures, without a cluster.
@Timeout(60)
class RecordTableTest {
    record Product(@PartitionKey String sku, int stock, @VersionAttribute Integer version) {}

    record Line(@PartitionKey String order, @SortKey int position) {}

    record Unannotated(String id) {}

    record TextVersion(@VersionAttribute String version) {}

    record TwoVersions(@VersionAttribute int one, @VersionAttribute int other) {}

    private static final Product LAMP = new Product("lamp", 1, 3);

    private final ScriptedTransport transport = new ScriptedTransport();
    private final KvasirClient client =
            KvasirClient.over(ClientConfig.DEFAULT, transport, new Random(1));
    private final RecordTable<Product> products = client.table("products", Product.class);
    private final RecordTable<Line> lines = client.table("lines", Line.class);

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void rejectsAKeyThatDoesNotFit() {
        assertRejected(
                () -> products.get(7),
                "Product.sku: expected java.lang.String, found java.lang.Integer");
        assertRejected(() -> products.get("a", "b"), "there is no sort key");
        assertRejected(() -> lines.delete("a"), "Line.position: the key needs a value");
        assertRejected(() -> lines.get("a", 1.5), "Line.position: expected N that fits int");
        assertRejected(() -> lines.get("a", 1L << 40), "Line.position: expected N that fits int");
        assertRejected(() -> lines.get(null, 1), "Line.order: the value is null");
        assertRejected(() -> products.partition("a").sortKey("<", 1), "has no sort key");
        assertRejected(() -> client.table("other", Unannotated.class).get("a"), "@PartitionKey");
    }

    @Test
    void rejectsAnUpdateThatDoesNotFit() {
        RecordUpdate<Product> update = products.updating("lamp");
        assertRejected(() -> update.set(Product::stock, "many"), "Product.stock: expected int");
        assertRejected(
                () -> update.add(Product::stock, 0.5), "Product.stock: expected N that fits int");
        assertRejected(() -> update.set(Product::stock, null), "a primitive cannot be removed");
        assertRejected(
                () -> update.set(Product::sku, "other"), "a key or version cannot be updated");
        assertRejected(() -> update.set(Product::version, 7), "a key or version cannot be updated");
        assertRejected(() -> update.set(product -> product.stock() + 1, 1), "a method reference");
        assertRejected(() -> update.set(Product::toString, "a"), "has no component toString");
    }

    @Test
    void rejectsAVersionThatCannotBeChecked() {
        assertRejected(() -> client.table("other", TextVersion.class), "a version must be a long");
        assertRejected(() -> client.table("other", TwoVersions.class), "only one component");
        assertRejected(() -> products.putAll(List.of(LAMP)), "a batch cannot check versions");
        assertRejected(
                () -> products.put(new Product("a", 1, Integer.MAX_VALUE)), "Product.version");
        assertRejected(
                () -> lines.updating("a", 1).onlyIfVersion(1),
                "no component with @VersionAttribute");
    }

    /// A retry without a token would conflict with the write's own first attempt.
    @Test
    void lostResponseIsNotAVersionConflict() {
        transport.lose(Status.Code.UNAVAILABLE, true).fail(ErrorCode.CONDITION_FAILED);
        try (KvasirClient tokenless =
                KvasirClient.over(ClientConfig.DEFAULT.withoutTokens(), transport, new Random(1))) {
            assertThatExceptionOfType(OutcomeUnknownException.class)
                    .isThrownBy(() -> tokenless.table("products", Product.class).save(LAMP));
        }
    }

    @Test
    void transactionThatIsCanceledAfterALostResponseStaysUnknown() {
        transport.lose(Status.Code.UNAVAILABLE, true).fail(ErrorCode.TRANSACTION_CANCELED);
        assertThatExceptionOfType(OutcomeUnknownException.class)
                .isThrownBy(
                        () -> client.transactWrite(TransactWrite.of().put(products.putting(LAMP))));
    }

    /// `Item` is itself a record, and an object.
    @Test
    void keyItemSelectsTheReleasedOverload() {
        transport.respond(WriteItemResponse.getDefaultInstance());
        Item key = Item.of("id", AttributeValue.of("a"));
        RecordTable<Unannotated> typed = client.table("other", Unannotated.class);
        RecordTable<?> wildcard = typed;

        assertThat(Stream.of(key).map(typed::delete).map(WriteResult::attributes)).hasSize(1);
        wildcard.delete(key);

        assertThat(transport.requests()).hasSize(2).hasOnlyElementsOfType(DeleteItemRequest.class);
    }

    private void assertRejected(ThrowingCallable call, String message) {
        assertThatExceptionOfType(MappingException.class)
                .isThrownBy(call)
                .withMessageContaining(message);
        assertThat(transport.requests()).isEmpty();
    }
}
