package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.role.Session;
import io.kvasir.access.role.Sessions;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.AssumeRoleWithWebIdentityRequest;
import io.kvasir.proto.v1.SessionResponse;
import io.kvasir.proto.v1.SessionsGrpc;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.RoleAccess;
import io.kvasir.router.http.RemoteEnd;
import java.time.Duration;
import java.util.Optional;

/// The `kvasir.v1.Sessions` service. The identity token authenticates its callers, so it is served
/// without the [AccessInterceptor].
public record SessionsService(RoleAccess roles, CallDispatcher dispatcher)
        implements BindableService {
    private static final String OPERATION = "AssumeRoleWithWebIdentity";

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(SessionsGrpc.getServiceDescriptor())
                .addMethod(SessionsGrpc.getAssumeRoleWithWebIdentityMethod(), this::start)
                .build();
    }

    private ServerCall.Listener<AssumeRoleWithWebIdentityRequest> start(
            ServerCall<AssumeRoleWithWebIdentityRequest, SessionResponse> call, Metadata headers) {
        RemoteEnd peer =
                RemoteEnd.of(
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null);
        ServerCalls.UnaryMethod<AssumeRoleWithWebIdentityRequest, SessionResponse> method =
                (request, observer) ->
                        dispatcher.dispatchBlocking(
                                OPERATION, observer, _ -> assume(request, peer));
        return ServerCalls.asyncUnaryCall(method).startCall(call, headers);
    }

    private SessionResponse assume(AssumeRoleWithWebIdentityRequest request, RemoteEnd peer) {
        try {
            Optional<Duration> duration =
                    Optional.of(
                                    Duration.ofSeconds(
                                            Integer.toUnsignedLong(request.getDurationSeconds())))
                            .filter(Duration::isPositive);
            var wanted =
                    new Sessions.Request(
                            roles.roleName(request.getRole()), request.getSessionName(), duration);
            Origin origin = new Origin("grpc", OPERATION, peer);
            Session session =
                    roles.assumeWithToken(origin, wanted, request.getWebIdentityToken()).session();
            return SessionResponse.newBuilder()
                    .setAccessKeyId(session.credentials().accessKeyId())
                    .setSecretAccessKey(session.credentials().secret())
                    .setSessionToken(session.credentials().token())
                    .setDurationSeconds(
                            (int) Duration.between(session.start(), session.expiry()).toSeconds())
                    .build();
        } catch (TokenException e) {
            throw new RequestFailedException(e.code(), e.getMessage());
        }
    }
}
