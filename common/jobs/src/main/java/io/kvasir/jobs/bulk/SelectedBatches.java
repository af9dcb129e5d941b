package io.kvasir.jobs.bulk;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import io.kvasir.jobs.bulk.PacedRequests.Outcome;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkSelectionPosition;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// The batches of a bulk update or delete. The state holds the pending keys, because a second read
/// would miss those that are changed but not counted.
final class SelectedBatches implements BatchSource {
    private static final int PENDING_BYTES_MAX = 128 * 1024;
    private static final int PAGE_ITEMS_MAX = 1024;
    private static final int FAILURE_CHARS_MAX = 500;

    private final BulkState.Builder state;
    private final SelectingRequest request;
    private final PacedRequests requests;

    /// An estimate of the items to read for each selected key, from the last page.
    private double readsPerKey = 1;

    SelectedBatches(BulkState.Builder state, PacedRequests requests) {
        this.state = state;
        this.request = SelectingRequest.of(state);
        this.requests = requests;
    }

    @Override
    public boolean isExhausted() {
        return state.getSelectionPosition().getExhausted();
    }

    @Override
    public void plan(Table table, int limit) throws InterruptedException {
        BulkSelection selection = new BulkSelection(request, table);
        Page page = read(selection, limit);
        BulkSelectionPosition.Builder position = BulkSelectionPosition.newBuilder();
        if (request.dryRun()) {
            state.setChanged(state.getChanged() + page.count());
        } else {
            // An index can return an item twice, if its entry moves while the page is read.
            page.items().stream()
                    .map(EncodedItem::item)
                    .distinct()
                    .forEach(key -> position.addPendingKeys(ItemCodec.toWire(key)));
        }
        Optional<Item> last = page.lastEvaluatedKey();
        last.ifPresent(key -> position.setAfter(ItemCodec.toWire(key)));
        if (last.isPresent() && request.keyCondition().isEmpty()) {
            int hash =
                    ByteBuffer.wrap(selection.order().key(last.get()).array())
                            .getInt(GlobalKey.KEYSPACE_BYTES);
            state.setDone(Integer.toUnsignedLong(hash)).setTotal(1L << Integer.SIZE);
        }
        state.setRead(state.getRead() + page.scannedCount())
                .setPending(position.getPendingKeysCount())
                .setSelectionPosition(position.setExhausted(last.isEmpty()));
    }

    /// Reads the next page with at most `limit` selected keys. It aims at half as many, because a
    /// page with too many is read again: cutting it short would lose the count of items read.
    private Page read(BulkSelection selection, int limit) throws InterruptedException {
        Optional<Item> after =
                Optional.of(ItemCodec.fromWire(state.getSelectionPosition().getAfter()))
                        .filter(key -> !key.isEmpty());
        int items = (int) Math.min(Math.max(limit * readsPerKey / 2, limit), PAGE_ITEMS_MAX);
        Page page = requests.read(selection.keys(after, items));
        if (request.dryRun() || page.count() == 0) {
            // Doubles the next page.
            readsPerKey = 4.0 * items / limit;
            return page;
        }
        readsPerKey = (double) page.scannedCount() / page.count();
        if (page.count() > limit) {
            return read(selection, limit);
        }
        int bytes = page.items().stream().mapToInt(key -> key.bytes().size()).sum();
        return bytes > PENDING_BYTES_MAX ? read(selection, page.count() / 4) : page;
    }

    @Override
    public void apply(Table table) throws InterruptedException {
        WriteOptions options = new BulkSelection(request, table).ifStillSelected();
        List<DataRequest<WriteReply>> writes =
                state.getSelectionPosition().getPendingKeysList().stream()
                        .map(key -> write(table, ItemCodec.fromWire(key), options))
                        .toList();
        for (List<DataRequest<WriteReply>> wave :
                Lists.partition(writes, requests.waveWritesMax())) {
            requests.write(wave).forEach(this::count);
        }
    }

    /// The count of items read identifies the pending batch, because each batch raises it.
    private DataRequest<WriteReply> write(Table table, Item key, WriteOptions options) {
        if (request.update().isPresent()) {
            BulkBatch batch = new BulkBatch(requests.jobId(), state.getRead());
            return new UpdateItem(
                    table.name(), key, request.update().get(), options, Optional.of(batch));
        }
        // Tokens are stored per item, so all deletes of a batch can share one. Only an index can
        // select an item in a second batch.
        String token = requests.token(request.index().isPresent() ? "-" + state.getRead() : "");
        return new DeleteItem(table.name(), key, options.withClientRequestToken(token));
    }

    private void count(Outcome<WriteReply> outcome) {
        if (!(outcome instanceof Outcome.Rejected<WriteReply>(RequestFailure failure))) {
            state.setChanged(state.getChanged() + 1);
        } else if (failure.code() == ErrorCode.CONDITION_FAILED) {
            state.setSkipped(state.getSkipped() + 1);
        } else if (request.update().isEmpty()) {
            throw new BulkFailure("ValidationException", failure.message());
        } else {
            if (state.getFailed() == 0) {
                state.setFirstFailure(Ascii.truncate(failure.message(), FAILURE_CHARS_MAX, "..."));
            }
            state.setFailed(state.getFailed() + 1);
        }
    }
}
