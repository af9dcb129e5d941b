package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StreamOrderTest {
    private static final ItemPlace PLACE = new ItemPlace("t", "a");
    private static final Result DONE = new Result.Written(Stamp.NONE);
    private static final Result UNKNOWN = new Result.Unknown("late");

    private final List<Operation> operations = new ArrayList<>();
    private final List<StreamedChange> changes = new ArrayList<>();
    private @Nullable Item item;

    private void did(Action action, Result result) {
        int at = operations.size();
        operations.add(new Operation(at, 1, "t/a", action, at * 10L, at * 10L + 5, result));
    }

    private void put(String value) {
        did(new Action.Put(value), DONE);
    }

    private void reported(@Nullable String before, @Nullable String after) {
        String kind = before == null ? "INSERT" : after == null ? "REMOVE" : "MODIFY";
        changes.add(
                new StreamedChange(
                        "shard",
                        BigInteger.valueOf(changes.size() + 1L),
                        kind,
                        PLACE.keyItem(),
                        Optional.ofNullable(before).map(PLACE::holding),
                        Optional.ofNullable(after).map(PLACE::holding)));
        item = after == null ? null : PLACE.holding(after);
    }

    private List<String> wrong(ListTransaction... transactions) {
        StreamOrder order = new StreamOrder("t", operations, List.of(transactions));
        changes.forEach(order::take);
        return order.differences(item == null ? List.of() : List.of(item));
    }

    @Test
    void acceptsEachChangeOnceInOrder() {
        put("1");
        did(new Action.Put("maybe"), UNKNOWN);
        did(new Action.Put("never"), UNKNOWN);
        did(new Action.Put("refused"), new Result.Rejected("busy"));
        did(new Action.Delete(), DONE);
        put("2");
        reported(null, "1");
        reported("1", "maybe");
        reported("maybe", null);
        reported(null, "2");
        assertThat(wrong()).isEmpty();
    }

    @Test
    void detectsLostChangeAtAnyPosition() {
        put("1");
        put("2");
        put("3");
        reported("1", "2");
        reported("2", "3");
        assertThat(wrong()).anyMatch(each -> each.contains("before this change"));
        changes.clear();
        reported(null, "1");
        reported("2", "3");
        assertThat(wrong()).anyMatch(each -> each.contains("before this change"));
        changes.clear();
        reported(null, "1");
        reported("1", "2");
        item = PLACE.holding("3");
        assertThat(wrong())
                .anyMatch(each -> each.contains("its last change set it to"))
                .anyMatch(each -> each.contains("lacks the write of 3 to a"));
        changes.clear();
        assertThat(wrong()).anyMatch(each -> each.contains("has no record of"));
    }

    @Test
    void detectsMissingInsertAndDelete() {
        put("1");
        did(new Action.Delete(), DONE);
        assertThat(wrong()).containsExactly("t: the stream lacks the write of 1 to a");
    }

    @Test
    void detectsDuplicateChange() {
        put("1");
        reported(null, "1");
        changes.add(changes.getFirst());
        assertThat(wrong())
                .anyMatch(each -> each.contains("has a duplicate or out-of-order change"))
                .anyMatch(each -> each.contains("has two changes for one write"));
    }

    @Test
    void detectsUncommittedChange() {
        did(new Action.Put("refused"), new Result.Rejected("busy"));
        reported(null, "refused");
        reported("refused", "nobody's");
        reported("nobody's", null);
        assertThat(wrong())
                .anyMatch(each -> each.contains("changed to the value of a rejected write"))
                .anyMatch(each -> each.contains("changed to a value that no client wrote"))
                .anyMatch(each -> each.contains("was deleted by no client"));
    }

    @Test
    void detectsRealTimeOrderViolation() {
        put("1");
        put("2");
        reported(null, "2");
        reported("2", "1");
        assertThat(wrong())
                .singleElement()
                .asString()
                .contains("has a change ordered after a write that began after it completed");
    }

    @Test
    void allowsAdditionWithUnknownOutcomeOnce() {
        did(new Action.Add(1), UNKNOWN);
        reportedCount(0, 1);
        assertThat(wrong()).isEmpty();
        reportedCount(1, 2);
        assertThat(wrong()).singleElement().asString().contains("no client wrote");
    }

    private void reportedCount(long before, long after) {
        Item key = PLACE.keyItem();
        item = key.with(ItemPlace.COUNT, AttributeValue.of(after));
        changes.add(
                new StreamedChange(
                        "shard",
                        BigInteger.valueOf(after),
                        before == 0 ? "INSERT" : "MODIFY",
                        key,
                        Optional.of(key.with(ItemPlace.COUNT, AttributeValue.of(before)))
                                .filter(any -> before != 0),
                        Optional.of(item)));
    }

    @Test
    void detectsLostAppend() {
        ListTransaction append =
                new ListTransaction(
                        1,
                        1,
                        List.of(new ListTransaction.Step.Append("t/a", 7)),
                        1,
                        2,
                        ListTransaction.Ending.COMMITTED);
        assertThat(wrong(append)).containsExactly("t: the stream lacks the write of 7 to a");
    }

    @Test
    void detectsDivergentReader() {
        var one = new StreamClient.Received(BigInteger.ONE, 1);
        var two = new StreamClient.Received(BigInteger.TWO, 2);
        Map<String, List<StreamClient.Received>> whole = Map.of("a", List.of(one, two));
        assertThat(StreamClient.differences("r", whole, whole)).isEmpty();
        assertThat(StreamClient.differences("r", Map.of("a", List.of(two)), whole))
                .containsExactly("r received for a change 0, 2 instead of change 0, 1");
        assertThat(StreamClient.differences("r", Map.of("a", List.of(one)), whole))
                .containsExactly("r received for a 1 changes instead of change 1, 2");
        assertThat(StreamClient.differences("r", whole, Map.of()))
                .containsExactly("r received unexpected changes for a");
    }
}
