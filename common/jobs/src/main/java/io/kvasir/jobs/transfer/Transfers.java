package io.kvasir.jobs.transfer;

import com.google.protobuf.Message;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.NoSuchBucketException;
import io.kvasir.archive.store.ObjectKeys;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.backup.RestorePoints;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BulkOwner;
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
import java.util.List;
import java.util.Optional;
import java.util.function.LongToIntFunction;

/// The facade of exports and imports. Methods block, and throw `RequestFailedException` or
/// `InvalidArgumentException`. The error of a failed job is `CODE: message`.
public final class Transfers {
    /// The code of an import whose table was deleted.
    public static final String CANCELLED = "Cancelled";

    private static final String EXPORT = "export";

    /// An export with a filter or several parts. Earlier releases would ignore both, but do not
    /// take jobs of this kind.
    private static final String RANGED_EXPORT = "ranged-export";

    private static final String IMPORT = "import";
    private static final int CONCURRENCY_MAX = 2;
    private static final int REQUEST_BYTES_MAX = 200 * 1024;
    private static final int FILTER_BYTES_MAX = 64 * 1024;

    /// About an hour of retries.
    private static final int FAILED_ATTEMPTS_MAX = 120;

    private final RoutingCore core;
    private final Jobs jobs;
    private final Archives archives;
    private final Backups backups;
    private final ManagedTables tables;
    private final LongToIntFunction parts;

    /// @param parts the number of jobs for so many bytes
    public Transfers(
            RoutingCore core,
            Jobs jobs,
            Archives archives,
            Backups backups,
            LongToIntFunction parts) {
        this.parts = parts;
        this.core = core;
        this.jobs = jobs;
        this.archives = archives;
        this.backups = backups;
        this.tables = new ManagedTables(core);
    }

    public void register(JobRunner runner, ImportRights rights) {
        if (!archives.isEmpty()) {
            ExportRun exports = new ExportRun(jobs, archives);
            runner.register(EXPORT, CONCURRENCY_MAX, exports);
            runner.register(RANGED_EXPORT, CONCURRENCY_MAX, exports);
            runner.register(
                    IMPORT, CONCURRENCY_MAX, new ImportRun(jobs, archives, tables, parts, rights));
            runner.register(
                    RangeExport.KIND,
                    CONCURRENCY_MAX,
                    lease -> new RangeExport(lease, archives, backups.points()).run());
            runner.register(
                    RangeImport.KIND,
                    CONCURRENCY_MAX,
                    lease -> new RangeImport(lease, archives, tables, core.bulk(), rights).run());
        }
    }

    public TransferRecords exports() {
        return new TransferRecords(jobs, List.of(EXPORT, RANGED_EXPORT));
    }

    public TransferRecords imports() {
        return new TransferRecords(jobs, List.of(IMPORT));
    }

    public Job startExport(ExportRequest request, Caller caller) {
        check(request, request.getBucket());
        ExportLayout.checkPrefix(request);
        if (request.getFilter().getSerializedSize() > FILTER_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "FilterSpecification takes "
                            + request.getFilter().getSerializedSize()
                            + " bytes; the limit is "
                            + FILTER_BYTES_MAX);
        }
        return exports()
                .start(
                        request.getClientToken(),
                        job -> job.state(ExportState.parser()).getRequest().equals(request),
                        _ -> {
                            ExportState state =
                                    backups.read(caller, () -> resolve(request, caller));
                            return new TransferRecords.New(
                                    request.hasFilter() || state.getParts() > 1
                                            ? RANGED_EXPORT
                                            : EXPORT,
                                    state);
                        });
    }

    private ExportState resolve(ExportRequest request, Caller caller) {
        RestorePoints points = backups.points();
        RestoreSource.Builder source = RestoreSource.newBuilder().setTable(request.getTable());
        if (request.hasToMillis()) {
            source.setTimeMs(request.getToMillis());
        }
        RestorePoint to = points.resolve(source.build(), caller.deadline());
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
                                    .build(),
                            caller.deadline()));
            points.checkContinuous(state.getFrom(), to);
        }
        ExportSelection selection =
                ExportSelection.of(request.getFilter(), ClusterCodec.fromWire(to.getTable()));
        return state.setParts(selection.keys().isPresent() ? 1 : points.parts(to)).build();
    }

    /// If the call fails after it created the table, a retry with the same token uses that table.
    ///
    /// @param restricted the caller, if the job has to check each object against its policies
    public Job startImport(ImportRequest request, Optional<BulkOwner> restricted, Caller caller) {
        if (restricted.isPresent() && !jobs.supports(Level.IMPORT_OWNERS)) {
            throw new RequestFailedException(
                    ErrorCode.PERMISSION_DENIED,
                    "a policy withholds s3:GetObject for some keys under the prefix; name a narrower prefix, or finish the upgrade to cluster level "
                            + Level.IMPORT_OWNERS);
        }
        check(request, request.getBucket());
        ObjectKeys.checkPrefix(request.getPrefix());
        ImportState.Builder state = ImportState.newBuilder().setRequest(request);
        restricted.ifPresent(state::setRestrictedOwner);
        return imports()
                .start(
                        request.getClientToken(),
                        job -> job.state(ImportState.parser()).getRequest().equals(request),
                        id -> {
                            Table table =
                                    tables.create(
                                            request.getTable(),
                                            ManagedState.NONE.withFill(id),
                                            caller);
                            return new TransferRecords.New(
                                    IMPORT, state.setTableId(table.id()).build());
                        });
    }

    private void check(Message request, String bucket) {
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the parameters take "
                            + request.getSerializedSize()
                            + " bytes; the limit is "
                            + REQUEST_BYTES_MAX);
        }
        var _ = archives.get(bucket);
    }

    /// Returns the job's error if a failure of the store ends it, and otherwise throws for a retry.
    public static String permanent(IOException failure, Job job) throws IOException {
        if (failure instanceof NoSuchBucketException) {
            return "S3NoSuchBucket: " + failure.getMessage();
        }
        boolean isDenied = failure instanceof AccessDeniedException;
        if (!isDenied && job.stored().getFailedAttempts() < FAILED_ATTEMPTS_MAX) {
            throw failure;
        }
        return (isDenied ? "S3AccessDenied: " : "S3Unavailable: ") + failure.getMessage();
    }

    /// The table of an export or import; empty for a job of another kind.
    public static Optional<String> tableOf(Job job) {
        return switch (job.kind()) {
            case EXPORT, RANGED_EXPORT ->
                    Optional.of(job.state(ExportState.parser()).getRequest().getTable());
            case IMPORT ->
                    Optional.of(job.state(ImportState.parser()).getRequest().getTable().getTable());
            default -> Optional.empty();
        };
    }
}
