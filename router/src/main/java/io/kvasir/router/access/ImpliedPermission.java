package io.kvasir.router.access;

import io.kvasir.access.policy.Decision;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// An additional permission that a request needs because it reveals a table's keys or values
/// without reading its items. For example, `ListHotKeys` returns keys, so it is denied if a policy
/// denies reading the table.
record ImpliedPermission(Permission permission, Need need) {
    /// The actions that read items.
    static final List<String> READS = List.of("GetItem", "Query", "Scan");

    enum Need {
        ALLOWED,
        NOT_DENIED,
        /// The table's resource policy has no say, so that it cannot stop replication or routing.
        NOT_DENIED_TO_USER
    }

    /// Whether the decision about this permission denies the request.
    boolean isViolatedBy(Decision decision) {
        return need == Need.ALLOWED ? !decision.isAllowed() : decision.isExplicitlyDenied();
    }

    /// @param tables lists the cluster's tables
    static List<ImpliedPermission> of(Permission permission, Supplier<Stream<TableName>> tables) {
        Resource resource = permission.resource();
        Optional<TableName> table = resource.table();
        // Watches and consumer groups read a stream without an iterator.
        if (permission.action().equals("dynamodb:GetRecords")
                && resource.equals(resource.streams())) {
            return List.of(
                    new ImpliedPermission(
                            Permission.dynamoDb("GetShardIterator", resource), Need.NOT_DENIED));
        }
        // Any other DynamoDB action on a user's table implies nothing. That covers nearly all
        // requests.
        if (permission.action().startsWith("dynamodb:")
                && table.filter(name -> SystemTableNames.contains(name.value())).isEmpty()) {
            return List.of();
        }
        Stream<ImpliedPermission> ofAction =
                switch (permission.action()) {
                    case "kvasir:ListHotKeys" ->
                            Stream.of(resource, new Resource(table, ""))
                                    .distinct()
                                    .flatMap(each -> reads(each, Need.NOT_DENIED));
                    case "kvasir:Replicate" -> reads(resource, Need.NOT_DENIED_TO_USER);
                    // The map reveals keys, because partition boundaries are keys of items. They
                    // cannot be redacted, since routing needs them.
                    case "kvasir:WatchMap" ->
                            all(tables).map(each -> items(each, Need.NOT_DENIED_TO_USER));
                    default -> Stream.empty();
                };
        return Stream.concat(ofAction, ofSystemTable(permission, tables)).toList();
    }

    /// Returns what access to a system table implies for the tables whose data it reveals. The
    /// table of consumer groups holds dead letters, which are stream records. The job table holds
    /// the keys at which jobs resume their scans.
    private static Stream<ImpliedPermission> ofSystemTable(
            Permission permission, Supplier<Stream<TableName>> tables) {
        Optional<TableName> table = permission.resource().table();
        if (!permission.reachesAllKeys() && permission.partitionKeys().isEmpty()) {
            return Stream.empty();
        }
        if (table.equals(Optional.of(SystemTableNames.JOBS))) {
            return all(tables).map(each -> items(each, Need.NOT_DENIED));
        }
        if (!table.equals(Optional.of(SystemTableNames.GROUPS))) {
            return Stream.empty();
        }
        // A partition key of this table names a group, and thereby its table. The partition key of
        // one of its indexes may name no group, so a request on an index may reach the records of
        // any table.
        Stream<Resource> sources =
                permission.reachesAllKeys() || !permission.resource().path().isEmpty()
                        ? all(tables)
                        : permission.partitionKeys().stream()
                                .flatMap(ImpliedPermission::tableOfGroup)
                                .distinct();
        return sources.flatMap(source ->
                Stream.of(
                        new ImpliedPermission(
                                Permission.dynamoDb("GetRecords", source.streams()), Need.ALLOWED),
                        items(source, Need.NOT_DENIED)));
    }

    /// @param key `TABLE/GROUP`; any other belongs to no table
    private static Stream<Resource> tableOfGroup(String key) {
        try {
            return Stream.of(Resource.of(new TableName(key.split("/", 2)[0])));
        } catch (InvalidArgumentException _) {
            return Stream.empty();
        }
    }

    /// Returns all tables except the system tables, and `table/*`. That stands for deleted tables,
    /// which can no longer be listed, but whose keys and records may remain.
    private static Stream<Resource> all(Supplier<Stream<TableName>> tables) {
        return Stream.concat(
                Stream.of(Resource.TABLES),
                tables.get()
                        .filter(name -> !SystemTableNames.contains(name.value()))
                        .map(Resource::of));
    }

    private static ImpliedPermission items(Resource table, Need need) {
        return new ImpliedPermission(Permission.dynamoDb("GetItem", table).onAllData(), need);
    }

    private static Stream<ImpliedPermission> reads(Resource resource, Need need) {
        return READS.stream()
                .map(read ->
                        new ImpliedPermission(
                                Permission.dynamoDb(read, resource).onAllData(), need));
    }
}
