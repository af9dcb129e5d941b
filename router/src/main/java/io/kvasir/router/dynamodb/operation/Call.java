package io.kvasir.router.dynamodb.operation;

import io.kvasir.routing.Guard;
import io.kvasir.routing.limit.Allowance;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The context of a request.
///
/// @param host the host and port that the client addressed
/// @param principal the access key id that signed the request; empty if it is unsigned
/// @param operation the operation name
/// @param cacheAge the staleness of the cached results that the request has read
/// @param region the region that the request is signed for, which only global tables consider
/// @param isGone whether the client has disconnected or canceled
/// @param allowance the memory for the response
public record Call(
        String host,
        String principal,
        String operation,
        CacheAge cacheAge,
        Guard guard,
        Supplier<String> region,
        BooleanSupplier isGone,
        Allowance allowance) {
    /// Returns the context of a part of this request that has an outcome of its own.
    public Call part() {
        return new Call(
                host, principal, operation, cacheAge, guard.part(), region, isGone, allowance);
    }
}
