package io.kvasir.jobs.bulk;

import com.google.common.collect.Lists;
import io.kvasir.jobs.bulk.PacedRequests.Outcome;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkDeletePosition;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// The batches of a bulk delete. The state holds the pending keys, because a second read would miss
/// those that are deleted but not counted.
final class DeleteBatches implements BatchSource {
    private static final int PENDING_BYTES_MAX = 128 * 1024;
    private static final int PAGE_ITEMS_MAX = 1024;

    private final BulkState.Builder state;
    private final PacedRequests requests;

    /// An estimate of the items to read for each key to delete, from the last page.
    private double readsPerKey = 1;

    DeleteBatches(BulkState.Builder state, PacedRequests requests) {
        this.state = state;
        this.requests = requests;
    }

    @Override
    public boolean isExhausted() {
        return state.getDeletePosition().getExhausted();
    }

    @Override
    public void plan(Table table, int limit) throws InterruptedException {
        Page page = read(table, limit);
        BulkDeletePosition.Builder position = BulkDeletePosition.newBuilder();
        if (state.getDelete().getDryRun()) {
            state.setChanged(state.getChanged() + page.count());
        } else {
            page.items().forEach(key -> position.addPendingKeys(ItemCodec.toWire(key.item())));
        }
        Optional<Item> last = page.lastEvaluatedKey();
        last.ifPresent(key -> position.setAfter(ItemCodec.toWire(key)));
        if (last.isPresent() && !state.getDelete().hasKeyConditionExpression()) {
            int hash =
                    ByteBuffer.wrap(ItemKeys.ofKey(table, last.get()).array())
                            .getInt(GlobalKey.KEYSPACE_BYTES);
            state.setDone(Integer.toUnsignedLong(hash)).setTotal(1L << Integer.SIZE);
        }
        state.setRead(state.getRead() + page.scannedCount())
                .setPending(position.getPendingKeysCount())
                .setDeletePosition(position.setExhausted(last.isEmpty()));
    }

    /// Reads the next page with at most `limit` keys to delete. It aims at half as many, because a
    /// page with too many is read again: cutting it short would lose the count of items read.
    private Page read(Table table, int limit) throws InterruptedException {
        Optional<Item> after =
                Optional.of(ItemCodec.fromWire(state.getDeletePosition().getAfter()))
                        .filter(key -> !key.isEmpty());
        int items = (int) Math.min(Math.max(limit * readsPerKey / 2, limit), PAGE_ITEMS_MAX);
        Page page = requests.read(new DeleteSelection(state.getDelete(), table).keys(after, items));
        if (state.getDelete().getDryRun() || page.count() == 0) {
            // Doubles the next page.
            readsPerKey = 4.0 * items / limit;
            return page;
        }
        readsPerKey = (double) page.scannedCount() / page.count();
        if (page.count() > limit) {
            return read(table, limit);
        }
        int bytes = page.items().stream().mapToInt(key -> key.bytes().size()).sum();
        return bytes > PENDING_BYTES_MAX ? read(table, page.count() / 4) : page;
    }

    @Override
    public void apply(Table table) throws InterruptedException {
        // Tokens are stored per item, so all deletes can share one.
        WriteOptions options =
                new DeleteSelection(state.getDelete(), table)
                        .ifStillSelected()
                        .withClientRequestToken(requests.token(""));
        List<DeleteItem> deletes =
                state.getDeletePosition().getPendingKeysList().stream()
                        .map(key -> new DeleteItem(table.name(), ItemCodec.fromWire(key), options))
                        .toList();
        for (List<DeleteItem> wave : Lists.partition(deletes, requests.waveWritesMax())) {
            requests.write(wave).forEach(this::count);
        }
    }

    private void count(Outcome<WriteReply> outcome) {
        if (!(outcome instanceof Outcome.Rejected<WriteReply>(RequestFailure failure))) {
            state.setChanged(state.getChanged() + 1);
        } else if (failure.code() == ErrorCode.CONDITION_FAILED) {
            state.setSkipped(state.getSkipped() + 1);
        } else {
            throw new BulkFailure("ValidationException", failure.message());
        }
    }
}
