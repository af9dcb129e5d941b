package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.proto.v1.BackupsGrpc;

/// The `kvasir.v1.Backups` service.
public record BackupsService(Backups backups, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(BackupsGrpc.getServiceDescriptor(), dispatcher)
                .blocking(BackupsGrpc.getCreateBackupMethod(), backups::createBackup)
                .blocking(BackupsGrpc.getDescribeBackupMethod(), backups::describeBackup)
                .blocking(BackupsGrpc.getListBackupsMethod(), backups::listBackups)
                .blocking(BackupsGrpc.getDeleteBackupMethod(), backups::deleteBackup)
                .blocking(BackupsGrpc.getUpdateRecoveryMethod(), backups::updateRecovery)
                .blocking(BackupsGrpc.getDescribeRecoveryMethod(), backups::describeRecovery)
                .blocking(
                        BackupsGrpc.getListRecoverableTablesMethod(),
                        backups::listRecoverableTables)
                .blocking(BackupsGrpc.getRestoreTableMethod(), backups::restoreTable)
                .blocking(BackupsGrpc.getDescribeRestoreMethod(), backups::describeRestore)
                .blocking(BackupsGrpc.getRestoreItemsMethod(), backups::restoreItems)
                .blocking(BackupsGrpc.getDescribeScheduleMethod(), backups::describeSchedule)
                .build();
    }
}
