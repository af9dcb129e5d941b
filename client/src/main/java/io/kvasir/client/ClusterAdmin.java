package io.kvasir.client;

import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetupStatus;
import io.kvasir.proto.v1.ChangeBackupSetupRequest;
import io.kvasir.proto.v1.ChangeControlPlaneRequest;
import io.kvasir.proto.v1.ChangeControlPlaneResponse;
import io.kvasir.proto.v1.ChangeNodeRequest;
import io.kvasir.proto.v1.ChangeNodeRequest.Change;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.ConfirmArchiveRequest;
import io.kvasir.proto.v1.DescribeBackupSetupRequest;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.DescribeZonesRequest;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.FinalizeUpgradeRequest;
import io.kvasir.proto.v1.FinalizeUpgradeResponse;
import io.kvasir.proto.v1.GetDiagnosticsRequest;
import io.kvasir.proto.v1.GetUsersRequest;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ListHotKeysRequest;
import io.kvasir.proto.v1.ListHotKeysResponse;
import io.kvasir.proto.v1.ListOperationsRequest;
import io.kvasir.proto.v1.ListSettingsRequest;
import io.kvasir.proto.v1.ListSettingsResponse;
import io.kvasir.proto.v1.LoadGrpc;
import io.kvasir.proto.v1.LoadReport;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.MergePartitionsRequest;
import io.kvasir.proto.v1.MovePartitionRequest;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.OperationResponse;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.proto.v1.RaiseReplicationFactorRequest;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import io.kvasir.proto.v1.RepairIndexRequest;
import io.kvasir.proto.v1.ScrubPartitionsRequest;
import io.kvasir.proto.v1.SealRequest;
import io.kvasir.proto.v1.SealStatus;
import io.kvasir.proto.v1.SetLeaderZoneRequest;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.TransferLeaderRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.proto.v1.Zones;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The cluster administration API, in the types of the gRPC protocol. A command returns once it is
/// accepted; [#operations()] reports its progress. All methods throw [KvasirException] on failure.
public final class ClusterAdmin {
    private final BlockingCalls calls;

    ClusterAdmin(BlockingCalls calls) {
        this.calls = calls;
    }

    /// Returns the API for the machines of `kvasir start`.
    public MachineAdmin machines() {
        return new MachineAdmin(calls);
    }

    /// Describes a table, with the region and account of its ARN.
    public TableResponse table(String name) {
        return calls.call(TablesGrpc.getDescribeTableMethod(), Requests.describeTable(name));
    }

    /// Gives a table the resource policy from its backup. Unlike an update, this accepts a Deny
    /// that cannot apply, which the cluster's health then reports. It needs `kvasir:PutUsers`.
    public void restoreResourcePolicy(String table, ResourcePolicy policy) {
        restorePolicy(UpdateTableRequest.newBuilder().setTable(table), policy);
    }

    /// Does the same for the table's stream with this number.
    public void restoreResourcePolicy(String table, int stream, ResourcePolicy policy) {
        var request = UpdateTableRequest.newBuilder().setTable(table);
        request.getResourcePolicyChangeBuilder().setStream(stream);
        restorePolicy(request, policy);
    }

    private void restorePolicy(UpdateTableRequest.Builder request, ResourcePolicy policy) {
        request.getResourcePolicyChangeBuilder()
                .setRestores(true)
                .getPolicyBuilder()
                .setDocument(policy.document())
                .setRevision(policy.revision());
        calls.call(TablesGrpc.getUpdateTableMethod(), request.build());
    }

    /// Returns the API that links clusters of `kvasir start` as regions.
    public RegionAdmin regions() {
        return new RegionAdmin(calls);
    }

    /// Describes the nodes, partitions, tables and control plane members.
    public DescribeClusterResponse describe() {
        return calls.call(
                ClusterGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance());
    }

