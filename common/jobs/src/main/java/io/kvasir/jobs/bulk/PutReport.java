package io.kvasir.jobs.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.archive.interchange.BulkLayout;
import io.kvasir.jobs.bulk.PacedRequests.Outcome;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.model.table.TableUnits;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.BulkUsage;
import io.kvasir.routing.request.WriteReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;

/// The counts and report files of one batch of a bulk put. A repeated batch writes the same files
/// again.
final class PutReport {
    private static final int FILE_CHARS = 4 << 20;
    private static final long UNIT_BYTES = 1024;

    private final BulkState.Builder state;
    private final PutObjects objects;
    private final String object;
    private final Map<String, StringBuilder> linesByDirectory = new TreeMap<>();

    PutReport(BulkState.Builder state, PutObjects objects, String object) {
        this.state = state;
        this.objects = objects;
        this.object = object;
    }

    /// @param index the record's number in its object; empty if the object is unreadable from here
    ///   on
    void add(OptionalLong index, Optional<Item> item, Outcome<WriteReply> outcome)
            throws IOException {
        state.setRead(state.getRead() + 1);
        switch (outcome) {
            case Outcome.Done<WriteReply>(WriteReply reply) -> {
                state.setChanged(state.getChanged() + 1);
                meter(reply.units());
            }
            case Outcome.Rejected<WriteReply>(RequestFailure failure)
                    when failure.code() == ErrorCode.CONDITION_FAILED -> {
                state.setSkipped(state.getSkipped() + 1);
                meter(new TableUnits(1));
                if (state.getPut().getReportsConditions()) {
                    append(
                            BulkLayout.CONDITIONS,
                            objects.layout().reportLine(object, index, item, failure));
                }
            }
            case Outcome.Rejected<WriteReply>(RequestFailure failure) -> {
                state.setFailed(state.getFailed() + 1);
                if (state.getPut().getReportsErrors()) {
                    append(
                            BulkLayout.ERRORS,
                            objects.layout().reportLine(object, index, item, failure));
                }
            }
        }
    }

    private void meter(TableUnits units) {
        BulkUsage.Builder usage = state.getUsageBuilder();
        usage.setTable(usage.getTable() + (long) (units.table() * UNIT_BYTES));
        for (IndexUnits index : units.indexes()) {
            String name = index.index();
            long bytes = (long) (index.units() * UNIT_BYTES);
            if (index.vectorBytes() > 0) {
                usage.putVectorIndexes(
                        name, usage.getVectorIndexesOrDefault(name, 0) + index.vectorBytes());
            } else if (index.scope() == Index.Scope.LOCAL) {
                usage.putLocalIndexes(name, usage.getLocalIndexesOrDefault(name, 0) + bytes);
            } else {
                usage.putGlobalIndexes(name, usage.getGlobalIndexesOrDefault(name, 0) + bytes);
            }
        }
    }

    private void append(String directory, String line) throws IOException {
        if (linesByDirectory
                        .computeIfAbsent(directory, _ -> new StringBuilder())
                        .append(line)
                        .length()
                >= FILE_CHARS) {
            flush();
        }
    }

    void flush() throws IOException {
        for (var lines : linesByDirectory.entrySet()) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            try (OutputStream gzip = new GZIPOutputStream(file)) {
                gzip.write(lines.getValue().toString().getBytes(UTF_8));
            }
            int number = state.getPutPosition().getReportFilesOrDefault(lines.getKey(), 0);
            objects.write(objects.layout().reportKey(lines.getKey(), number), file.toByteArray());
            state.getPutPositionBuilder().putReportFiles(lines.getKey(), number + 1);
        }
        linesByDirectory.clear();
    }
}
