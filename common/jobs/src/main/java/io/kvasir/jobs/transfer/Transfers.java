package io.kvasir.jobs.transfer;

import com.google.protobuf.Message;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.NoSuchBucketException;
import io.kvasir.archive.store.ObjectKeys;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.backup.RestorePoints;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.internal.v1.ExportRequest;
import io.kvasir.proto.internal.v1.ExportState;
import io.kvasir.proto.internal.v1.ImportRequest;
import io.kvasir.proto.internal.v1.ImportState;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.routing.Caller;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.RoutingCore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Instant;

/// The facade of exports and imports. Methods block, and throw `RequestFailedException` or
/// `InvalidArgumentException`. The error of a failed job is `CODE: message`.
public final class Transfers {
    /// The code of an import whose table was deleted.
    public static final String CANCELLED = "Cancelled";

    private static final String EXPORT = "export";
    private static final String IMPORT = "import";
    private static final int CONCURRENCY_MAX = 2;
    private static final int REQUEST_BYTES_MAX = 200 * 1024;

    /// About an hour of retries.
    private static final int FAILED_ATTEMPTS_MAX = 120;

    private final RoutingCore core;
    private final Jobs jobs;
    private final Archives archives;
    private final RestorePoints points;
    private final ManagedTables tables;

    public Transfers(RoutingCore core, Jobs jobs, Archives archives, RestorePoints points) {
        this.core = core;
        this.jobs = jobs;
        this.archives = archives;
        this.points = points;
        this.tables = new ManagedTables(core);
    }

    public void register(JobRunner runner) {
        if (!archives.isEmpty()) {
            runner.register(
                    EXPORT,
                    CONCURRENCY_MAX,
                    lease -> new ExportRun(lease, archives, points, jobs::now).run());
            runner.register(
                    IMPORT,
                    CONCURRENCY_MAX,
                    lease -> new ImportRun(lease, archives, tables, core.bulk()).run());
        }
    }

    public TransferRecords exports() {
        return new TransferRecords(jobs, EXPORT);
    }

    public TransferRecords imports() {
        return new TransferRecords(jobs, IMPORT);
    }

    public Job startExport(ExportRequest request, Caller caller) {
        check(request, request.getBucket(), caller);
        ExportLayout.checkPrefix(request);
        return exports()
                .start(
                        request.getClientToken(),
                        job -> job.state(ExportState.parser()).getRequest().equals(request),
                        _ -> resolve(request));
    }

    private ExportState resolve(ExportRequest request) {

        RestoreSource.Builder source = RestoreSource.newBuilder().setTable(request.getTable());
        if (request.hasToMillis()) {
            source.setTimeMs(request.getToMillis());
        }
        RestorePoint to = points.resolve(source.build());
        ExportState.Builder state =
                ExportState.newBuilder()
                        .setRequest(request)
                        .setTo(to)
                        .setToMillis(Versions.millis(to.getVersion()));
        if (request.hasFromMillis()) {
            if (request.getFromMillis() >= state.getToMillis()) {
                throw new RequestFailedException(
                        ErrorCode.INVALID_RESTORE_TIME,
                        "ExportFromTime is %s; it must be before ExportToTime, %s"
                                .formatted(
                                        Instant.ofEpochMilli(request.getFromMillis()),
                                        Instant.ofEpochMilli(state.getToMillis())));
            }
            state.setFrom(
                    points.resolve(
                            source.setTableId(to.getTable().getId())
                                    .setTimeMs(request.getFromMillis())
                                    .build()));
            points.checkContinuous(state.getFrom(), to);
        }
        return state.build();
    }

    /// If the call fails after it created the table, a retry with the same token uses that table.
    public Job startImport(ImportRequest request, Caller caller) {
        check(request, request.getBucket(), caller);
        ObjectKeys.checkPrefix(request.getPrefix());
        return imports()
                .start(
                        request.getClientToken(),
                        job -> job.state(ImportState.parser()).getRequest().equals(request),
                        id ->
                                ImportState.newBuilder()
                                        .setRequest(request)
                                        .setTableId(
                                                tables.create(
                                                                request.getTable(),
                                                                ManagedState.NONE.withFill(id),
                                                                caller)
                                                        .id())
                                        .build());
    }

    private void check(Message request, String bucket, Caller caller) {
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the parameters take "
                            + request.getSerializedSize()
                            + " bytes; the limit is "
                            + REQUEST_BYTES_MAX);
        }
        var _ = archives.get(bucket);
        tables.requireLevel(caller);
    }

    /// Returns the job's error if a failure of the store ends it, and otherwise throws for a retry.
    static String permanent(IOException failure, Job job) throws IOException {
        if (failure instanceof NoSuchBucketException) {
            return "S3NoSuchBucket: " + failure.getMessage();
        }
        boolean isDenied = failure instanceof AccessDeniedException;
        if (!isDenied && job.stored().getFailedAttempts() < FAILED_ATTEMPTS_MAX) {
            throw failure;
        }
        return (isDenied ? "S3AccessDenied: " : "S3Unavailable: ") + failure.getMessage();
    }
}
