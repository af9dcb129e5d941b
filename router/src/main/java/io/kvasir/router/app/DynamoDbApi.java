package io.kvasir.router.app;

import io.kvasir.access.policy.Account;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.Principals;
import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.dynamodb.DynamoDbEndpoint;
import io.kvasir.router.dynamodb.TracedEndpoint;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.http.HttpServer;
import io.kvasir.router.http.NettyHttpServer;
import io.kvasir.router.sts.StsEndpoint;
import io.kvasir.runtime.limit.MemoryLimit;
import java.time.Clock;
import java.util.Optional;

/// The assembly of a router's DynamoDB and STS endpoints.
final class DynamoDbApi {
    private DynamoDbApi() {}

    static HttpServer start(RouterServices shared) {
        RouterConfig config = shared.config();
        TableArn arn = config.dynamodb().arn();
        Clock clock = Clock.systemUTC();
        MemoryLimit bodies = shared.bodies();
        DynamoDbEndpoint endpoint =
                new DynamoDbEndpoint(
                        shared.operations(),
                        authenticator(shared, "dynamodb", clock),
                        shared.access(),
                        arn,
                        shared.limit(),
                        (operation, outcome, nanos) ->
                                shared.metrics().requested("dynamodb", operation, outcome, nanos),
                        bodies,
                        shared.unsent(),
                        shared.threads());
        return NettyHttpServer.start(
                shared.network(),
                config.host(),
                config.dynamodbPort(),
                DynamoDbEndpoint.BODY_BYTES_MAX,
                bodies,
                shared.unsent(),
                new StsEndpoint(
                        TracedEndpoint.of(endpoint, shared.tracing()),
                        shared.roles(),
                        new Account(arn.region(), arn.account()),
                        authenticator(shared, "sts", clock),
                        shared.threads()),
                shared.tls().dynamoDb());
    }

    private static Authenticator authenticator(RouterServices shared, String service, Clock clock) {
        Optional<Principals> principals = shared.access().flatMap(AccessControl::principals);
        if (principals.isPresent()) {
            return Authenticator.verifying(principals.get()::secret, service, clock);
        }
        return shared.config().dynamodb().credentials().isPresent()
                ? Authenticator.verifying(
                        AccessSetup.unrestrictedKeys(shared.config()), service, clock)
                : Authenticator.accepting(clock);
    }
}
