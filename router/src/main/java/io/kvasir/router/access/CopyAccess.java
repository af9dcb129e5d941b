package io.kvasir.router.access;

import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.DescribeBackupRequest;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// The authorization of backups, restores, exports, imports and new replicas, for both APIs.
/// Methods block.
///
/// These calls copy whole tables. Besides their own action they require that no policy denies
/// reading the source or writing the target, so a copy cannot get round a Deny.
public final class CopyAccess {

    private static final List<String> WRITES = List.of("CreateTable", "PutItem");

    /// The source does not exist, which the call itself reports once it is authorized.
    private static final Set<ErrorCode> ABSENT =
            Set.of(
                    ErrorCode.TABLE_NOT_FOUND,
                    ErrorCode.BACKUP_NOT_FOUND,
                    ErrorCode.RECOVERY_UNAVAILABLE,
                    ErrorCode.INVALID_RESTORE_TIME);

    private final RequestGuard guard;
    private final AccessControl control;

    /// The source table of a copy, with the metadata that its authorization uses.
    ///
    /// @param allowing the metadata whose tags and policy can allow a request
    /// @param denying the metadata whose tags and policy can deny one
    private record Source(Resource table, Optional<Table> allowing, Optional<Table> denying) {}

    CopyAccess(RequestGuard guard, AccessControl control) {
        this.guard = guard;
        this.control = control;
    }

    /// A backup of all tables needs the action on `table/*`, and on each of them.
    public void requireBackup(CreateBackupRequest request) {
        String action = "CreateBackup";
        if (!request.getAllTables()) {
            request.getTablesList().stream()
                    .distinct()
                    .forEach(name ->
                            guard.require(
                                    Permission.dynamoDb(action, Resource.of(new TableName(name)))));
            return;
        }
        guard.require(Permission.dynamoDb(action, Resource.TABLES));
        Optional<TableName> after = Optional.empty();
        do {
            TableAdmin.TablePage page =
                    DataPlane.await(control.tables.list(after, 100, guard.lookup()));
            page.tables().stream()
                    .filter(name -> !name.value().startsWith(SystemTableNames.PREFIX))
                    .forEach(name -> guard.require(Permission.dynamoDb(action, Resource.of(name))));
            after = page.lastEvaluatedTable();
        } while (after.isPresent());
    }

    /// @param named the table that the request names, or [Resource#TABLES]
    public void requireOnBackup(String action, Resource named, String id) {
        Source source = backup(action, named, id);
        require(Permission.dynamoDb(action, source.table.child("backup", id)), source);
        guard.requireNotDenied(Permission.dynamoDb(action, source.table), source.denying);
    }

    /// Requires the permissions to restore into a new table.
    public void requireRestore(RestoreSource from, Resource named, Resource target) {
        requireRestoreFrom(from, named);
        guard.requireOnNewTable(Permission.dynamoDb("PutItem", target).onAllData());
        guard.requireNotDenied(Permission.dynamoDb(restoreAction(from), target), Optional.empty());
        requireWritable(target);
    }

    /// Requires the permissions to read an earlier state of a table.
    ///
    /// @param named for a backup, the table that the request names, or [Resource#TABLES]
    public void requireRestoreFrom(RestoreSource from, Resource named) {
        String action = restoreAction(from);
        String id = from.getBackupId();
        requireRestoreFrom(
                from, id.isEmpty() ? pointInTime(action, from) : backup(action, named, id));
    }

    /// The same for a source that is already resolved. It does not read the archive.
    void requireRestoreFrom(RestoreSource from, Table archived) {
        requireRestoreFrom(from, source(archived));
    }

    private void requireRestoreFrom(RestoreSource from, Source source) {
        String id = from.getBackupId();
        requireReadable(
                restoreAction(from),
                id.isEmpty() ? source.table : source.table.child("backup", id),
                source);
    }

    public void requireExport(RestoreSource from, String archive, String prefix) {
        String action = "ExportTableToPointInTime";
        Source source = pointInTime(action, from);
        requireReadable(action, source.table, source);
        String directory = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
        guard.require(Permission.s3Prefix("PutObject", archive, directory));
    }

    /// The prefix needs its own permission, because it may hold the export of any table.
    public void requireImport(String archive, String prefix, Resource target) {
        guard.requireOnNewTable(Permission.dynamoDb("ImportTable", target));
        requireWritable(target);
        guard.require(Permission.s3("GetObject", Resource.objects(archive, prefix)));
    }

