package io.kvasir.streams.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.ItemChange;
import io.kvasir.proto.v1.ItemChangeKind;
import io.kvasir.proto.v1.ListGroupsRequest;
import io.kvasir.proto.v1.ListGroupsResponse;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.SettleChangesResponse;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.TakeChangesResponse;
import io.kvasir.proto.v1.TakenChange;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.SequenceNumbers;
import io.kvasir.streams.group.Groups.Settling;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The implementation of `kvasir.v1.Groups`, for routers and direct clients. Invalid requests throw
/// synchronously.
public final class GroupService {
    private static final int LIMIT_DEFAULT = 100;

    private final Groups groups;

    /// @param threads virtual threads for blocking calls
    public GroupService(RoutingCore core, ChangeStreams streams, Executor threads) {
        this.groups =
                new Groups(core.data(), core.tables(), streams, threads, InstantSource.system());
    }

    public CompletableFuture<TakeChangesResponse> take(TakeChangesRequest request, Caller caller) {
        TakeChanges take =
                new TakeChanges(
                        new GroupName(new TableName(request.getTable()), request.getGroup()),
                        start(request),
                        request.getLimit() == 0 ? LIMIT_DEFAULT : request.getLimit(),
                        Duration.ofMillis(Integer.toUnsignedLong(request.getWaitMs())),
                        Optional.of(request.getDone()).filter(receipt -> !receipt.isEmpty()));
        return groups.take(take, caller).thenApply(GroupService::toWire);
    }

    private static TakeChanges.Start start(TakeChangesRequest request) {
        return switch (request.getStart()) {
            case WATCH_START_UNSPECIFIED, BEGINNING -> TakeChanges.Start.BEGINNING;
            case NOW -> TakeChanges.Start.NOW;
            case UNRECOGNIZED ->
                    throw new InvalidArgumentException(
                            "start is "
                                    + request.getStartValue()
                                    + "; it must be NOW or BEGINNING");
        };
    }

    public CompletableFuture<SettleChangesResponse> settle(
            SettleChangesRequest request, Caller caller) {
        Settling settling =
                switch (request.getSettlement()) {
                    case PROCESSED -> Settling.PROCESSED;
                    case KEPT -> Settling.KEPT;
                    case GIVEN_BACK -> Settling.GIVEN_BACK;
                    case SETTLEMENT_UNSPECIFIED, UNRECOGNIZED ->
                            throw new InvalidArgumentException(
                                    "settlement is "
                                            + request.getSettlementValue()
                                            + "; it must be PROCESSED, KEPT or GIVEN_BACK");
                };
        GroupName group = new GroupName(new TableName(request.getTable()), request.getGroup());
        return groups.settle(group, request.getReceipt(), settling, caller)
                .thenApply(done -> SettleChangesResponse.newBuilder().setSettled(done).build());
    }

    public CompletableFuture<ListGroupsResponse> list(ListGroupsRequest request, Caller caller) {
        return groups.list(new TableName(request.getTable()), caller)
                .thenApply(all -> ListGroupsResponse.newBuilder().addAllGroups(all).build());
    }

    private static TakeChangesResponse toWire(TakenChanges taken) {
        TakeChangesResponse.Builder reply =
                TakeChangesResponse.newBuilder()
                        .setShardId(taken.shard())
                        .setReceipt(taken.receipt())
                        .setGap(taken.isGap())
                        .setStream(taken.stream());
        for (Change change : taken.changes()) {
            reply.addChanges(
                    TakenChange.newBuilder()
                            .setChange(toWire(change))
                            .setSequenceNumber(SequenceNumbers.of(change.position())));
        }
        return reply.build();
    }

    private static ItemChange toWire(Change change) {
        ItemChange.Builder wire =
                ItemChange.newBuilder()
                        .setKind(
                                switch (change.kind()) {
                                    case INSERT -> ItemChangeKind.INSERT;
                                    case MODIFY -> ItemChangeKind.MODIFY;
                                    case REMOVE -> ItemChangeKind.REMOVE;
                                })
                        .setKey(item(change.key()))
                        .setExpired(change.expired())
                        .setVersion(change.position().version())
                        .setTimeMs(change.position().time().toEpochMilli());
        change.oldImage().ifPresent(image -> wire.setOldItem(item(image)));
        change.newImage().ifPresent(image -> wire.setNewItem(item(image)));
        return wire.build();
    }

    private static Item item(EncodedItem stored) {
        ByteString plain = StoredForm.plain(stored.bytes());
        try {
            return Item.parseFrom(plain);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException("a stored item cannot be read: " + e.getMessage());
        }
    }
}
