package io.kvasir.router.grpc;

import io.grpc.MethodDescriptor;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.jobs.bulk.SelectingRequest;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import io.kvasir.proto.v1.AddReplicaRequest;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.BulkOperationsGrpc;
import io.kvasir.proto.v1.CacheGrpc;
import io.kvasir.proto.v1.ChangesGrpc;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.DescribeRecoveryRequest;
import io.kvasir.proto.v1.DescribeRestoreRequest;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.LinkedRegionsGrpc;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListReplicasRequest;
import io.kvasir.proto.v1.LoadGrpc;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.RepairIndexRequest;
import io.kvasir.proto.v1.ResourcePolicyChange;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.proto.v1.StartBulkUpdateRequest;
import io.kvasir.proto.v1.StartRewindRequest;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.Tag;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.ThroughputChange;
import io.kvasir.proto.v1.UndoRewindRequest;
import io.kvasir.proto.v1.UpdateRecoveryRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.access.CopyAccess;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.ReplicaAccess;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.access.RewindAccess;
import io.kvasir.router.load.LoadQuery;
import io.kvasir.routing.wire.DataMethods;
import io.kvasir.streams.group.GroupName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// The permissions that each gRPC method needs. A method without a rule is denied.
final class MethodRules {
    /// A request that claims to restore is not checked for a Deny that cannot apply. No router can
    /// verify that claim, so it is reserved for callers who could remove every Deny.
    static final Permission RESTORE = Permission.kvasir("PutUsers", Resource.ACCOUNT);

    /// The time at which a method is authorized.
    enum Check {
        /// In the data plane, for each request.
        ITEMS,
        /// Before the call.
        ONCE,
        /// Before the call, and in the service or data plane for the jobs or items that it uses.
        ONCE_AND_ITEMS,
        /// Before the call, without the tags and policy of an existing table.
        NEW_TABLE,
        /// Before the call, and again before each response, because the call may last long.
        EACH_RESPONSE
    }

    /// @param more the checks that a list of permissions cannot express
    record Rule<Q>(
            Check check,
            Function<Q, List<Permission>> permissions,
            BiConsumer<Q, RequestGuard> more) {}

    private final Map<String, Rule<?>> rules = new HashMap<>();

    MethodRules() {
        addItems();
        addTables();
        addStreams();
        addBackups();
        addBulkOperations();
        addRegions();
        addRegionLinks();
        addLinkedRegions();
        addCluster();
        addOperations();
        add(LoadGrpc.getDescribeLoadMethod(), Check.ONCE, MethodRules::describeLoad);
        addConfigChange(ConfigurationGrpc.getPutUsersMethod());
        addConfigChange(ConfigurationGrpc.getChangeSettingsMethod());
        addConfigChange(BackupAdminGrpc.getChangeBackupSetupMethod());
        addArchiveTrust();
    }

    /// These decide how far an archive is trusted, as the setup does, and so need its actions.
    private void addArchiveTrust() {
        Permission change = Permission.kvasir("ChangeBackupSetup", Resource.ACCOUNT);
        once(BackupAdminGrpc.getSealArchiveMethod(), _ -> change);
        once(BackupAdminGrpc.getConfirmArchiveMethod(), _ -> change);
        once(
                BackupAdminGrpc.getDescribeSealMethod(),
                _ -> Permission.kvasir("DescribeBackupSetup", Resource.ACCOUNT));
    }

    @SuppressWarnings("unchecked") // `add` pairs each method with a rule for its request type.
    <Q> Optional<Rule<Q>> of(MethodDescriptor<Q, ?> method) {
        return Optional.ofNullable((Rule<Q>) rules.get(method.getFullMethodName()));
    }

    private <Q> void add(
            MethodDescriptor<Q, ?> method, Check check, Function<Q, List<Permission>> permissions) {
        rules.put(method.getFullMethodName(), new Rule<>(check, permissions, (_, _) -> {}));
    }

    private <Q> void onArchives(
            MethodDescriptor<Q, ?> method, Check check, BiConsumer<Q, CopyAccess> more) {
        rules.put(
                method.getFullMethodName(),
                new Rule<Q>(
                        check,
                        _ -> List.of(),
                        (request, guard) -> more.accept(request, guard.copies())));
    }