    /// Returns the status of a partition, including why the planner takes no further action on it.
    /// Empty if no partition has this id.
    public Optional<PartitionStatus> explain(long partition) {
        return calls
                .call(
                        ClusterGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.newBuilder().setExplainPartition(partition).build())
                .getPartitionsList()
                .stream()
                .findFirst();
    }

    /// Lists running operations, then finished ones, newest first.
    public List<Operation> operations() {
        return calls.call(
                        ClusterGrpc.getListOperationsMethod(),
                        ListOperationsRequest.getDefaultInstance())
                .getOperationsList();
    }

    /// Lists the most accessed and most throttled keys of the last seconds. The response has no
    /// keys unless Contributor Insights is enabled for the table or index.
    ///
    /// @param index a global secondary index; empty for the table itself
    public ListHotKeysResponse hotKeys(String table, Optional<String> index) {
        return calls.call(
                TablesGrpc.getListHotKeysMethod(),
                ListHotKeysRequest.newBuilder().setTable(table).setIndex(index.orElse("")).build());
    }

    /// Counts the item requests of the whole cluster by user, client address, table, index,
    /// operation or key prefix. It blocks for the request's duration, 2 seconds by default, so the
    /// client's timeout must be at least 2 seconds longer.
    public LoadReport load(DescribeLoadRequest request) {
        return calls.call(LoadGrpc.getDescribeLoadMethod(), request);
    }

    /// Sends the current state of some items to a global index again. This is safe beside
    /// concurrent writes, and safe to repeat. A strong read of the index then sees the result.
    ///
    /// @param keys 1 to 100 keys of items, which need not exist. If a key also has the index's key
    ///   attributes, the entry with those values is deleted, unless it is the item's current entry.
    public void repairIndex(String table, String index, List<Item> keys) {
        RepairIndexRequest.Builder request =
                RepairIndexRequest.newBuilder().setTable(table).setIndex(index);
        keys.forEach(key -> request.addKeys(ItemCodec.toWire(key)));
        calls.call(TablesGrpc.getRepairIndexMethod(), request.build(), Kind.REPEATABLE_WRITE);
    }

    /// Splits a partition in two.
    ///
    /// @param at the first global key of the new partition; empty to split in the middle
    public Operation split(long partition, Optional<Bytes> at) {
        SplitPartitionRequest.Builder request =
                SplitPartitionRequest.newBuilder().setPartition(partition);
        at.map(ItemCodec::toWire).ifPresent(request::setAt);
        return command(ClusterGrpc.getSplitPartitionMethod(), request.build());
    }

    /// Merges a partition with its right neighbour.
    public Operation merge(long left) {
        return command(
                ClusterGrpc.getMergePartitionsMethod(),
                MergePartitionsRequest.newBuilder().setLeft(left).build());
    }

    /// Merges two partitions; `right` must be the right neighbour of `left`.
    public Operation merge(long left, long right) {
        return command(
                ClusterGrpc.getMergePartitionsMethod(),
                MergePartitionsRequest.newBuilder().setLeft(left).setRight(right).build());
    }

    /// Moves one replica of a partition to another node.
    public Operation move(long partition, String fromNode, String toNode) {
        return command(
                ClusterGrpc.getMovePartitionMethod(),
                MovePartitionRequest.newBuilder()
                        .setPartition(partition)
                        .setFromNode(fromNode)
                        .setToNode(toNode)
                        .build());
    }

    /// Transfers a partition's leadership to its replica on another node.
    public Operation transferLeader(long partition, String toNode) {
        return command(
                ClusterGrpc.getTransferLeaderMethod(),
                TransferLeaderRequest.newBuilder()
                        .setPartition(partition)
                        .setToNode(toNode)
                        .build());
    }

    /// Moves all replicas off a node.
    public Operation drain(String node) {
        return change(node, Change.DRAIN);
    }

    /// Cancels a drain, so that the node can hold replicas again.
    public Operation undrain(String node) {
        return change(node, Change.UNDRAIN);
    }

