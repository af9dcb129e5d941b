package io.kvasir.router.dynamodb.operation.account;

import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.shape.Shape;
import java.util.List;

/// The DescribeEndpoints and DescribeLimits operations.
public final class AccountOperations {
    private static final long CACHE_MINUTES = 1440;
    private static final long ACCOUNT_UNITS_MAX = 80_000;
    private static final long TABLE_UNITS_MAX = 40_000;

    private AccountOperations() {}

    public static List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(
                        Shape.structure("DescribeEndpointsRequest"),
                        AccessRule.ON_ACCOUNT,
                        (_, call) -> endpoints(call)),
                ApiOperation.blocking(
                        Shape.structure("DescribeLimitsInput"),
                        AccessRule.ON_ACCOUNT,
                        (_, _) -> limits()));
    }

    /// Returns the address that the client already uses.
    private static byte[] endpoints(Call call) {
        return JsonReply.object(reply -> {
            reply.startList("Endpoints");
            reply.startObject();
            reply.text("Address", call.host());
            reply.whole("CachePeriodInMinutes", CACHE_MINUTES);
            reply.endObject();
            reply.endList();
        });
    }

    /// A cluster has no account quotas, so this returns DynamoDB's defaults for a new account in
    /// its largest region.
    private static byte[] limits() {
        return JsonReply.object(reply -> {
            reply.whole("AccountMaxReadCapacityUnits", ACCOUNT_UNITS_MAX);
            reply.whole("AccountMaxWriteCapacityUnits", ACCOUNT_UNITS_MAX);
            reply.whole("TableMaxReadCapacityUnits", TABLE_UNITS_MAX);
            reply.whole("TableMaxWriteCapacityUnits", TABLE_UNITS_MAX);
        });
    }
}