    private <Q> void onReplica(
            MethodDescriptor<Q, ?> method,
            Function<Q, List<Permission>> permissions,
            BiConsumer<Q, ReplicaAccess> more) {
        rules.put(
                method.getFullMethodName(),
                new Rule<Q>(
                        Check.ONCE,
                        permissions,
                        (request, guard) -> more.accept(request, guard.replicas())));
    }

    private <Q> void onGroup(
            MethodDescriptor<Q, ?> method,
            Check check,
            Function<Q, String> table,
            Function<Q, String> group) {
        rules.put(
                method.getFullMethodName(),
                new Rule<Q>(
                        check,
                        table.andThen(MethodRules::records),
                        (request, guard) ->
                                guard.requireMemberOf(
                                        new GroupName(
                                                new TableName(table.apply(request)),
                                                group.apply(request)))));
    }

    private <Q> void onTable(
            MethodDescriptor<Q, ?> method, String action, Function<Q, String> name) {
        once(method, request -> Permission.dynamoDb(action, table(name.apply(request))));
    }

    private <Q> void once(MethodDescriptor<Q, ?> method, Function<Q, Permission> permission) {
        add(method, Check.ONCE, permission.andThen(List::of));
    }

    private void addItems() {
        DataMethods.ALL.forEach(method -> add(method.descriptor(), Check.ITEMS, _ -> List.of()));
        add(DataGrpc.getExchangeMethod(), Check.ITEMS, _ -> List.of());
        once(CacheGrpc.getListChangedMethod(), MethodRules::listChanged);
    }

    private void addTables() {
        add(TablesGrpc.getCreateTableMethod(), Check.NEW_TABLE, MethodRules::createTable);
        onReplica(
                TablesGrpc.getUpdateTableMethod(),
                MethodRules::updateTable,
                MethodRules::changeShared);
        once(
                TablesGrpc.getDescribeTableMethod(),
                request -> Permission.dynamoDb("DescribeTable", table(request.getTable())));
        once(
                TablesGrpc.getDeleteTableMethod(),
                request -> Permission.dynamoDb("DeleteTable", table(request.getTable())));
        onTable(TablesGrpc.getRepairIndexMethod(), "UpdateTable", RepairIndexRequest::getTable);
        once(
                TablesGrpc.getListTablesMethod(),
                _ -> Permission.dynamoDb("ListTables", Resource.TABLES));
        once(
                TablesGrpc.getListHotKeysMethod(),
                request ->
                        Permission.kvasir(
                                "ListHotKeys", index(request.getTable(), request.getIndex())));
    }

    /// The router keeps a group's progress in a system table on the caller's behalf.
    private void addStreams() {
        add(
                ChangesGrpc.getWatchMethod(),
                Check.EACH_RESPONSE,
                request -> records(request.getTable()));
        onGroup(
                GroupsGrpc.getTakeChangesMethod(),
                Check.EACH_RESPONSE,
                TakeChangesRequest::getTable,
                TakeChangesRequest::getGroup);
        onGroup(
                GroupsGrpc.getSettleChangesMethod(),
                Check.ONCE,
                SettleChangesRequest::getTable,
                SettleChangesRequest::getGroup);
        once(
                GroupsGrpc.getListGroupsMethod(),
                request ->
                        Permission.dynamoDb("DescribeStream", table(request.getTable()).streams()));
    }

