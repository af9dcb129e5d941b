package io.kvasir.routing.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.FoundItem;
import io.kvasir.proto.v1.ReturnValues;
import io.kvasir.proto.v1.TransactWriteRequest;
import io.kvasir.routing.request.EncodedItem;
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
    void omitsValuesThatAClientCouldNotReceive() {
        assertThat(returned(Collections.nCopies(10, LARGE)).size()).isEqualTo(10);
        assertThat(returned(Collections.nCopies(11, LARGE)).size()).isZero();
    }
}