    /// Returns the caller of an import if its policies withhold some keys under the prefix, so that
    /// the job has to check each object.
    public static Optional<BulkOwner> restrictedOwner(
            Caller caller, String archive, String prefix) {
        return (caller.guard() instanceof RequestGuard guard
                        && !guard.allows(Permission.s3Prefix("GetObject", archive, prefix)))
                ? Optional.of(guard.owner())
                : Optional.empty();
    }

    /// A new replica receives all items, in a region with policies of its own.
    public void requireNewReplica(Resource table) {
        requireReadable("CreateTableReplica", table, live(table));
    }

    private static String restoreAction(RestoreSource from) {
        return from.getBackupId().isEmpty()
                ? "RestoreTableToPointInTime"
                : "RestoreTableFromBackup";
    }

    private void requireReadable(String action, Resource resource, Source source) {
        require(Permission.dynamoDb(action, resource), source);
        sourceReads(action, source.table)
                .forEach(read -> guard.requireNotDenied(read, source.denying));
    }

    /// The permissions on the source of a copy that must not be denied.
    static Stream<Permission> sourceReads(String action, Resource table) {
        return Stream.concat(Stream.of(action), ImpliedPermission.READS.stream())
                .map(read -> Permission.dynamoDb(read, table).onAllData());
    }

    /// The permissions on the target of a copy that must not be denied.
    static Stream<Permission> targetWrites(Resource table) {
        return WRITES.stream().map(write -> Permission.dynamoDb(write, table).onAllData());
    }

    private void requireWritable(Resource target) {
        targetWrites(target).forEach(write -> guard.requireNotDenied(write, Optional.empty()));
    }

    private void require(Permission permission, Source source) {
        guard.requireNotDenied(permission, source.denying);
        guard.grant(permission, source.allowing);
    }

    private Source backup(String action, Resource named, String id) {
        var request = DescribeBackupRequest.newBuilder().setId(id).build();
        return archived(
                        Permission.dynamoDb(action, named.child("backup", id)),
                        backups -> backups.describeBackup(request, guard.lookup()).getTable())
                .filter(source -> named.table().isEmpty() || source.table.equals(named))
                .orElseGet(() -> live(named));
    }

    private Source pointInTime(String action, RestoreSource from) {
        Source live = live(Resource.of(new TableName(from.getTable())));
        Permission permission = Permission.dynamoDb(action, live.table);
        if (live.allowing.isPresent()) {
            // Authorize first: resolving the point in time sends requests to the table's
            // partitions, which a denied caller must not be able to cause.
            guard.check(permission, live.allowing);
        }
        return archived(permission, backups -> backups.resolve(from, guard.lookup()).getTable())
                .orElse(live);
    }

    /// @param permission checked if the look-up fails, so that only a caller who has it sees the
    ///   reason
    private Optional<Source> archived(
            Permission permission, Function<Backups, io.kvasir.proto.v1.Table> lookup) {
        try {
            // A backup whose manifest is corrupt has no table.
            return control.backups
                    .filter(Backups::hasArchives)
                    .map(lookup)
                    .filter(table -> !table.getName().isEmpty())
                    .map(table -> source(ClusterCodec.fromWire(table)));
        } catch (RequestFailedException e) {
            if (ABSENT.contains(e.code())) {
                return Optional.empty();
            }
            guard.recheck(permission);
            throw e;
        }
    }

    private Source live(Resource named) {
        Optional<Table> table =
                named.table()
                        .flatMap(name ->
                                control.tables.cached(name).or(() -> guard.described(name)));
        return new Source(named, table, table);
    }

    /// Returns the metadata that decides about an archived table: the live table's, if it still
    /// exists. Once it is gone, its archived policy can only deny, because an Allow may have been
    /// revoked since. The policy of a later table with the same name is ignored.
    private Source source(Table archived) {
        Source live = live(Resource.of(archived.name()));
        if (live.allowing
                .filter(table ->
                        table.id().equals(archived.id()) && table.state() != Table.State.DELETING)
                .isPresent()) {
            return live;
        }
        Optional<Table> tagsOnly =
                Optional.of(
                        archived.with(archived.settings().withResourcePolicy(Optional.empty())));
        boolean overrides =
                guard.denial(Permission.kvasir("RecoverResourcePolicy", live.table), tagsOnly)
                        .isEmpty();
        return new Source(live.table, tagsOnly, overrides ? tagsOnly : Optional.of(archived));
    }
}
