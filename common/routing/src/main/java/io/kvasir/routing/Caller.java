package io.kvasir.routing;

import com.google.common.base.Ascii;
import io.grpc.Deadline;
import io.kvasir.routing.limit.Allowance;
import java.util.function.BooleanSupplier;

/// The identity, operation and deadline of a request, as the API layer passes them down.
///
/// @param principal the authenticated identity, such as an access key id; empty if anonymous
/// @param operation the API name, such as `GetItem`
/// @param isGone whether the client has disconnected or canceled, so that a request that has not
///   started can be dropped
/// @param tableId the only table that single-table requests may reach; empty for whichever has the
///   name
/// @param allowance the memory for the response
public record Caller(
        String principal,
        String operation,
        Deadline deadline,
        Guard guard,
        BooleanSupplier isGone,
        String tableId,
        Allowance allowance) {
    private static final int USER_CHARS_MAX = 128;

    public Caller(
            String principal,
            String operation,
            Deadline deadline,
            Guard guard,
            BooleanSupplier isGone) {
        this(principal, operation, deadline, guard, isGone, "", Allowance.UNLIMITED);
    }

    public Caller(String principal, String operation, Deadline deadline, Guard guard) {
        this(principal, operation, deadline, guard, () -> false);
    }

    public static Caller anonymous(String operation, Deadline deadline) {
        return new Caller("", operation, deadline, Guard.NONE);
    }

    public Caller withDeadline(Deadline other) {
        return new Caller(principal, operation, other, guard, isGone, tableId, allowance);
    }

    public Caller withGuard(Guard other) {
        return new Caller(principal, operation, deadline, other, isGone, tableId, allowance);
    }

    public Caller goneWhen(BooleanSupplier condition) {
        return new Caller(principal, operation, deadline, guard, condition, tableId, allowance);
    }

    public Caller boundTo(String id) {
        return new Caller(principal, operation, deadline, guard, isGone, id, allowance);
    }

    public Caller withAllowance(Allowance other) {
        return new Caller(principal, operation, deadline, guard, isGone, tableId, other);
    }

    /// The user's name or, on a router without users, the access key id that the client claims. A
    /// client chooses that, so it is shortened.
    public String user() {
        String name = guard.userName();
        return name.isEmpty() ? Ascii.truncate(principal, USER_CHARS_MAX, "") : name;
    }

    /// For logs.
    @Override
    public String toString() {
        return principal.isEmpty() ? operation : operation + " by " + principal;
    }
}