    /// Moves a node's leaderships away and postpones its repair. Fails if stopping the node would
    /// cost a partition its quorum.
    ///
    /// @param duration from now, at most 7 days; zero only reports on a maintenance in progress
    /// @return an operation that has ended if the node is safe to stop
    public Operation startMaintenance(String node, Duration duration) {
        return command(
                ClusterGrpc.getChangeNodeMethod(),
                ChangeNodeRequest.newBuilder()
                        .setNode(node)
                        .setChange(Change.START_MAINTENANCE)
                        .setMaintenanceMs(duration.toMillis())
                        .build());
    }

    /// Ends a node's maintenance, so that it leads again, or is repaired if it is still down.
    public Operation endMaintenance(String node) {
        return change(node, Change.END_MAINTENANCE);
    }

    /// Gives every partition this many replicas, in the background. The factor cannot be lowered.
    public void raiseReplicationFactor(int factor) {
        var unused =
                calls.call(
                        MaintenanceGrpc.getRaiseReplicationFactorMethod(),
                        RaiseReplicationFactorRequest.newBuilder().setFactor(factor).build());
    }

    /// Returns the users and roles that the cluster holds, with placeholders for their secrets.
    public GetUsersResponse users() {
        return calls.call(
                ConfigurationGrpc.getGetUsersMethod(), GetUsersRequest.getDefaultInstance());
    }

    /// Replaces the users and roles, and waits a few seconds for the servers to apply them.
    ///
    /// @throws ConditionFailedException if they have changed since [#users()] returned the version
    public ConfigChange putUsers(PutUsersRequest request) {
        return calls.call(ConfigurationGrpc.getPutUsersMethod(), request);
    }

    /// Lists the settings that the cluster can hold, and the servers' progress with them.
    public ListSettingsResponse settings() {
        return calls.call(
                ConfigurationGrpc.getListSettingsMethod(),
                ListSettingsRequest.getDefaultInstance());
    }

    /// Sets and resets shared settings, and waits a few seconds for the servers to apply them.
    public ConfigChange changeSettings(ChangeSettingsRequest request) {
        return calls.call(ConfigurationGrpc.getChangeSettingsMethod(), request);
    }

    /// Describes the archive whose key the cluster holds, without its secrets.
    public BackupSetupStatus backupSetup() {
        return calls.call(
                BackupAdminGrpc.getDescribeBackupSetupMethod(),
                DescribeBackupSetupRequest.getDefaultInstance());
    }

    /// Tests an archive from every router, and has the cluster hold its key and credentials. Store
    /// the key safely first, because no call returns it. This can take a minute.
    ///
    /// @throws ConditionFailedException if the setup has changed since [#backupSetup()] returned
    ///   its revision
    public BackupSetupStatus changeBackupSetup(BackupSetup setup) {
        return calls.call(
                BackupAdminGrpc.getChangeBackupSetupMethod(),
                ChangeBackupSetupRequest.newBuilder().setSetup(setup).build());
    }

    /// Starts to seal an encrypted archive, which then accepts the unencrypted objects that it has
    /// now, and no later ones. The caller vouches for them.
    ///
    /// @param archive empty for the default archive
    public SealStatus sealArchive(String archive) {
        return calls.call(
                BackupAdminGrpc.getSealArchiveMethod(),
                SealRequest.newBuilder().setArchive(archive).build());
    }

    /// Returns the progress of [#sealArchive].
    public SealStatus describeSeal(String archive) {
        return calls.call(
                BackupAdminGrpc.getDescribeSealMethod(),
                SealRequest.newBuilder().setArchive(archive).build());
    }

