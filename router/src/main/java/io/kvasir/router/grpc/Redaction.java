package io.kvasir.router.grpc;

import com.google.protobuf.ByteString;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ChangeStream;
import io.kvasir.proto.v1.CreateBackupResponse;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.KeyRange;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListChangedResponse;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.access.TableWarnings;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/// The removal from gRPC responses of the resource policies and keys that the caller may not read.
final class Redaction {
    private Redaction() {}

    static Object of(Object response, RequestGuard guard) {
        return switch (response) {
            case TableResponse described -> withReadablePolicies(described, guard);
            case DescribeClusterResponse cluster ->
                    withReadableKeys(cluster, guard.readableKeyspaces());
            case ListChangedResponse changed when changed.hasReset() ->
                    changed.toBuilder()
                            .setReset(withReadablePolicies(changed.getReset(), guard))
                            .build();
            case Backup backup -> withReadablePolicies(backup, guard);
            case CreateBackupResponse created ->
                    created.toBuilder()
                            .clearBackups()
                            .addAllBackups(withReadablePolicies(created.getBackupsList(), guard))
                            .build();
            case ListBackupsResponse listed ->
                    listed.toBuilder()
                            .clearBackups()
                            .addAllBackups(withReadablePolicies(listed.getBackupsList(), guard))
                            .build();
            default -> response;
        };
    }

    private static TableResponse withReadablePolicies(TableResponse described, RequestGuard guard) {
        Table shown = withReadablePolicies(described.getTable(), guard);
        boolean isWhole = shown.equals(described.getTable());
        List<String> harmless = TableWarnings.harmless(shown.getName());
        return described.toBuilder()
                .setTable(shown)
                .clearWarnings()
                .addAllWarnings(
                        described.getWarningsList().stream()
                                .filter(warning -> isWhole || harmless.contains(warning))
                                .toList())
                .build();
    }

    private static List<Backup> withReadablePolicies(List<Backup> backups, RequestGuard guard) {
        return backups.stream().map(backup -> withReadablePolicies(backup, guard)).toList();
    }

    private static Backup withReadablePolicies(Backup backup, RequestGuard guard) {
        return backup.hasTable()
                ? backup.toBuilder()
                        .setTable(withReadablePolicies(backup.getTable(), guard))
                        .build()
                : backup;
    }

    private static Table withReadablePolicies(Table table, RequestGuard guard) {
        Resource resource = MethodRules.table(table.getName());
        Table.Builder shown = table.toBuilder();
        if (table.getSettings().hasResourcePolicy()
                && !guard.allows(Permission.dynamoDb("GetResourcePolicy", resource))) {
            shown.getSettingsBuilder().clearResourcePolicy();
        }
        if (!guard.allows(Permission.dynamoDb("GetResourcePolicy", resource.streams()))) {
            shown.getStreamsBuilderList().forEach(ChangeStream.Builder::clearResourcePolicy);
        }
        return shown.build();
    }

    /// Partition boundaries are keys of items.
    private static DescribeClusterResponse withReadableKeys(
            DescribeClusterResponse cluster, IntPredicate isReadable) {
        UnaryOperator<ByteString> shown =
                bound ->
                        isReadable.test(GlobalKey.keyspaceNumber(bound.asReadOnlyByteBuffer()))
                                ? bound
                                : ItemCodec.toWire(GlobalKey.redacted(ItemCodec.fromWire(bound)));
        DescribeClusterResponse.Builder redacted = cluster.toBuilder();
        for (PartitionStatus.Builder each : redacted.getPartitionsBuilderList()) {
            KeyRange.Builder range = each.getPartitionBuilder().getRangeBuilder();
            range.setStart(shown.apply(range.getStart())).setEnd(shown.apply(range.getEnd()));
        }
        return redacted.build();
    }
}
