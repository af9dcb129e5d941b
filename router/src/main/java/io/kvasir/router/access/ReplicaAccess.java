package io.kvasir.router.access;

import io.kvasir.access.policy.ConditionKey;
import io.kvasir.model.table.Table;
import java.util.List;
import java.util.Optional;

/// The Deny statements that bind a change which a user of one region makes to the replica in
/// another. Methods block.
///
/// Both regions check. The caller's region knows the caller, and reads the replica's policy from
/// the other. But it may have no users, or another account in its ARNs. So the replica's region
/// also applies its policy to the user under which the calling region authenticates.
public final class ReplicaAccess {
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
                        region, REMOVAL, table, local.flatMap(each -> replica(each, region)));
            }
        }
    }

    private Optional<Table> replica(Table local, String region) {
        return region.equals(control.account.region())
                        || !local.managed().strongReplicas().isEmpty()
                ? Optional.of(local)
                : control.otherRegions().replicas().apply(local, region);
    }

    /// Checks another region's call to remove the local replica.
    public void requireLeave(Resource table) {
        requireNotDenied(control.account.region(), REMOVAL, table, current(table));
    }

    /// Checks a DynamoDB call that another region has forwarded. Conditions on the request's tags
    /// are left to that region. For a description, so are those on the caller, so that a policy
    /// which admits only some users does not break their Terraform plans.
    public void requireForwarded(String operation, Resource table) {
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
