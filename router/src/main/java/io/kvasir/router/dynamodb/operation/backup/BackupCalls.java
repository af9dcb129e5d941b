package io.kvasir.router.dynamodb.operation.backup;

import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.DescribeBackupRequest;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ChildArn;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.routing.Caller;
import java.util.Optional;
import java.util.function.BiFunction;

/// An adapter to the backup facade, with the error types of DynamoDB's backup operations.
///
/// @param backups empty if the router has no archive
record BackupCalls(Core core, Optional<Backups> backups) {
    static final Shape ARN = Shape.text().lengths(37, 1024);

    @Override
    public Optional<Backups> backups() {
        return backups.filter(Backups::hasArchives);
    }

    <T> T run(Call call, BiFunction<Backups, Caller, T> request) {
        return core.run(
                call,
                caller -> {
                    try {
                        return request.apply(
                                backups()
                                        .orElseThrow(() ->
                                                new RequestFailedException(
                                                        ErrorCode.RECOVERY_UNAVAILABLE,
                                                        "No archive is configured; set `archives` on the routers")),
                                caller);
                    } catch (RequestFailedException e) {
                        throw DynamoDbException.of(
                                type(e.code(), call).orElseThrow(() -> e), e.failure().message());
                    }
                });
    }

    private static Optional<DynamoDbErrorType> type(ErrorCode code, Call call) {
        return Optional.ofNullable(
                switch (code) {
                    case TABLE_NOT_FOUND -> DynamoDbErrorType.TABLE_NOT_FOUND;
                    case TABLE_ALREADY_EXISTS -> DynamoDbErrorType.TABLE_ALREADY_EXISTS;
                    case TABLE_IN_USE ->
                            call.operation().equals("UpdateContinuousBackups")
                                    ? DynamoDbErrorType.CONTINUOUS_BACKUPS_UNAVAILABLE
                                    : DynamoDbErrorType.TABLE_IN_USE;
                    case RECOVERY_UNAVAILABLE ->
                            call.operation().equals("RestoreTableToPointInTime")
                                    ? DynamoDbErrorType.POINT_IN_TIME_RECOVERY_UNAVAILABLE
                                    : DynamoDbErrorType.CONTINUOUS_BACKUPS_UNAVAILABLE;
                    // This code reports, for example, a corrupt archive. Its usual mapping is
                    // ResourceInUseException, which tools would retry in vain.
                    case PRECONDITION_FAILED -> DynamoDbErrorType.VALIDATION;
                    default -> null;
                });
    }

    /// Returns the backup of the request's `BackupArn`. It must belong to the table in the ARN, for
    /// which the caller was authorized.
    Backup named(Structure request, Call call) {
        String text = request.text("BackupArn", "");
        ChildArn arn = ChildArn.parse("backup", text);
        var describe = DescribeBackupRequest.newBuilder().setId(arn.id()).build();
        if (backups().isPresent()) {
            Backup backup = run(call, (facade, by) -> facade.describeBackup(describe, by));
            if (!backup.hasTable()) {
                throw failed(backup);
            }
            if (backup.getTable().getName().equals(arn.table().value())) {
                return backup;
            }
        }
        throw DynamoDbException.of(DynamoDbErrorType.BACKUP_NOT_FOUND, "Backup not found: " + text);
    }

    /// DynamoDB has no status for a failed backup.
    static DynamoDbException failed(Backup backup) {
        return DynamoDbException.validation(
                "Backup " + backup.getId() + " has failed: " + backup.getError());
    }
}