    /// Lets the default archive receive the users' new secrets again, after an administrator's
    /// access has ended. Returns whether any were being withheld.
    ///
    /// @param keyId that of your own copy of the archive's key
    /// @throws InvalidRequestException if the archive has another location or key
    public boolean confirmArchive(String location, String keyId) {
        return calls.call(
                        BackupAdminGrpc.getConfirmArchiveMethod(),
                        ConfirmArchiveRequest.newBuilder()
                                .setLocation(location)
                                .setKeyId(keyId)
                                .build())
                .getWasWithheld();
    }

    /// Makes a copy of another cluster forget that cluster's archive, keys and credentials. Does
    /// nothing if backups are not set up.
    ///
    /// @throws InvalidRequestException if the cluster's backups are its own
    public BackupSetupStatus forgetOriginal() {
        return calls.call(
                BackupAdminGrpc.getChangeBackupSetupMethod(),
                ChangeBackupSetupRequest.newBuilder().setForgetOriginal(true).build());
    }

    /// Removes a stopped node that holds no replicas from the cluster.
    public Operation remove(String node) {
        return change(node, Change.REMOVE);
    }

    /// Returns whether the cluster is healthy, degraded or unavailable, with the reasons.
    public HealthReport health() {
        return calls.call(
                MaintenanceGrpc.getCheckHealthMethod(), CheckHealthRequest.getDefaultInstance());
    }

    /// Returns the settings, metrics and recent log of a node or control plane that [#health()]
    /// lists.
    ///
    /// @param role empty for the router that serves the call
    public Diagnostics diagnostics(String role, String id) {
        return calls.call(
                MaintenanceGrpc.getGetDiagnosticsMethod(),
                GetDiagnosticsRequest.newBuilder().setRole(role).setId(id).build());
    }

    /// Describes the regions of a stretched cluster, and the zones of the leaders.
    public Zones zones() {
        return calls.call(
                MaintenanceGrpc.getDescribeZonesMethod(),
                DescribeZonesRequest.getDefaultInstance());
    }

    /// Moves the partitions' leaders to one zone. An empty name ends the preference.
    public Zones setLeaderZone(String zone) {
        return calls.call(
                MaintenanceGrpc.getSetLeaderZoneMethod(),
                SetLeaderZoneRequest.newBuilder().setZone(zone).build());
    }

    /// Requests scrubs of the partitions, or of all if none is given, and returns their ids.
    public List<Long> scrub(List<Long> partitions) {
        var request = ScrubPartitionsRequest.newBuilder().addAllPartitions(partitions).build();
        return calls.call(MaintenanceGrpc.getScrubPartitionsMethod(), request).getPartitionsList();
    }

    /// Raises a held cluster level, after which no server can be rolled back. Fails while a server
    /// runs an older version or is down.
    public FinalizeUpgradeResponse finalizeUpgrade() {
        return calls.call(
                MaintenanceGrpc.getFinalizeUpgradeMethod(),
                FinalizeUpgradeRequest.getDefaultInstance());
    }

    /// Adds a control plane to the voters or removes one, and returns once that is committed.
    public ChangeControlPlaneResponse changeControlPlane(ChangeControlPlaneRequest request) {
        return calls.call(MaintenanceGrpc.getChangeControlPlaneMethod(), request);
    }

    /// Previews or performs the recovery of control planes that have lost their state.
    public RecoverClusterResponse recoverCluster(RecoverClusterRequest request) {
        return calls.call(MaintenanceGrpc.getRecoverClusterMethod(), request);
    }

    /// Previews or performs the replacement of partitions without a quorum, which can lose
    /// acknowledged writes.
    public RecoverPartitionsResponse recoverPartitions(RecoverPartitionsRequest request) {
        return calls.call(MaintenanceGrpc.getRecoverPartitionsMethod(), request);
    }

    private Operation change(String node, Change change) {
        return command(
                ClusterGrpc.getChangeNodeMethod(),
                ChangeNodeRequest.newBuilder().setNode(node).setChange(change).build());
    }

    private <Q> Operation command(MethodDescriptor<Q, OperationResponse> method, Q request) {
        return calls.call(method, request).getOperation();
    }
}
