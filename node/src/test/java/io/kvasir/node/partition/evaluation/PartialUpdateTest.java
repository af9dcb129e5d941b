package io.kvasir.node.partition.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.PathStep;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.expression.UpdateResult;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.WriteEvaluator.Evaluation;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.PathSelection;
import io.kvasir.proto.StoredForm;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.ValueGenerator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A comparison of updates of encoded items with updates of whole decoded items.
class PartialUpdateTest {
    private static final Bytes KEY =
            GlobalKey.of(new KeyspaceId(0x50000000), Bytes.utf8("p"), Bytes.EMPTY);
    private static final Bytes STORE_KEY = Space.ITEM.key(KEY);
    private static final int PLAIN_BYTES_MAX = 128 * 1024;
    private static final AttributeValue HUGE = AttributeValue.of(Decimal.parse("1E125"));
    private static final List<String> UPDATES =
            List.of(
                    "SET a0 = :v",
                    "SET z = :v, a1 = a0, a0 = a1",
                    "SET z = :v, y = if_not_exists(a2, :v) REMOVE a3",
                    "SET a1.m1 = :v",
                    "SET a2[1] = :v REMOVE a2[0]",
                    "SET a3 = list_append(a2, a2)",
                    "SET a4 = a0 + a0",
                    "REMOVE a0, a5");
    private static final List<String> NESTED_UPDATES =
            List.of(
                    "SET %s = :v",
                    "SET %s = %s",
                    "SET %s = :v, %s = :v",
                    "SET %s = :v REMOVE %s",
                    "SET %s = if_not_exists(%s, :v) REMOVE %s",
                    "SET %s = list_append(%s, %s)",
                    "REMOVE %s",
                    "REMOVE %s, %s, %s");

    @Test
    void matchesUpdateOfWholeItem() {
        Seeds.each(
                200,
                seed -> {
                    ValueGenerator values = new ValueGenerator(seed.random("item"));
                    Item item = values.item(4, 3);
                    for (String update : UPDATES) {
                        item = checkedUpdate(item, update, values.value(2));
                    }
                });
    }

    @Test
    void matchesWholeItemAtRandomPaths() {
        Seeds.each(
                300,
                seed -> {
                    RandomGenerator random = seed.random("item");
                    ValueGenerator values = new ValueGenerator(random);
                    Item item = Item.of("d", tree(random, 3));
                    for (int i = 0; i < 30; i++) {
                        Object[] paths =
                                Stream.generate(() -> path(random, item)).limit(3).toArray();
                        String update =
                                NESTED_UPDATES.get(i % NESTED_UPDATES.size()).formatted(paths);
                        Throwable invalid = catchThrowable(() -> bound(update, HUGE));
                        if (invalid != null) {
                            assertThat(invalid).hasMessageContaining("Two document paths");
                            continue;
                        }
                        BoundCondition condition =
                                ConditionExpression.parse(
                                                "attribute_exists(%s) OR size(%s) > size(d.x)"
                                                        .formatted(
                                                                path(random, item),
                                                                path(random, item)))
                                        .bind(Substitutions.none());
                        Item partial =
                                PathSelection.of(condition.paths())
                                        .decode(ItemCodec.fromWire(StoredForm.of(item)));
                        condition
                                .paths()
                                .forEach(path ->
                                        assertThat(path.in(partial)).isEqualTo(path.in(item)));
                        checkedUpdate(
                                item,
                                update,
                                values.value(1),
                                Optional.of(condition)
                                        .filter(holds -> random.nextBoolean() && holds.test(item)));
                    }
                });
    }

