package io.kvasir.sdk.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.sdk.reference.Request.Returned;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReferenceStoreTest {
    private final SequencedMap<String, KeySchema> tables = new LinkedHashMap<>();

    ReferenceStoreTest() {
        tables.put("plain", KeySchema.of("id", KeyType.S));
        tables.put("sorted", KeySchema.of("id", KeyType.S, "at", KeyType.N));
        tables.put("binary", KeySchema.of("id", KeyType.B, "at", KeyType.B));
    }

    @Test
    void updateEvaluatesAgainstOriginalItem() {
        ReferenceStore store = store();
        store.perform(put(Item.of("id", AttributeValue.of("k")).with("a", AttributeValue.of(1))));
        Update swap =
                new Update(
                        List.of(
                                new Update.Action.Set(
                                        Path.of("a"),
                                        new Update.Source.Literal(AttributeValue.of(5))),
                                new Update.Action.Set(
                                        Path.of("b"), new Update.Source.Copy(Path.of("a")))));
        Response response =
                store.perform(
                        new Request.Modify(
                                "plain",
                                Item.of("id", AttributeValue.of("k")),
                                swap,
                                Optional.empty(),
                                Returned.UPDATED_NEW,
                                false));
        assertThat(response)
                .isEqualTo(
                        new Response.One(
                                Optional.of(
                                        Item.of("a", AttributeValue.of(5))
                                                .with("b", AttributeValue.of(1)))));
    }

    @Test
    void transactionWithFailedConditionHasNoEffect() {
        ReferenceStore store = store();
        Item first = Item.of("id", AttributeValue.of("k"));
        Request.Put blocked =
                new Request.Put(
                        "plain",
                        Item.of("id", AttributeValue.of("kk")),
                        Optional.of(new Condition.Exists(Path.of("a"))),
                        Returned.NONE,
                        false);
        assertThat(store.perform(new Request.TransactWrite(List.of(put(first), blocked))))
                .isEqualTo(
                        new Response.Canceled(
                                List.of(
                                        Optional.empty(),
                                        Optional.of(ErrorCode.CONDITION_FAILED))));
        assertThat(store.perform(new Request.Get("plain", first, true)))
                .isEqualTo(new Response.One(Optional.empty()));
    }

    @Test
    void seededRunIsDeterministicAndCoversResponseTypes() {
        assertThat(responses(7)).isEqualTo(responses(7));
        assertThat(responses(7).stream().map(Response::getClass).distinct())
                .containsExactlyInAnyOrder(
                        Response.One.class,
                        Response.Page.class,
                        Response.Many.class,
                        Response.Each.class,
                        Response.Rejected.class,
                        Response.Canceled.class);
        assertThat(
                        responses(7).stream()
                                .filter(Response.Rejected.class::isInstance)
                                .map(response -> ((Response.Rejected) response).code())
                                .distinct())
                .contains(
                        ErrorCode.INVALID_ARGUMENT,
                        ErrorCode.CONDITION_FAILED,
                        ErrorCode.TABLE_NOT_FOUND);
    }

    private List<Response> responses(long seed) {
        ReferenceStore store = store();
        OperationGenerator operations = new OperationGenerator(new SplittableRandom(seed), tables);
        List<Response> responses = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            responses.add(store.perform(operations.next()));
        }
        return responses;
    }

    private ReferenceStore store() {
        ReferenceStore store = new ReferenceStore();
        tables.forEach(store::createTable);
        return store;
    }

    private static Request.Put put(Item item) {
        return new Request.Put("plain", item, Optional.empty(), Returned.NONE, false);
    }
}
