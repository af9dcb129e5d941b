package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.config.ConfigEditor;
import io.kvasir.routing.Caller;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The kvasir.v1.Configuration service.
///
/// @param editor empty if the router does not have `cluster-config`
public record ConfigurationService(Optional<ConfigEditor> editor, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ConfigurationGrpc.getServiceDescriptor(), dispatcher)
                .blocking(
                        ConfigurationGrpc.getGetUsersMethod(),
                        (_, caller) -> enabled().users(caller.deadline()))
                .blocking(ConfigurationGrpc.getPutUsersMethod(), this::putUsers)
                .blocking(
                        ConfigurationGrpc.getListSettingsMethod(),
                        (_, caller) -> enabled().settings(caller.deadline()))
                .blocking(ConfigurationGrpc.getChangeSettingsMethod(), this::changeSettings)
                .build();
    }

    private ConfigChange putUsers(PutUsersRequest request, Caller caller) {
        return enabled()
                .putUsers(
                        request,
                        caller.principal(),
                        caller.deadline(),
                        audit(caller),
                        DenyReview.of(caller.guard()).orElseThrow()::checkUsers,
                        ((RequestGuard) caller.guard())::inResourcePolicies);
    }

    private ConfigChange changeSettings(ChangeSettingsRequest request, Caller caller) {
        ConfigEditor enabled = enabled();
        if (request.getRestores()) {
            ((RequestGuard) caller.guard()).recheck(MethodRules.RESTORE);
        }
        return enabled.changeSettings(request, caller.deadline(), audit(caller));
    }

    private ConfigEditor enabled() {
        return editor.orElseThrow(() ->
                new RequestFailedException(
                        ErrorCode.PRECONDITION_FAILED,
                        "this router takes its users and settings from files; edit those, as with `kvasir user --file`, or set cluster-config on all servers"));
    }

    /// Grants the call's action, and returns the receiver of what its audit line shows.
    static Consumer<Map<String, ?>> audit(Caller caller) {
        RequestGuard guard = (RequestGuard) caller.guard();
        guard.require(Permission.kvasir(caller.operation(), Resource.ACCOUNT));
        return changes -> guard.auditParameters(() -> changes);
    }
}
