package io.kvasir.router.dynamodb.operation.backup;

import static io.kvasir.router.dynamodb.shape.Shape.flag;
import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.structure;

import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.v1.DescribeRecoveryRequest;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.UpdateRecoveryRequest;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Forwarding;
import io.kvasir.router.dynamodb.operation.table.TableNameCheck;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.strong.StrongTables;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The UpdateContinuousBackups and DescribeContinuousBackups operations.
public final class RecoveryOperations {
    private static final String SPECIFICATION = "PointInTimeRecoverySpecification";
    private static final Shape.Structure UPDATE =
            structure("UpdateContinuousBackupsInput")
                    .require("TableName", Shapes.TABLE)
                    .require(
                            SPECIFICATION,
                            structure(SPECIFICATION)
                                    .require("PointInTimeRecoveryEnabled", flag())
                                    .with("RecoveryPeriodInDays", integer(1, Recovery.DAYS_MAX)));

    private final BackupCalls calls;
    private final StrongTables strong;

    /// @param backups empty if the router has no archive
    public RecoveryOperations(Core core, Optional<Backups> backups, StrongTables strong) {
        this.strong = strong;
        this.calls = new BackupCalls(core, backups);
    }

    public List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(UPDATE, AccessRule.ON_TABLE, this::update)
                        .checkingFirst(TableNameCheck::requireLength)
                        .forwardedAs(_ -> Forwarding.WRITE_ALWAYS_REGIONAL),
                ApiOperation.blocking(
                                structure("DescribeContinuousBackupsInput")
                                        .require("TableName", Shapes.TABLE),
                                AccessRule.ON_TABLE,
                                this::describe)
                        .checkingFirst(TableNameCheck::requireLength)
                        .forwardedAs(_ -> Forwarding.READ));
    }

    private byte[] update(Structure request, Call call) {
        Table table = table(request, call);
        Structure wanted = Objects.requireNonNull(request.structure(SPECIFICATION));
        boolean enables = wanted.flag("PointInTimeRecoveryEnabled");
        // As in DynamoDB, a request without a period asks for the longest, whatever the table has.
        var update =
                UpdateRecoveryRequest.newBuilder()
                        .setTable(table.name().value())
                        .setEnabled(enables)
                        .setDays(
                                Objects.requireNonNullElse(
                                                wanted.whole("RecoveryPeriodInDays"),
                                                (long) Recovery.DAYS_MAX)
                                        .intValue())
                        .build();
        boolean isWanted =
                table.managed().strongReplicas().isEmpty()
                        ? enables
                        : calls.core()
                                .run(
                                        call,
                                        by ->
                                                strong.requestRecovery(
                                                        table, call.region().get(), enables, by));
        // Disabling is recorded even if recovery is not on yet, provided that backups are set up.
        // The table thereby opts out of getting recovery by default.
        boolean changes =
                enables
                        || (!isWanted
                                && (table.managed().recovery().isPresent()
                                        || calls.backups().filter(Backups::isSetUp).isPresent()));
        return description(
                changes
                        ? calls.run(call, (backups, by) -> backups.updateRecovery(update, by))
                        : RecoveryStatus.getDefaultInstance());
    }

    private byte[] describe(Structure request, Call call) {
        Table table = table(request, call);
        Optional<Recovery> recovery =
                table.managed()
                        .recovery()
                        .filter(_ -> StrongTables.hasRecovery(table, call.region().get()));
        if (recovery.isEmpty() || calls.backups().isEmpty()) {
            return description(
                    RecoveryStatus.newBuilder()
                            .setEnabled(recovery.isPresent())
                            .setDays(recovery.map(Recovery::days).orElse(0))
                            .build());
        }
        var describe = DescribeRecoveryRequest.newBuilder().setTable(table.name().value()).build();
        return description(
                calls.run(call, (backups, by) -> backups.describeRecovery(describe, by)));
    }

    private Table table(Structure request, Call call) {
        TableName name = Core.name(request.text("TableName", ""));
        try {
            return calls.core().described(call, name);
        } catch (DynamoDbException e) {
            throw e.error().type() == DynamoDbErrorType.RESOURCE_NOT_FOUND
                    ? DynamoDbException.of(
                            DynamoDbErrorType.TABLE_NOT_FOUND, "Table not found: " + name)
                    : e;
        }
    }

    /// Callers expect every time in the range to be restorable, so it starts after the last gap.
    private byte[] description(RecoveryStatus status) {
        return JsonReply.object(reply -> {
            reply.startObject("ContinuousBackupsDescription");
            reply.text(
                    "ContinuousBackupsStatus",
                    calls.backups().isPresent() || status.getEnabled() ? "ENABLED" : "DISABLED");
            reply.startObject("PointInTimeRecoveryDescription");
            reply.text("PointInTimeRecoveryStatus", status.getEnabled() ? "ENABLED" : "DISABLED");
            if (status.getEnabled()) {
                reply.whole("RecoveryPeriodInDays", status.getDays());
            }
            if (status.getWindowsCount() > 0) {
                RecoveryWindow window = status.getWindowsList().getLast();
                reply.time("EarliestRestorableDateTime", Instant.ofEpochMilli(window.getFromMs()));
                reply.time("LatestRestorableDateTime", Instant.ofEpochMilli(window.getToMs()));
            }
            reply.endObject();
            reply.endObject();
        });
    }
}
