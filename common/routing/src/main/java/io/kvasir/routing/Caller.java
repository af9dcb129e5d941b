package io.kvasir.routing;

import io.grpc.Deadline;
import java.util.function.BooleanSupplier;

/// The identity, operation and deadline of a request, as the API layer passes them down.
///
/// @param principal the authenticated identity, such as an access key id; empty if anonymous
/// @param operation the API name, such as `GetItem`
/// @param isGone whether the client has disconnected or canceled, so that a request that has not
///   started can be dropped
/// @param tableId the only table that single-table requests may reach; empty for whichever has the
///   name
public record Caller(
        String principal,
        String operation,
        Deadline deadline,
        Guard guard,
        BooleanSupplier isGone,
        String tableId) {
    public Caller(
            String principal,
            String operation,
            Deadline deadline,
            Guard guard,
            BooleanSupplier isGone) {
        this(principal, operation, deadline, guard, isGone, "");
    }

    public Caller(String principal, String operation, Deadline deadline, Guard guard) {
        this(principal, operation, deadline, guard, () -> false);
    }

    public static Caller anonymous(String operation, Deadline deadline) {
        return new Caller("", operation, deadline, Guard.NONE);
    }

    public Caller withDeadline(Deadline other) {
        return new Caller(principal, operation, other, guard, isGone, tableId);
    }

    public Caller withGuard(Guard other) {
        return new Caller(principal, operation, deadline, other, isGone, tableId);
    }

    public Caller goneWhen(BooleanSupplier condition) {
        return new Caller(principal, operation, deadline, guard, condition, tableId);
    }

    public Caller boundTo(String id) {
        return new Caller(principal, operation, deadline, guard, isGone, id);
    }

    /// For logs.
    @Override
    public String toString() {
        return principal.isEmpty() ? operation : operation + " by " + principal;
    }
}
