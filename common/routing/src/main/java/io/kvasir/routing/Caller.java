package io.kvasir.routing;

import io.grpc.Deadline;

/// The identity, operation and deadline of a request, as the API layer passes them down.
///
/// @param principal the authenticated identity, such as an access key id; empty if anonymous
/// @param operation the API name, such as `GetItem`
public record Caller(String principal, String operation, Deadline deadline, Guard guard) {
    public static Caller anonymous(String operation, Deadline deadline) {
        return new Caller("", operation, deadline, Guard.NONE);
    }

    public Caller withDeadline(Deadline other) {
        return new Caller(principal, operation, other, guard);
    }

    public Caller withGuard(Guard other) {
        return new Caller(principal, operation, deadline, other);
    }

    /// For logs.
    @Override
    public String toString() {
        return principal.isEmpty() ? operation : operation + " by " + principal;
    }
}
