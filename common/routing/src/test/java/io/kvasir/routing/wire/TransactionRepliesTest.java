package io.kvasir.routing.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.v1.FoundItem;
import io.kvasir.proto.v1.ReturnValues;
import io.kvasir.proto.v1.TransactGetRequest;
import io.kvasir.proto.v1.TransactWriteRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.ActionResult;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class TransactionRepliesTest {
    private static final ActionResult LARGE =
            new ActionResult(
                    0,
                    0,
                    List.of(),
                    OptionalLong.empty(),
                    Optional.of(
                            EncodedItem.of(Item.of("a", AttributeValue.of("x".repeat(400_000))))));

    private static List<FoundItem> returned(List<ActionResult> results) {
        var request = TransactWriteRequest.newBuilder();
        results.forEach(result ->
                request.addActionsBuilder()
                        .getDeleteBuilder()
                        .setTable("things")
                        .setReturnValues(ReturnValues.ALL_OLD));
        return TransactionReplies.of(
                        new TransactionOutcome.Committed(results),
                        TransactionRequests.of(request.build()))
                .getItemsList();
    }

    @Test
    void lostValueIsNotReportedAsAnAbsentItem() {
        assertThat(returned(List.of(LARGE, ActionResult.NONE)).size()).isZero();
    }

    @Test
    void returnsPlainDigitsUnlessAClientCouldNotReceiveThem() throws Exception {
        Item item =
                Item.of("a", AttributeValue.of("x".repeat(400_000)))
                        .with("n", AttributeValue.of(1000));
        Optional<EncodedItem> stored = Optional.of(EncodedItem.of(StoredForm.of(item)));

        assertThat(
                        firstNumber(
                                returned(
                                        List.of(
                                                new ActionResult(
                                                        0,
                                                        0,
                                                        List.of(),
                                                        OptionalLong.empty(),
                                                        stored)))))
                .isEqualTo("1000");
        assertThat(firstNumber(read(stored, 10))).isEqualTo("1000");
        assertThat(firstNumber(read(stored, 11))).isEqualTo("1E3");
    }

    private static List<FoundItem> read(Optional<EncodedItem> item, int count) {
        var request = TransactGetRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            request.addItemsBuilder().setTable("things");
        }
        return TransactionReplies.of(
                        new TransactGetReply(
                                Collections.nCopies(count, new TransactGetReply.Found(item, 1))),
                        TransactionRequests.of(request.build()))
                .getItemsList();
    }

    private static String firstNumber(List<FoundItem> items) throws Exception {
        return FoundItem.parseFrom(items.getFirst().toByteString())
                .getItem()
                .getAttributesOrThrow("n")
                .getN();
    }

    @Test
    void omitsValuesThatAClientCouldNotReceive() {
        assertThat(returned(Collections.nCopies(10, LARGE)).size()).isEqualTo(10);
        assertThat(returned(Collections.nCopies(11, LARGE)).size()).isZero();
    }
}