    private void addBackups() {
        onArchives(
                BackupsGrpc.getCreateBackupMethod(),
                Check.ONCE,
                (request, access) -> access.requireBackup(request));
        onArchives(
                BackupsGrpc.getDescribeBackupMethod(),
                Check.ONCE,
                (request, access) ->
                        access.requireOnBackup("DescribeBackup", Resource.TABLES, request.getId()));
        onArchives(
                BackupsGrpc.getDeleteBackupMethod(),
                Check.ONCE,
                (request, access) ->
                        access.requireOnBackup("DeleteBackup", Resource.TABLES, request.getId()));
        once(BackupsGrpc.getDescribeScheduleMethod(), _ -> listBackups(""));
        once(BackupsGrpc.getListBackupsMethod(), request -> listBackups(request.getTable()));
        once(
                BackupsGrpc.getListRecoverableTablesMethod(),
                request -> listBackups(request.getTable()));
        onTable(
                BackupsGrpc.getUpdateRecoveryMethod(),
                "UpdateContinuousBackups",
                UpdateRecoveryRequest::getTable);
        onTable(
                BackupsGrpc.getDescribeRecoveryMethod(),
                "DescribeContinuousBackups",
                DescribeRecoveryRequest::getTable);
        onTable(
                BackupsGrpc.getDescribeRestoreMethod(),
                "DescribeTable",
                DescribeRestoreRequest::getTargetTable);
        onArchives(
                BackupsGrpc.getRestoreTableMethod(),
                Check.ONCE,
                (request, access) ->
                        access.requireRestore(
                                request.getSource(),
                                Resource.TABLES,
                                table(request.getTargetTable())));
        onArchives(
                BackupsGrpc.getRestoreItemsMethod(),
                Check.ONCE_AND_ITEMS,
                MethodRules::restoreItems);
    }

    private static Permission listBackups(String name) {
        return Permission.dynamoDb("ListBackups", name.isEmpty() ? Resource.TABLES : table(name));
    }

    private static void restoreItems(RestoreItemsRequest request, CopyAccess access) {
        RestoreSource source = request.getSource();
        boolean isNamed = !source.getBackupId().isEmpty() || !source.getTable().isEmpty();
        access.requireRestoreFrom(
                isNamed ? source : source.toBuilder().setTable(request.getTable()).build(),
                Resource.TABLES);
    }

    private void addBulkOperations() {
        rules.put(
                BulkOperationsGrpc.getStartBulkDeleteMethod().getFullMethodName(),
                new Rule<StartBulkDeleteRequest>(
                        Check.ONCE_AND_ITEMS,
                        _ -> List.of(),
                        (request, guard) ->
                                new BulkAccess(guard).requireStart(SelectingRequest.of(request))));
        rules.put(
                BulkOperationsGrpc.getStartBulkUpdateMethod().getFullMethodName(),
                new Rule<StartBulkUpdateRequest>(
                        Check.ONCE_AND_ITEMS,
                        _ -> List.of(),
                        (request, guard) ->
                                new BulkAccess(guard).requireStart(SelectingRequest.of(request))));
        rules.put(
                BulkOperationsGrpc.getStartRewindMethod().getFullMethodName(),
                new Rule<StartRewindRequest>(
                        Check.ONCE_AND_ITEMS,
                        _ -> List.of(),
                        (request, guard) -> new RewindAccess(guard).requireStart(request)));
        rules.put(
                BulkOperationsGrpc.getUndoRewindMethod().getFullMethodName(),
                new Rule<UndoRewindRequest>(
                        Check.ONCE_AND_ITEMS,
                        _ -> List.of(),
                        (request, guard) ->
                                new RewindAccess(guard).requireOn(request.getTable(), false)));
        add(
                BulkOperationsGrpc.getDescribeBulkOperationMethod(),
                Check.ONCE_AND_ITEMS,
                _ -> List.of());
        add(
                BulkOperationsGrpc.getCancelBulkOperationMethod(),
                Check.ONCE_AND_ITEMS,
                _ -> List.of());
        add(
                BulkOperationsGrpc.getListBulkOperationsMethod(),
                Check.ONCE_AND_ITEMS,
                _ -> List.of(Permission.dynamoDb("ListBulkOperations", Resource.BULK_OPERATIONS)));
    }

