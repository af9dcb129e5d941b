package io.kvasir.jobs.transfer;

import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.interchange.ImportObject;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.Parts;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.ImportState;
import io.kvasir.routing.ManagedTables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;

/// The job of an import. It divides the objects among [RangeImport] jobs, and then activates the
/// table. With invalid records the import fails, but its table keeps the valid items.
///
/// @param counts the number of parts for so many bytes
public record ImportRun(
        Jobs jobs,
        Archives archives,
        ManagedTables tables,
        LongToIntFunction counts,
        ImportRights rights)
        implements JobHandler {
    static final String DELETED = Transfers.CANCELLED + ": the table was deleted";
    private static final int OBJECTS_MAX = 50_000;
    private static final Duration ACTIVE_POLL = Duration.ofMillis(250);

    static Optional<Table> table(ManagedTables tables, ImportState.Builder state, Lease lease) {
        return tables.find(new TableName(state.getRequest().getTable().getTable()), lease.caller())
                .filter(found ->
                        found.id().equals(state.getTableId())
                                && found.state() != Table.State.DELETING);
    }

    public static List<ObjectStore.Entry> dataObjects(List<ObjectStore.Entry> listed) {
        return listed.stream()
                .filter(object ->
                        !ExportLayout.isMetadata(object.key())
                                && !object.key().endsWith(".DS_Store"))
                .toList();
    }

    /// Returns the import's failure if its caller may not read an object.
    static Optional<String> denial(ImportRights rights, ImportState.Builder state, String key) {
        try {
            if (state.hasRestrictedOwner()) {
                rights.requireObject(
                        state.getRestrictedOwner(), state.getRequest().getBucket(), key);
            }
            return Optional.empty();
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                throw e;
            }
            return Optional.of("S3AccessDenied: " + e.failure().message());
        }
    }

    @Override
    public JobResult run(Lease lease) throws IOException {
        ImportState.Builder state = lease.job().state(ImportState.parser()).toBuilder();
        Parts<ImportState> parts = new Parts<>(jobs, RangeImport.KIND, ImportState.parser());
        Optional<Table> table = table(tables, state, lease);
        if (!state.getFilled()) {
            if (table.isEmpty()) {
                parts.delete(lease);
                return JobResult.failed(DELETED);
            }
            if (state.getFirstObjectsCount() == 0) {
                lease.checkpoint(state.setFailure(divide(state, lease.job())).build());
            }
            if (state.getFailure().isEmpty()) {
                Parts.Status<ImportState> status = parts.advance(lease, "fill", initial(state));
                ImportState sum = sum(status);
                lease.checkpoint(
                        state.setProgress(sum).build(), sum.getDoneBytes(), state.getTotalBytes());
                if (!status.isComplete() && status.failure().isEmpty()) {
                    return status.again();
                }
                state.clearProgress()
                        .clearImported()
                        .clearErrors()
                        .clearErrorSamples()
                        .mergeFrom(sum);
            }
            lease.checkpoint(state.setFilled(true).clearFirstObjects().build());
        }
        parts.delete(lease);
        boolean hasFailed = !state.getFailure().isEmpty();
        if (table.isPresent() && table.get().state() == Table.State.CREATING) {
            if (hasFailed && state.getImported() == 0) {
                tables.delete(table.get(), lease.caller());
            } else if (tables.finishFill(table.get(), lease.caller()).state()
                    == Table.State.CREATING) {
                return JobResult.again(ACTIVE_POLL);
            }
        }
        return hasFailed ? JobResult.failed(state.getFailure()) : JobResult.SUCCEEDED;
    }

    /// Checks the objects, and divides them by size. Returns the failure; empty for success.
    private String divide(ImportState.Builder state, Job job) throws IOException {
        ObjectStore store = archives.get(state.getRequest().getBucket()).store();
        try {
            List<ObjectStore.Entry> listed = store.list(state.getRequest().getPrefix());
            List<ObjectStore.Entry> objects = dataObjects(listed);
            Optional<String> notOne = ExportLayout.whyNotOneExport(store, listed);
            if (notOne.isPresent()) {
                return "S3InvalidKey: " + notOne.get();
            }
            if (objects.size() > OBJECTS_MAX) {
                return "LimitExceeded: "
                        + objects.size()
                        + " objects have the prefix; the limit is "
                        + OBJECTS_MAX;
            }
            Optional<String> denial =
                    objects.stream()
                            .filter(object -> !ImportObject.isMarker(object))
                            .flatMap(object -> denial(rights, state, object.key()).stream())
                            .findFirst();
            if (denial.isPresent()) {
                return denial.get();
            }
            Optional<String> missing = ExportLayout.missingFile(store, listed);
            if (missing.isPresent()) {
                return "S3NoSuchKey: the export's manifest lists "
                        + ErrorText.value(missing.get())
                        + ", which is not under the prefix";
            }
            long total = objects.stream().mapToLong(ObjectStore.Entry::bytes).sum();
            int count = counts.applyAsInt(total);
            state.setTotalBytes(total).addFirstObjects("");
            long before = 0;
            for (ObjectStore.Entry object : objects) {
                if (state.getFirstObjectsCount() < count
                        && before * count >= total * state.getFirstObjectsCount()) {
                    state.addFirstObjects(object.key());
                }
                before += object.bytes();
            }
            return "";
        } catch (IOException e) {
            return Transfers.permanent(e, job);
        } catch (InvalidArgumentException e) {
            return "S3InvalidKey: " + e.getMessage();
        }
    }

    private static List<ImportState> initial(ImportState.Builder state) {
        List<String> firsts = state.getFirstObjectsList();
        ImportState.Builder common =
                ImportState.newBuilder()
                        .setRequest(state.getRequest().toBuilder().clearParametersJson())
                        .setTableId(state.getTableId());
        if (state.hasRestrictedOwner()) {
            common.setRestrictedOwner(state.getRestrictedOwner());
        }
        return IntStream.range(0, firsts.size())
                .mapToObj(i ->
                        common.clone()
                                .addFirstObjects(firsts.get(i))
                                .setObjectEnd(i + 1 < firsts.size() ? firsts.get(i + 1) : "")
                                .build())
                .toList();
    }

    private static ImportState sum(Parts.Status<ImportState> parts) {
        long errors = parts.sum(ImportState::getErrors);
        return ImportState.newBuilder()
                .setImported(parts.sum(ImportState::getImported))
                .setErrors(errors)
                .setPlainBytes(parts.sum(ImportState::getPlainBytes))
                .setDoneBytes(parts.sum(ImportState::getDoneBytes))
                .addAllErrorSamples(
                        parts.states().stream()
                                .flatMap(each -> each.getErrorSamplesList().stream())
                                .limit(RangeImport.ERROR_SAMPLES_MAX)
                                .toList())
                .setFailure(
                        parts.failure().isEmpty() && errors > 0
                                ? "ItemValidationError: Some of the items failed validation checks and were not imported."
                                : parts.failure())
                .build();
    }
}