    private static AttributeValue tree(RandomGenerator random, int depth) {
        if (depth == 0) {
            return new ValueGenerator(random).value(0);
        }
        SequencedMap<String, AttributeValue> entries = new LinkedHashMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            entries.put("m" + (i - 1), tree(random, depth - 1));
        }
        return random.nextBoolean()
                ? new AttributeValue.MapValue(entries)
                : new AttributeValue.ListValue(List.copyOf(entries.values()));
    }

    /// Returns a path that mostly follows the item's structure, and sometimes leaves it.
    private static String path(RandomGenerator random, Item item) {
        List<PathStep> steps = new ArrayList<>(Path.of("d").steps());
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            boolean isList = new Path(steps).in(item) instanceof AttributeValue.ListValue;
            int at = random.nextInt(4);
            steps.add(
                    isList || random.nextInt(20) == 0
                            ? new PathStep.Index(at)
                            : new PathStep.Attribute("m" + at));
        }
        return new Path(steps).toString();
    }

    @Test
    void decodesOnlyNamedElements() {
        var list = ItemCodec.toWire(numbers(3)).toBuilder();
        list.getLBuilder().getElementsBuilder(0).setN("undecodable");
        var item = io.kvasir.proto.v1.Item.newBuilder().putAttributes("l", list.build());

        Evaluation evaluation =
                evaluate(
                        item.build().toByteString(),
                        20,
                        bound("REMOVE l[1]", HUGE),
                        Optional.empty());

        list.getLBuilder().removeElements(1);
        assertThat(ItemCodec.toWire(written(evaluation).attributes()))
                .isEqualTo(item.putAttributes("l", list.build()).build().toByteString());
    }

    /// The stored item is small, of medium size or large, with either notation.
    @Test
    @Tag("long")
    void crossesNotationThresholdsInBothDirections() {
        List<AttributeValue> values =
                List.of(
                        HUGE,
                        binary(7_000),
                        numbers(900),
                        numbers(1_100),
                        binary(140_000),
                        numbers(15_000));
        Item item = Item.of("copied", numbers(3));
        for (AttributeValue from : values) {
            for (AttributeValue to : values) {
                checkedUpdate(item.with("a", from), "SET a = :v", to);
                checkedUpdate(
                        item.with("a", new AttributeValue.ListValue(List.of(HUGE, from, HUGE))),
                        "SET a[1] = :v",
                        to);
            }
            checkedUpdate(item.with("a", from), "ADD n :v", HUGE);
            checkedUpdate(item.with("a", from), "REMOVE a", HUGE);
        }
    }

    @Test
    void changesNotationAtTheExactSize() {
        Item item = Item.of("copied", HUGE).with("a", binary(100_000));
        int fitting = 100_000 + PLAIN_BYTES_MAX - ItemCodec.toBytes(item).size();
        for (int excess : List.of(0, 1, 0, 200, 1, 200, 0, -1)) {
            item = checkedUpdate(item, "SET a = :v", binary(fitting + excess));
            assertThat(StoredForm.of(item).size() < ItemCodec.toBytes(item).size())
                    .isEqualTo(excess > 0);
        }
    }

    @Test
    void shortensLargeItemThatWasStoredPlain() {
        Item item = Item.of("copied", numbers(2_000));
        Evaluation evaluation =
                evaluate(
                        ItemCodec.toBytes(item),
                        ItemSize.of(item),
                        bound("ADD n :v", HUGE),
                        Optional.empty());
        assertThat(
                        ItemCodec.toWire(written(evaluation).attributes())
                                .equals(StoredForm.of(item.with("n", HUGE))))
                .isTrue();
    }

    @Test
    void countsCopiedAttributesTowardTheSizeLimit() {
        Item item = Item.of("a", binary(Limits.ITEM_BYTES_MAX - 10));
        assertThat(checkedUpdate(item, "SET b = :v", binary(8)).get("b")).isNotNull();
        assertThat(checkedUpdate(item, "SET b = :v", binary(9)).get("b")).isNull();
    }

    @Test
    void correctsImpossibleStoredSize() {
        Item item = Item.of("n", HUGE).with("copied", binary(1_000));

        Evaluation evaluation =
                evaluate(StoredForm.of(item), 1, bound("ADD n :v", HUGE), Optional.empty());

        assertThat(written(evaluation).sizeBytes()).isEqualTo(ItemSize.of(item));
    }

    @Test
    void decodesOnlyNamedAttributes() {
        var undecodable = io.kvasir.proto.v1.AttributeValue.newBuilder().setN("x").build();
        ByteString item =
                ItemCodec.toWire(Item.of("tested", HUGE)).toBuilder()
                        .putAttributes("other", undecodable)
                        .build()
                        .toByteString();
        BoundCondition condition =
                ConditionExpression.parse("attribute_exists(tested)").bind(Substitutions.none());

        Evaluation evaluation = evaluate(item, 20, bound("ADD n :v", HUGE), Optional.of(condition));

        assertThat(written(evaluation).attributes())
                .isEqualTo(ItemCodec.fromWire(item.concat(ItemCodec.toBytes(Item.of("n", HUGE)))));
    }

    /// @return the item afterwards
    private static Item checkedUpdate(Item item, String expression, AttributeValue value) {
        return checkedUpdate(item, expression, value, Optional.empty());
    }

    private static Item checkedUpdate(
            Item item,
            String expression,
            AttributeValue value,
            Optional<BoundCondition> condition) {
        BoundUpdate update = bound(expression, value);
        Evaluation evaluation = evaluate(StoredForm.of(item), ItemSize.of(item), update, condition);
        if (evaluation.outcome() instanceof WriteOutcome.Failed failed) {
            assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
            assertThatThrownBy(() -> update.apply(item)).hasMessage(failed.message());
            return item;
        }
        UpdateResult expected = update.apply(item);
        StoredItem written = written(evaluation);
        assertThat(written.sizeBytes()).isEqualTo(ItemSize.of(expected.item()));
        assertThat(ItemCodec.toWire(written.attributes()).equals(StoredForm.of(expected.item())))
                .as(expression)
                .isTrue();
        assertThat(returned(evaluation)).isEqualTo(expected.updatedOld(item));
        assertThat(
                        returned(
                                evaluate(
                                        StoredForm.of(item),
                                        ItemSize.of(item),
                                        update,
                                        condition,
                                        ReturnedAttributes.UPDATED_NEW)))
                .isEqualTo(expected.updatedNew());
        return expected.item();
    }

    private static Item returned(Evaluation evaluation) {
        return ItemCodec.fromBytes(
                ItemCodec.toWire(
                        ((WriteOutcome.Done) evaluation.outcome())
                                .attributes()
                                .orElse(Bytes.EMPTY)));
    }

    private static BoundUpdate bound(String expression, AttributeValue value) {
        return UpdateExpression.parse(expression).bind(Substitutions.of(null, Map.of(":v", value)));
    }

    private static Evaluation evaluate(
            ByteString item,
            long sizeBytes,
            BoundUpdate update,
            Optional<BoundCondition> condition) {
        return evaluate(item, sizeBytes, update, condition, ReturnedAttributes.UPDATED_OLD);
    }

    private static Evaluation evaluate(
            ByteString item,
            long sizeBytes,
            BoundUpdate update,
            Optional<BoundCondition> condition,
            ReturnedAttributes returned) {
        Bytes stored =
                new StoredItem(1, (int) sizeBytes, ItemCodec.fromWire(item)).encode(STORE_KEY);
        return WriteEvaluator.evaluate(
                new WriteCommand(
                        KEY,
                        Optional.empty(),
                        new WriteCommand.Change.Update(update, Item.EMPTY),
                        condition,
                        returned,
                        false),
                new EvaluationContext(2, 0, Map.of(STORE_KEY, stored)::get, false));
    }

    private static StoredItem written(Evaluation evaluation) {
        assertThat(evaluation.outcome()).isInstanceOf(WriteOutcome.Done.class);
        return StoredItem.decode(
                STORE_KEY, ((Mutation.Put) evaluation.mutations().getFirst()).value());
    }

    private static AttributeValue binary(int length) {
        return AttributeValue.of(Bytes.ofOwned(new byte[length]));
    }

    private static AttributeValue numbers(int count) {
        return new AttributeValue.ListValue(Collections.nCopies(count, HUGE));
    }
}