    private void addRegions() {
        rules.put(
                RegionsGrpc.getAddReplicaMethod().getFullMethodName(),
                new Rule<AddReplicaRequest>(
                        Check.ONCE,
                        request ->
                                List.of(
                                        Permission.dynamoDb(
                                                "UpdateTable", table(request.getTable()))),
                        (request, guard) -> {
                            guard.copies().requireNewReplica(table(request.getTable()));
                            guard.replicas()
                                    .requireCreation(
                                            table(request.getTable()), request.getRegionsList());
                        }));
        onReplica(
                RegionsGrpc.getRemoveReplicaMethod(),
                request ->
                        Stream.of("UpdateTable", "DeleteTableReplica")
                                .map(action ->
                                        Permission.dynamoDb(action, table(request.getTable())))
                                .toList(),
                (request, access) ->
                        access.requireRemoval(
                                table(request.getTable()),
                                request.getRegionsList(),
                                request.getForce()));
        onTable(
                RegionsGrpc.getListReplicasMethod(),
                "DescribeTable",
                ListReplicasRequest::getTable);
        once(
                RegionsGrpc.getCheckReplicasMethod(),
                request -> Permission.dynamoDb("Scan", table(request.getTable())).onAllData());
    }

    private void addLinkedRegions() {
        once(
                LinkedRegionsGrpc.getListRegionsMethod(),
                _ -> Permission.kvasir("DescribeCluster", Resource.ACCOUNT));
        for (MethodDescriptor<?, ?> method :
                List.of(
                        LinkedRegionsGrpc.getRevokeRegionTokensMethod(),
                        LinkedRegionsGrpc.getLinkRegionMethod(),
                        LinkedRegionsGrpc.getUnlinkRegionMethod())) {
            String action = Objects.requireNonNull(method.getBareMethodName());
            once(method, _ -> Permission.kvasir(action, Resource.ACCOUNT));
        }
        // The service audits the grant, because it needs the caller for the token.
        addConfigChange(LinkedRegionsGrpc.getCreateRegionTokenMethod());
    }

    private void addRegionLinks() {
        for (var read :
                List.of(
                        RegionLinkGrpc.getCutMethod(),
                        RegionLinkGrpc.getScanMethod(),
                        RegionLinkGrpc.getReadLogMethod())) {
            add(read, Check.ONCE, request -> link(request.getRoute(), false));
        }
        add(
                RegionLinkGrpc.getWatchLogsMethod(),
                Check.ONCE,
                request ->
                        request.getLogsList().stream()
                                .flatMap(log -> link(log.getRoute(), false).stream())
                                .toList());
        add(RegionLinkGrpc.getJoinMethod(), Check.ONCE, request -> link(request.getRoute(), true));
        onReplica(
                RegionLinkGrpc.getForwardMethod(),
                request -> link(request.getRoute(), true),
                (request, access) ->
                        access.requireForwarded(
                                request.getRequest().toStringUtf8(),
                                table(request.getRoute().getTable())));
        onReplica(
                RegionLinkGrpc.getGossipMethod(),
                request -> link(request.getRoute(), request.getLeave()),
                (request, access) -> {
                    if (request.getLeave()) {
                        access.requireLeave(table(request.getRoute().getTable()));
                    }
                });
    }

    /// @param manages whether the other region creates, changes or deletes the local replica
    private static List<Permission> link(PeerRoute route, boolean manages) {
        Permission replicate = Permission.kvasir("Replicate", table(route.getTable()));
        return manages
                ? List.of(replicate, Permission.kvasir("ManageReplica", replicate.resource()))
                : List.of(replicate);
    }

    /// The service audits the grant, because only it knows what changes.
    private <Q> void addConfigChange(MethodDescriptor<Q, ?> method) {
        Permission needed =
                Permission.kvasir(
                        Objects.requireNonNull(method.getBareMethodName()), Resource.ACCOUNT);
        rules.put(
                method.getFullMethodName(),
                new Rule<Q>(
                        Check.ONCE_AND_ITEMS, _ -> List.of(), (_, guard) -> guard.recheck(needed)));
    }

    /// The service needs the caller's name, for the reason of the operation.
    private void addOperations() {
        for (MethodDescriptor<?, ?> method :
                List.of(
                        ClusterGrpc.getSplitPartitionMethod(),
                        ClusterGrpc.getMergePartitionsMethod(),
                        ClusterGrpc.getMovePartitionMethod(),
                        ClusterGrpc.getTransferLeaderMethod(),
                        ClusterGrpc.getChangeNodeMethod())) {
            String action = Objects.requireNonNull(method.getBareMethodName());
            add(
                    method,
                    Check.ONCE_AND_ITEMS,
                    _ -> List.of(Permission.kvasir(action, Resource.ACCOUNT)));
        }
    }

