package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.Optional;
import java.util.function.Function;

/// The permissions that an operation requires.
@FunctionalInterface
public interface AccessRule {
    /// For item operations that do not look at the table before they call the data plane, which
    /// authorizes items.
    AccessRule IN_DATA_PLANE = (_, _, _) -> {};

    /// For item operations that look at the table or index first. The data plane still authorizes
    /// the items.
    AccessRule PRECHECK =
            (action, request, guard) -> guard.precheck(Permission.dynamoDb(action, table(request)));

    AccessRule ON_TABLE = on(AccessRule::table);
    AccessRule ON_ACCOUNT = on(_ -> Resource.ACCOUNT);

    /// May block if the operation does.
    ///
    /// @param action the operation's name
    /// @throws RequestFailedException if the request is denied
    void check(String action, Structure request, RequestGuard guard);

    /// Returns the rule that requires the action of the operation's name on one resource.
    static AccessRule on(Function<Structure, Resource> resource) {
        return (action, request, guard) ->
                guard.require(Permission.dynamoDb(action, resource.apply(request)));
    }

    /// Returns the table or index of `TableName` and `IndexName`.
    static Resource table(Structure request) {
        return named(request, "TableName").index(Optional.ofNullable(request.text("IndexName")));
    }

    /// Returns the table whose name or ARN is in a member.
    static Resource named(Structure request, String member) {
        return Resource.of(Core.name(request.text(member, "")));
    }

    /// Returns the table to which a member restricts a listing, or else all tables.
    static Resource listed(Structure request, String member) {
        return request.has(member) ? named(request, member) : Resource.TABLES;
    }
}
