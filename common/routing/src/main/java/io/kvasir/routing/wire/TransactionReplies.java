package io.kvasir.routing.wire;

import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.MessageLimits;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.v1.FoundItem;
import io.kvasir.proto.v1.ReplyInfo;
import io.kvasir.proto.v1.TransactGetResponse;
import io.kvasir.proto.v1.TransactWriteResponse;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An encoder of transaction outcomes as `kvasir.v1.Data` responses.
public final class TransactionReplies {
    private TransactionReplies() {}

    /// @param write the request
    /// @throws io.kvasir.model.error.RequestFailedException if the transaction failed, with a
    ///   reason for each action if it was canceled
    public static TransactWriteResponse of(TransactionOutcome outcome, TransactWrite write) {
        return switch (outcome) {
            case TransactionOutcome.Committed committed -> {
                TransactWriteResponse.Builder reply = TransactWriteResponse.newBuilder();
                // Empty if an earlier request with the same token committed.
                for (int i = 0; i < committed.actions().size(); i++) {
                    add(
                            reply.getInfoBuilder(),
                            write.actions().get(i).table(),
                            committed.actions().get(i).units().total());
                }
                yield reply.addAllItems(returned(committed, write)).build();
            }
            case TransactionOutcome.Canceled canceled ->
                    throw RequestFailure.canceled(canceled.reasons()).toException();
            case TransactionOutcome.Failed failed -> throw failed.failure().toException();
        };
    }

    /// Returns all requested values or none, so that a lost value is not mistaken for an absent
    /// item. A response that a client rejects as too large would hide the commit.
    private static List<FoundItem> returned(
            TransactionOutcome.Committed committed, TransactWrite write) {
        if (write.actions().stream().noneMatch(TransactWrite.Action::returnsValues)) {
            return List.of();
        }
        List<FoundItem> items = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < committed.actions().size(); i++) {
            Optional<EncodedItem> values = committed.actions().get(i).returned();
            FoundItem.Builder item = FoundItem.newBuilder();
            values.filter(each -> !each.bytes().isEmpty())
                    .ifPresent(each -> item.setItem(DataReplies.plainItem(each)));
            items.add(item.build());
            bytes += items.getLast().getSerializedSize();
            if (bytes > MessageLimits.REPLY_BYTES_MAX
                    || (values.isEmpty() && write.actions().get(i).returnsValues())) {
                return List.of();
            }
        }
        return items;
    }

    /// @param get the request
    public static TransactGetResponse of(TransactGetReply found, TransactGet get) {
        TransactGetResponse.Builder reply = TransactGetResponse.newBuilder();
        // Numbers are returned in plain digits only if the response still fits its size limit. That
        // form can be twenty times as long as the stored one, and this response has no pages.
        boolean plain =
                found.items().stream()
                                .flatMap(each -> each.item().stream())
                                .mapToLong(each -> StoredForm.plainBytes(each.bytes()))
                                .sum()
                        <= MessageLimits.REPLY_BYTES_MAX;
        for (int i = 0; i < found.items().size(); i++) {
            TransactGetReply.Found each = found.items().get(i);
            add(
                    reply.getInfoBuilder(),
                    get.items().get(i).table(),
                    CapacityUnits.ofRead(each.sizeBytes(), ReadMode.TRANSACTIONAL));
            FoundItem.Builder item = FoundItem.newBuilder();
            each.item()
                    .map(plain ? DataReplies::plainItem : DataReplies::item)
                    .ifPresent(item::setItem);
            reply.addItems(item);
        }
        return reply.build();
    }

    private static void add(ReplyInfo.Builder info, TableName table, double units) {
        info.setCapacityUnits(info.getCapacityUnits() + units);
        info.putCapacityUnitsByTable(
                table.value(), info.getCapacityUnitsByTableOrDefault(table.value(), 0) + units);
    }
}
