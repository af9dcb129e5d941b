package io.kvasir.router.access;

import io.kvasir.access.policy.ConditionKey;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.routing.DataPlane;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The Deny statements that bind a change which a user of one region makes to the replica in
/// another. Methods block.
///
/// Both regions check. The caller's region knows the caller, and reads the replica's policy from
/// the other. But it may have no users, or another account in its ARNs. So the replica's region
/// also applies its policy to the user under which the calling region authenticates.
public final class ReplicaAccess {
    /// The forwarded request for a replica's description. In place of JSON, it may have the action
    /// that the calling region is about to allow.
    public static final String GET_REPLICA = "GetReplica";

    /// The time after which a change of shared settings takes a region to be cut off.
    private static final Duration POLICY_TIMEOUT = Duration.ofSeconds(5);

    private static final List<String> CREATION = List.of("CreateTableReplica", "CreateTable");

    /// Removing a replica deletes its table.
    private static final List<String> REMOVAL =
            List.of("UpdateTable", "DeleteTableReplica", "DeleteTable");

    private final RequestGuard guard;
    private final AccessControl control;

    ReplicaAccess(RequestGuard guard, AccessControl control) {
        this.guard = guard;
        this.control = control;
    }

    /// Checks the creation of replicas, in the caller's region.
    public void requireCreation(Resource table, List<String> regions) {
        regions.forEach(region -> requireNotDenied(region, CREATION, table, Optional.empty()));
    }

    /// Checks the removal of replicas, in the caller's region.
    ///
    /// @param isForced whether the regions are not called, and keep their tables
    public void requireRemoval(Resource table, List<String> regions, boolean isForced) {
        if (control.principals().isEmpty() || regions.isEmpty()) {
            return;
        }
        Optional<Table> local = current(table);
        for (String region : regions.stream().distinct().toList()) {
            if (isForced) {
                requireNotDenied(region, List.of("DeleteTableReplica"), table, Optional.empty());
            } else {
                requireNotDenied(
                        region,
                        REMOVAL,
                        table,
                        local.flatMap(each -> replica(each, region, "DeleteTableReplica")));
            }
        }
    }

    /// Checks a change of the settings that all replicas share, in the caller's region. A region
    /// that is cut off must still be able to change them, so the policy of a replica that cannot be
    /// read has no say.
    public void requireSharedChange(String action, Resource table) {
        if (control.otherRegions().linked().isEmpty()) {
            return;
        }
        Map<String, CompletableFuture<Optional<Table>>> replicas = new LinkedHashMap<>();
        table.table()
                .flatMap(guard::described)
                .ifPresent(local ->
                        GlobalTables.replicas(local)
                                .forEach(each ->
                                        replicas.put(
                                                each.getRegion(),
                                                readIfReachable(local, each.getRegion(), action))));
        replicas.forEach((region, replica) ->
                requireNotDenied(region, List.of(action), table, DataPlane.await(replica)));
    }

    private CompletableFuture<Optional<Table>> readIfReachable(
            Table local, String region, String action) {
        Supplier<Optional<Table>> read =
                () -> {
                    try {
                        return replica(local, region, action);
                    } catch (RequestFailedException e) {
                        if (e.code() == ErrorCode.PERMISSION_DENIED
                                || e.code() == ErrorCode.TABLE_IN_USE) {
                            throw e;
                        }
                        return Optional.empty();
                    }
                };
        return CompletableFuture.supplyAsync(read, Thread::startVirtualThread)
                .completeOnTimeout(
                        Optional.empty(), POLICY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Optional<Table> replica(Table local, String region, String action) {
        return region.equals(control.account.region())
                        || !local.managed().strongReplicas().isEmpty()
                ? Optional.of(local)
                : control.otherRegions().replicas().read(local, region, action);
    }

    /// Checks another region's call to remove the local replica.
    public void requireLeave(Resource table) {
        requireNotDenied(control.account.region(), REMOVAL, table, current(table));
    }

    /// Checks a DynamoDB call that another region has forwarded. Conditions on the request's tags
    /// are left to that region. For a description, so are those on the caller, so that a policy
    /// which admits only some users does not break their Terraform plans.
    ///
    /// @param call the operation's name, a newline and its JSON
    public void requireForwarded(String call, Resource table) {
        String[] lines = call.split("\n", 2);
        String operation =
                (lines[0].equals(GET_REPLICA) && lines.length == 2) ? lines[1] : lines[0];
        Permission permission =
                Permission.dynamoDb(operation, table)
                        .withUnknown(ConditionKey.REQUEST_TAG, ConditionKey.TAG_KEYS);
        if (operation.startsWith("Describe") || operation.startsWith("List")) {
            permission =
                    permission.withUnknown(
                            ConditionKey.PRINCIPAL_ARN,
                            ConditionKey.PRINCIPAL_TAG,
                            ConditionKey.PRINCIPAL_TYPE,
                            ConditionKey.USERNAME,
                            ConditionKey.USER_ID,
                            ConditionKey.USER_AGENT,
                            ConditionKey.SOURCE_IP);
        }
        guard.requireNotDenied(permission, table.table().flatMap(control.tables::cached));
    }

    /// A deletion must not miss a policy that this router's map does not have yet.
    private Optional<Table> current(Resource table) {
        return table.table()
                .filter(_ -> control.principals().isPresent())
                .flatMap(guard::described);
    }

    private void requireNotDenied(
            String region, List<String> actions, Resource table, Optional<Table> replica) {
        actions.forEach(action ->
                guard.requireNotDeniedIn(region, Permission.dynamoDb(action, table), replica));
    }
}
