package io.kvasir.router.grpc;

import io.grpc.stub.StreamObserver;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.CreateBackupResponse;
import io.kvasir.proto.v1.DeleteBackupRequest;
import io.kvasir.proto.v1.DescribeBackupRequest;
import io.kvasir.proto.v1.DescribeRecoveryRequest;
import io.kvasir.proto.v1.DescribeRestoreRequest;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreItemsResponse;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.proto.v1.UpdateRecoveryRequest;

/// The `kvasir.v1.Backups` service.
public final class BackupsService extends BackupsGrpc.BackupsImplBase {
    private final Backups backups;
    private final CallDispatcher dispatcher;

    public BackupsService(Backups backups, CallDispatcher dispatcher) {
        this.backups = backups;
        this.dispatcher = dispatcher;
    }

    @Override
    public void createBackup(
            CreateBackupRequest request, StreamObserver<CreateBackupResponse> observer) {
        dispatcher.dispatchBlocking(
                "CreateBackup", observer, caller -> backups.createBackup(request, caller));
    }

    @Override
    public void describeBackup(DescribeBackupRequest request, StreamObserver<Backup> observer) {
        dispatcher.dispatchBlocking(
                "DescribeBackup", observer, caller -> backups.describeBackup(request, caller));
    }

    @Override
    public void listBackups(
            ListBackupsRequest request, StreamObserver<ListBackupsResponse> observer) {
        dispatcher.dispatchBlocking(
                "ListBackups", observer, caller -> backups.listBackups(request, caller));
    }

    @Override
    public void deleteBackup(DeleteBackupRequest request, StreamObserver<Backup> observer) {
        dispatcher.dispatchBlocking(
                "DeleteBackup", observer, caller -> backups.deleteBackup(request, caller));
    }

    @Override
    public void updateRecovery(
            UpdateRecoveryRequest request, StreamObserver<RecoveryStatus> observer) {
        dispatcher.dispatchBlocking(
                "UpdateRecovery", observer, caller -> backups.updateRecovery(request, caller));
    }

    @Override
    public void describeRecovery(
            DescribeRecoveryRequest request, StreamObserver<RecoveryStatus> observer) {
        dispatcher.dispatchBlocking(
                "DescribeRecovery", observer, caller -> backups.describeRecovery(request, caller));
    }

    @Override
    public void listRecoverableTables(
            ListRecoverableTablesRequest request,
            StreamObserver<ListRecoverableTablesResponse> observer) {
        dispatcher.dispatchBlocking(
                "ListRecoverableTables",
                observer,
                caller -> backups.listRecoverableTables(request, caller));
    }

    @Override
    public void restoreTable(RestoreTableRequest request, StreamObserver<Restore> observer) {
        dispatcher.dispatchBlocking(
                "RestoreTable", observer, caller -> backups.restoreTable(request, caller));
    }

    @Override
    public void describeRestore(DescribeRestoreRequest request, StreamObserver<Restore> observer) {
        dispatcher.dispatchBlocking(
                "DescribeRestore", observer, caller -> backups.describeRestore(request, caller));
    }

    @Override
    public void restoreItems(
            RestoreItemsRequest request, StreamObserver<RestoreItemsResponse> observer) {
        dispatcher.dispatchBlocking(
                "RestoreItems", observer, caller -> backups.restoreItems(request, caller));
    }
}
