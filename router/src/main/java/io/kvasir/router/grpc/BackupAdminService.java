package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.router.config.ArchiveConfirmation;
import io.kvasir.router.config.BackupSetupEditor;
import java.util.Optional;

/// The kvasir.v1.BackupAdmin service.
///
/// @param editor empty if the router does not have `cluster-config`
/// @param confirmation likewise
public record BackupAdminService(
        Optional<BackupSetupEditor> editor,
        Optional<ArchiveConfirmation> confirmation,
        Backups backups,
        CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(BackupAdminGrpc.getServiceDescriptor(), dispatcher)
                .blocking(
                        BackupAdminGrpc.getDescribeBackupSetupMethod(),
                        (_, _) -> enabled().describe())
                .blocking(
                        BackupAdminGrpc.getChangeBackupSetupMethod(),
                        (request, caller) ->
                                request.getForgetOriginal()
                                        ? enabled()
                                                .forgetOriginal(ConfigurationService.audit(caller))
                                        : enabled()
                                                .change(
                                                        request.getSetup(),
                                                        caller,
                                                        ConfigurationService.audit(caller)))
                .blocking(BackupAdminGrpc.getSealArchiveMethod(), backups::sealArchive)
                .blocking(BackupAdminGrpc.getDescribeSealMethod(), backups::describeSeal)
                .blocking(
                        BackupAdminGrpc.getConfirmArchiveMethod(),
                        (request, caller) ->
                                enabled(confirmation).confirm(request, caller.deadline()))
                .build();
    }

    private BackupSetupEditor enabled() {
        return enabled(editor);
    }

    private static <T> T enabled(Optional<T> part) {
        return part.orElseThrow(() ->
                new RequestFailedException(
                        ErrorCode.PRECONDITION_FAILED,
                        "this cluster holds no secrets; set cluster-config on all servers, or give each router the setting archives"));
    }
}