    private void addCluster() {
        List<MethodDescriptor<?, ?>> methods =
                List.of(
                        ClusterGrpc.getDescribeClusterMethod(),
                        ClusterGrpc.getListOperationsMethod(),
                        MachinesGrpc.getRemoveMachineMethod(),
                        MachinesGrpc.getRevokeJoinTokensMethod(),
                        MachinesGrpc.getSetSharedNamesMethod(),
                        MachinesGrpc.getRotateAuthorityMethod(),
                        ConfigurationGrpc.getGetUsersMethod(),
                        ConfigurationGrpc.getListSettingsMethod(),
                        BackupAdminGrpc.getDescribeBackupSetupMethod(),
                        MaintenanceGrpc.getChangeControlPlaneMethod(),
                        MaintenanceGrpc.getFinalizeUpgradeMethod(),
                        MaintenanceGrpc.getGetDiagnosticsMethod(),
                        MaintenanceGrpc.getRaiseReplicationFactorMethod(),
                        MaintenanceGrpc.getRecoverClusterMethod(),
                        MaintenanceGrpc.getRecoverPartitionsMethod(),
                        MaintenanceGrpc.getScrubPartitionsMethod(),
                        MaintenanceGrpc.getSetLeaderZoneMethod());
        Permission describe = Permission.kvasir("DescribeCluster", Resource.ACCOUNT);
        once(MaintenanceGrpc.getCheckHealthMethod(), _ -> describe);
        once(MaintenanceGrpc.getDescribeZonesMethod(), _ -> describe);
        once(MachinesGrpc.getListMachinesMethod(), _ -> describe);
        // A join secret admits machines as a join token does, so it needs the same action. With an
        // action of its own, it would bypass policies that deny CreateJoinToken.
        add(
                MachinesGrpc.getAcceptJoinSecretMethod(),
                Check.ONCE_AND_ITEMS,
                _ -> List.of(Permission.kvasir("CreateJoinToken", Resource.ACCOUNT)));
        once(
                MachinesGrpc.getChangeSharedNamesMethod(),
                _ -> Permission.kvasir("SetSharedNames", Resource.ACCOUNT));
        add(
                MachinesGrpc.getCreateJoinTokenMethod(),
                Check.ONCE_AND_ITEMS,
                _ -> List.of(Permission.kvasir("CreateJoinToken", Resource.ACCOUNT)));
        for (MethodDescriptor<?, ?> method : methods) {
            String action = Objects.requireNonNull(method.getBareMethodName());
            once(method, _ -> Permission.kvasir(action, Resource.ACCOUNT));
        }
        add(
                ClusterGrpc.getWatchMapMethod(),
                Check.EACH_RESPONSE,
                _ -> List.of(Permission.kvasir("WatchMap", Resource.ACCOUNT)));
    }

    /// The list has the hashes of all changed keys, so the caller must be able to read any item.
    private static Permission listChanged(ListChangedRequest request) {
        String action = request.getIndex().isEmpty() ? "GetItem" : "Query";
        return Permission.dynamoDb(action, index(request.getTable(), request.getIndex()))
                .onAllData();
    }

    /// The names of users and tables are diagnostics, as in a server's log. Prefixes are keys.
    private static List<Permission> describeLoad(DescribeLoadRequest request) {
        Permission diagnostics = Permission.kvasir("GetDiagnostics", Resource.ACCOUNT);
        return LoadQuery.of(request).hasKeys()
                ? List.of(
                        diagnostics,
                        Permission.kvasir(
                                "ListHotKeys", index(request.getTable(), request.getIndex())))
                : List.of(diagnostics);
    }

    private static List<Permission> records(String table) {
        return List.of(Permission.dynamoDb("GetRecords", table(table).streams()));
    }

    private static List<Permission> createTable(CreateTableRequest request) {
        Resource table = table(request.getTable());
        List<Tag> tags = request.getSettings().getTagsList();
        List<Permission> needed = new ArrayList<>();
        needed.add(Permission.dynamoDb("CreateTable", table).withRequestTags(byKey(tags)));
        addTagging(table, tags, List.of(), needed);
        if (request.getSettings().hasResourcePolicy()) {
            needed.add(Permission.dynamoDb("PutResourcePolicy", table));
        }
        if (!request.getSettings().getTimeToLiveAttribute().isEmpty()) {
            needed.add(Permission.dynamoDb("UpdateTimeToLive", table));
        }
        return needed;
    }

