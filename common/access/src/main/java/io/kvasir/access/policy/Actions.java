package io.kvasir.access.policy;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The catalog of actions. It includes those of features that Kvasir lacks, so that policies from
/// AWS load, while a misspelled action, which would disable a Deny, does not.
public final class Actions {
    public static final String VIEW_CONSOLE = "kvasir:ViewConsole";

    /// A user whom a role trusts needs no Allow for this action, so a policy can only deny it.
    public static final String ASSUME_ROLE = "sts:AssumeRole";

    /// Permits reading and deleting a table's resource policy, even if that policy denies it.
    static final String RECOVER_RESOURCE_POLICY = "kvasir:RecoverResourcePolicy";

    private static final String DYNAMODB =
            """
            AssociateTableReplica BatchExecuteStatement BatchGetItem BatchWriteItem
            ConditionCheckItem CreateBackup CreateGlobalTable CreateGlobalTableWitness CreateTable
            CreateTableReplica DeleteBackup DeleteGlobalTableWitness DeleteItem DeleteResourcePolicy
            DeleteTable DeleteTableReplica DescribeBackup DescribeContinuousBackups
            DescribeContributorInsights DescribeEndpoints DescribeExport DescribeGlobalTable
            DescribeGlobalTableSettings DescribeImport DescribeKinesisStreamingDestination
            DescribeLimits DescribeReservedCapacity DescribeReservedCapacityOfferings DescribeStream
            DescribeTable DescribeTableReplicaAutoScaling DescribeTimeToLive
            DisableKinesisStreamingDestination EnableKinesisStreamingDestination ExecuteStatement
            ExecuteTransaction ExportTableToPointInTime GetAbacStatus GetItem GetRecords
            GetResourcePolicy GetShardIterator ImportTable InjectError ListBackups
            ListContributorInsights ListExports ListGlobalTables ListImports ListStreams ListTables
            ListTagsOfResource PartiQLDelete PartiQLInsert PartiQLSelect PartiQLUpdate
            PurchaseReservedCapacityOfferings PutItem PutResourcePolicy Query ReadDataForReplication
            ReplicateSettings RestoreTableFromAwsBackup RestoreTableFromBackup
            RestoreTableToPointInTime Scan SearchVectors StartAwsBackupJob TagResource
            TransactGetItems TransactWriteItems UntagResource UpdateAbacStatus
            UpdateContinuousBackups UpdateContributorInsights UpdateGlobalTable
            UpdateGlobalTableSettings UpdateGlobalTableVersion UpdateItem
            UpdateKinesisStreamingDestination UpdateTable UpdateTableReplicaAutoScaling
            UpdateTimeToLive WriteDataForReplication
            BulkPutItems CancelBulkOperation DescribeBulkOperation ListBulkOperations StartBulkOperation
            """;
    private static final String KVASIR =
"""
            ChangeNode DescribeCluster ListHotKeys ListOperations MergePartitions MovePartition
            GetDiagnostics RecoverCluster RecoverPartitions ScrubPartitions SetLeaderZone
            FinalizeUpgrade ChangeControlPlane RaiseReplicationFactor BulkDeleteItems BulkUpdateItems
            GetUsers PutUsers ListSettings ChangeSettings RewindTable
            RemoveMachine CreateJoinToken RevokeJoinTokens SetSharedNames RotateAuthority
            RecoverResourcePolicy SplitPartition TransferLeader ViewConsole WatchMap Replicate ManageReplica
""";

    /// The actions that set up backups and link regions.
    private static final String KVASIR_SETUP =
            """
            DescribeBackupSetup ChangeBackupSetup
            CreateRegionToken RevokeRegionTokens LinkRegion UnlinkRegion
            """;

    /// Imports and exports need these on an archive's prefix.
    private static final String S3 = "GetObject PutObject";

    private static final List<String> KVASIR_ON_TABLES =
            of(
                            "kvasir:",
                            "BulkDeleteItems BulkUpdateItems ListHotKeys ManageReplica RecoverResourcePolicy Replicate RewindTable ViewConsole")
                    .toList();

    private static final List<String> OF_SEVERAL_REQUESTS =
            of(
                            "dynamodb:",
                            "TransactGetItems TransactWriteItems ExecuteStatement BatchExecuteStatement ExecuteTransaction")
                    .toList();

    private static final Pattern FORM = Pattern.compile("\\*|[a-z0-9-]+:[a-z0-9*?_-]+");

    static final List<String> ALL =
            Stream.of(
                            of("dynamodb:", DYNAMODB),
                            of("kvasir:", KVASIR),
                            of("kvasir:", KVASIR_SETUP),
                            of("s3:", S3),
                            Stream.of(ASSUME_ROLE))
                    .flatMap(actions -> actions)
                    .toList();

    private Actions() {}

    private static Stream<String> of(String service, String names) {
        return Pattern.compile("\\s+").splitAsStream(names).map(service::concat);
    }

    /// Returns the actions that a pattern matches, ignoring case; other AWS services need not match
    /// any.
    ///
    /// @throws InvalidArgumentException if it is malformed or misspelled
    public static List<String> matching(String pattern) {
        String lower = pattern.toLowerCase(Locale.ROOT);
        if (!FORM.matcher(lower).matches()) {
            throw new InvalidArgumentException(
                    "action '" + pattern + "' must be * or SERVICE:ACTION");
        }
        Glob glob = Glob.of(lower);
        List<String> found =
                ALL.stream().filter(each -> glob.matches(each.toLowerCase(Locale.ROOT))).toList();
        if (found.isEmpty() && (lower.startsWith("dynamodb:") || lower.startsWith("kvasir:"))) {
            throw new InvalidArgumentException("unknown action '" + pattern + "'");
        }
        return found;
    }

    /// Whether an action is checked only on the resource `*`, for the whole cluster.
    public static boolean isOnCluster(String action) {
        return action.startsWith("kvasir:") && !KVASIR_ON_TABLES.contains(action);
    }

    /// Whether an action is never checked, because each item or statement needs its own.
    public static boolean isOfSeveralRequests(String action) {
        return OF_SEVERAL_REQUESTS.contains(action);
    }

    /// Whether a valid pattern matches only actions that set up backups or link regions.
    public static boolean isSetup(String pattern) {
        List<String> found = matching(pattern);
        return !found.isEmpty() && of("kvasir:", KVASIR_SETUP).toList().containsAll(found);
    }
}
