package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.proto.v1.BackupsGrpc;
import java.util.function.Consumer;

/// The `kvasir.v1.Backups` service.
///
/// @param encryption takes whether a request enables encryption, and may reject that
public record BackupsService(
        Backups backups, CallDispatcher dispatcher, Consumer<Boolean> encryption)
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
                .blocking(
                        BackupsGrpc.getRestoreTableMethod(),
                        (request, caller) -> {
                            encryption.accept(request.getServerSideEncryption());
                            return backups.restoreTable(request, caller);
                        })
                .blocking(BackupsGrpc.getDescribeRestoreMethod(), backups::describeRestore)
                .blocking(BackupsGrpc.getRestoreItemsMethod(), backups::restoreItems)
                .blocking(BackupsGrpc.getDescribeScheduleMethod(), backups::describeSchedule)
                .build();
    }
}
