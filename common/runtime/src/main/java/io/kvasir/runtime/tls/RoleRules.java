package io.kvasir.runtime.tls;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.internal.v1.ManagedTablesGrpc;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.internal.v1.RouterLinkGrpc;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.WitnessGrpc;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The role that each method of an internal port requires, and its enforcement. A method without a
/// rule is denied. Plain-text callers have every role, so roles protect only if TLS is required.
final class RoleRules extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Set<Role>> ROLES = Attributes.Key.create("kvasir-roles");

    private static final Map<String, Role> SERVICES =
            Map.ofEntries(
                    Map.entry(HealthGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(ServerReflectionGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(TablesGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(RouterLinkGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(ConfigStoreGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(MachinesGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(EnrollmentGrpc.SERVICE_NAME, Role.MEMBER),
                    Map.entry(ManagedTablesGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(ClusterGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(MaintenanceGrpc.SERVICE_NAME, Role.ROUTER),
                    Map.entry(InspectionGrpc.SERVICE_NAME, Role.MEMBER),
                    Map.entry(ControlPlaneGrpc.SERVICE_NAME, Role.MEMBER),
                    Map.entry(ControlPeersGrpc.SERVICE_NAME, Role.MEMBER),
                    Map.entry(WitnessGrpc.SERVICE_NAME, Role.MEMBER),
                    Map.entry(ReplicaTransferGrpc.SERVICE_NAME, Role.MEMBER));

    private static final Map<String, Role> METHODS = methods();

    private static Map<String, Role> methods() {
        Map<String, Role> roles = new HashMap<>();
        Stream.of(
                        StorageGrpc.getReadMethod(),
                        StorageGrpc.getWriteMethod(),
                        StorageGrpc.getPipelineMethod(),
                        StorageGrpc.getTransactMethod(),
                        StorageGrpc.getListLocksMethod(),
                        StorageGrpc.getListShardsMethod(),
                        StorageGrpc.getReadChangesMethod(),
                        StorageGrpc.getListChangedMethod(),
                        StorageGrpc.getPassFeedMethod(),
                        StorageGrpc.getReindexMethod(),
                        StorageGrpc.getCutMethod(),
                        StorageGrpc.getReadLogMethod(),
                        StorageGrpc.getWatchLogsMethod(),
                        StorageGrpc.getBulkScanMethod(),
                        StorageGrpc.getLoadMethod())
                .forEach(method -> roles.put(method.getFullMethodName(), Role.ROUTER));
        roles.put(StorageGrpc.getFeedMethod().getFullMethodName(), Role.MEMBER);
        return Map.copyOf(roles);
    }

    /// @return null if the method has no rule
    static @Nullable Role required(String fullMethodName) {
        Role role = METHODS.get(fullMethodName);
        return role != null
                ? role
                : SERVICES.get(MethodDescriptor.extractFullServiceName(fullMethodName));
    }

    /// Parses the certificate once per connection.
    @Override
    public Attributes transportReady(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        Set<Role> roles = EnumSet.allOf(Role.class);
        if (session != null) {
            try {
                X509Certificate peer = (X509Certificate) session.getPeerCertificates()[0];
                roles.removeIf(role -> !role.isGrantedTo(peer));
            } catch (SSLPeerUnverifiedException e) {
                roles.clear();
            }
        }
        return connection.toBuilder().set(ROLES, roles).build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        Role required = required(method);
        Set<Role> roles = call.getAttributes().get(ROLES);
        if (required != null && roles != null && roles.contains(required)) {
            return next.startCall(call, headers);
        }
        String reason =
                required == null
                        ? " is not available to any role"
                        : " requires a certificate with OU=" + required.unit();
        call.close(Status.PERMISSION_DENIED.withDescription(method + reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
