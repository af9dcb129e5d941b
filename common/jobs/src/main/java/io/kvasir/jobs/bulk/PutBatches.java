package io.kvasir.jobs.bulk;

import io.kvasir.archive.interchange.ImportObject;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.jobs.bulk.PacedRequests.Outcome;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.BulkPutPosition;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The batches of a bulk put, each from one object. Records of the same item are written in their
/// order.
final class PutBatches implements BatchSource {
    private static final int BATCH_BYTES = 1 << 20;

    private final BulkState.Builder state;
    private final PacedRequests requests;
    private final PutObjects objects;
    private final Supplier<BulkRights> rights;
    private final List<SourceRecord> batch = new ArrayList<>();
    private List<ObjectStore.Entry> input = List.of();
    private @Nullable ImportObject reader;
    private boolean isAtEnd;
    private long finishedBytes;

    PutBatches(
            BulkState.Builder state,
            PacedRequests requests,
            PutObjects objects,
            Supplier<BulkRights> rights) {
        this.state = state;
        this.requests = requests;
        this.objects = objects;
        this.rights = rights;
    }

    @Override
    public boolean isExhausted() throws IOException {
        return input().size() == position().getFinishedCount();
    }

    @Override
    public void plan(Table table, int limit) throws IOException {
        read(limit, BATCH_BYTES);
        state.setPending(batch.size());
    }

    @Override
    public void apply(Table table) throws IOException, InterruptedException {
        if (reader == null) {
            read(state.getPending(), Long.MAX_VALUE);
        }
        boolean isCutShort = reader().isCutShort();
        PutReport report = new PutReport(state, objects, object().key());
        for (int next = 0; next < batch.size(); ) {
            for (Outcome<WriteReply> outcome : writeWave(table, next)) {
                boolean isRecord = !isCutShort || next < batch.size() - 1;
                report.add(
                        isRecord
                                ? OptionalLong.of(position().getRecords() + next)
                                : OptionalLong.empty(),
                        batch.get(next) instanceof SourceRecord.Good good
                                ? Optional.of(good.item())
                                : Optional.empty(),
                        outcome);
                next++;
            }
        }
        report.flush();
        long records = position().getRecords() + batch.size();
        if (isAtEnd || isCutShort) {
            finishedBytes += object().bytes();
            position().addFinished(isCutShort ? ~(records - 1) : records).clearRecords();
            state.setDone(finishedBytes);
            close();
        } else {
            position().setRecords(records);
            state.setDone(finishedBytes + reader().position());
        }
    }

    /// Writes the batch's records from `first` on, until the wave is full or an item repeats, and
    /// returns their outcomes.
    private List<Outcome<WriteReply>> writeWave(Table table, int first)
            throws InterruptedException {
        BulkRights current = rights.get();
        Map<Bytes, PutItem> puts = new LinkedHashMap<>();
        List<Optional<Outcome<WriteReply>>> rejections = new ArrayList<>();
        for (int i = first; i < batch.size() && puts.size() < requests.waveWritesMax(); i++) {
            try {
                SourceRecord.Good record =
                        switch (batch.get(i)) {
                            case SourceRecord.Good good -> good;
                            case SourceRecord.Bad bad ->
                                    throw new InvalidArgumentException(bad.reason());
                        };
                Bytes key = ItemKeys.ofItem(table, record.item());
                if (puts.containsKey(key)) {
                    break;
                }
                WriteOptions options = options(record);
                current.requirePut(table, record.item(), options);
                boolean returnsOld =
                        record.condition().isPresent()
                                && state.getPut().getReportsConditions()
                                && current.mayRead(table, ItemKeys.keyOf(table, key));
                // A token must not be reused with other options, and the right to read can change.
                String token =
                        requests.token((returnsOld ? "+" : "-") + (state.getRead() + i - first));
                puts.put(
                        key,
                        new PutItem(
                                table.name(),
                                EncodedItem.of(record.item()),
                                options.withReturnItemOnConditionFailure(returnsOld)
                                        .withClientRequestToken(token)));
                rejections.add(Optional.empty());
            } catch (InvalidArgumentException | RequestFailedException e) {
                rejections.add(Optional.of(new Outcome.Rejected<>(Errors.of(e))));
            }
        }
        Iterator<Outcome<WriteReply>> written =
                requests.write(List.copyOf(puts.values())).iterator();
        return rejections.stream().map(rejection -> rejection.orElseGet(written::next)).toList();
    }

    private static WriteOptions options(SourceRecord.Good record) {
        return record.condition()
                .map(condition ->
                        WriteOptions.DEFAULT.withCondition(
                                condition.expression(),
                                new Substitutions(condition.names(), condition.values())))
                .orElse(WriteOptions.DEFAULT);
    }

    private void read(int limit, long bytesMax) throws IOException {
        objects.requireReadable(List.of(object()));
        ImportObject records = reader();
        long start = records.plainBytes();
        batch.clear();
        isAtEnd = false;
        while (!isAtEnd && batch.size() < limit && records.plainBytes() - start < bytesMax) {
            Optional<SourceRecord> next = records.next();
            next.ifPresent(batch::add);
            isAtEnd = next.isEmpty();
        }
    }

    private ImportObject reader() throws IOException {
        if (reader == null) {
            reader = objects.open(object());
            for (long i = 0; i < position().getRecords(); i++) {
                if (reader.next().isEmpty()) {
                    throw PutObjects.modified();
                }
            }
        }
        return reader;
    }

    /// The position counts objects and records, so it is valid only for the first listing.
    private List<ObjectStore.Entry> input() throws IOException {
        if (input.isEmpty()) {
            input = objects.checkedInput();
            long hash = PutObjects.hash(input);
            if (position().hasListing() && position().getListing() != hash) {
                throw PutObjects.modified();
            }
            position().setListing(hash);
            state.setTotal(input.stream().mapToLong(ObjectStore.Entry::bytes).sum());
            finishedBytes =
                    input.stream()
                            .limit(position().getFinishedCount())
                            .mapToLong(ObjectStore.Entry::bytes)
                            .sum();
        }
        return input;
    }

    private ObjectStore.Entry object() throws IOException {
        return input().get(position().getFinishedCount());
    }

    private BulkPutPosition.Builder position() {
        return state.getPutPositionBuilder();
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