    /// This one method does the work of several DynamoDB operations, and needs their actions.
    private static List<Permission> updateTable(UpdateTableRequest request) {
        Resource table = table(request.getTable());
        List<Permission> needed = new ArrayList<>();
        addTagging(table, request.getTagsPutList(), request.getTagsRemovedList(), needed);
        addTagging(
                table.streams(),
                request.getStreamTagChange().getPutList(),
                request.getStreamTagChange().getRemovedList(),
                needed);
        if (request.hasTimeToLiveAttribute() || request.hasReturnsExpired()) {
            needed.add(Permission.dynamoDb("UpdateTimeToLive", table));
        }
        if (request.hasResourcePolicyChange()) {
            ResourcePolicyChange change = request.getResourcePolicyChange();
            needed.add(
                    Permission.dynamoDb(
                            change.hasPolicy() ? "PutResourcePolicy" : "DeleteResourcePolicy",
                            change.hasStream() ? table.streams() : table));
            if (change.getRestores()) {
                needed.add(RESTORE);
            }
        }
        UpdateTableRequest.Builder rest =
                request.toBuilder()
                        .clearTable()
                        .clearTagsPut()
                        .clearTagsRemoved()
                        .clearStreamTagChange()
                        .clearTimeToLiveAttribute()
                        .clearReturnsExpired()
                        .clearResourcePolicyChange()
                        .clearThroughputChanges();
        for (ThroughputChange change : request.getThroughputChangesList()) {
            if (change.hasInsights()) {
                needed.add(
                        Permission.dynamoDb(
                                "UpdateContributorInsights",
                                index(request.getTable(), change.getIndex())));
            }
            if (change.hasReadScaling() || change.hasWriteScaling()) {
                needed.add(Permission.dynamoDb("UpdateTableReplicaAutoScaling", table));
            }
            ThroughputChange other =
                    change.toBuilder()
                            .clearIndex()
                            .clearInsights()
                            .clearReadScaling()
                            .clearWriteScaling()
                            .build();
            if (other.getSerializedSize() > 0) {
                rest.addThroughputChanges(other);
            }
        }
        if (needed.isEmpty() || rest.build().getSerializedSize() > 0) {
            needed.add(Permission.dynamoDb("UpdateTable", table));
        }
        return needed;
    }

    private static void changeShared(UpdateTableRequest request, ReplicaAccess access) {
        if (request.hasTimeToLiveAttribute() || request.hasReturnsExpired()) {
            access.requireSharedChange("UpdateTimeToLive", table(request.getTable()));
        }
        if (request.hasProvisioned()
                || request.hasOnDemand()
                || request.getIndexChangesCount() > 0
                || request.hasStreamChange()) {
            access.requireSharedChange("UpdateTable", table(request.getTable()));
        }
    }

    private static void addTagging(
            Resource resource, List<Tag> put, List<String> removed, List<Permission> needed) {
        if (!put.isEmpty()) {
            needed.add(Permission.dynamoDb("TagResource", resource).withRequestTags(byKey(put)));
        }
        if (!removed.isEmpty()) {
            needed.add(
                    Permission.dynamoDb("UntagResource", resource)
                            .with(ConditionKey.TAG_KEYS, removed));
        }
    }

    private static Map<String, String> byKey(List<Tag> tags) {
        Map<String, String> values = new LinkedHashMap<>();
        for (Tag tag : tags) {
            if (values.put(tag.getKey(), tag.getValue()) != null) {
                throw new InvalidArgumentException(
                        "duplicate tag key '" + ErrorText.value(tag.getKey()) + "'");
            }
        }
        return values;
    }

    static Resource table(String name) {
        return Resource.of(new TableName(name));
    }

    private static Resource index(String table, String index) {
        return table(table).index(Optional.of(index).filter(name -> !name.isEmpty()));
    }
}
