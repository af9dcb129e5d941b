package io.kvasir.control.console;

import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The `dynamodb:` actions that the pages offer to a user. An action is offered if some request
/// could be allowed. The router still decides about each, knowing its keys and attributes.
record OfferedActions(Viewer viewer, TableFilter filter, ClusterState state, Instant now) {
    private static final List<String> ON_TABLE =
            List.of(
                    "Scan",
                    "Query",
                    "GetItem",
                    "PutItem",
                    "UpdateItem",
                    "DeleteItem",
                    "UpdateTable",
                    "UpdateTimeToLive",
                    "DeleteTable",
                    "CreateBackup",
                    "RestoreTableFromBackup",
                    "RestoreTableToPointInTime");
    private static final List<String> ON_CLUSTER =
            List.of(
                    "CreateTable",
                    "CreateBackup",
                    "PartiQLSelect",
                    "PartiQLInsert",
                    "PartiQLUpdate",
                    "PartiQLDelete");

    /// The actions that can be offered.
    ///
    /// @param table empty for those of the pages that belong to no table
    static List<String> all(String table) {
        return table.isEmpty() ? ON_CLUSTER : ON_TABLE;
    }

    /// A hidden table gets the actions of one that does not exist.
    List<String> on(String name) {
        if (name.isEmpty()) {
            return ON_CLUSTER.stream()
                    .filter(action ->
                            action.equals("CreateBackup") ? mayBackUpAll() : maySomewhere(action))
                    .toList();
        }
        Optional<Table> table =
                Documents.tableName(name)
                        .filter(_ -> filter.shows(name))
                        .flatMap(state::table)
                        .map(TableEntry::table);
        return ON_TABLE.stream().filter(action -> isOffered(action, name, table)).toList();
    }

    /// Whether the list of bulk jobs includes one, other than because the user has started it.
    boolean listsBulkJob(String id) {
        return mayOnBulkJob("ListBulkOperations", "*") && mayOnBulkJob("DescribeBulkOperation", id);
    }

    private boolean mayOnBulkJob(String action, String id) {
        return viewer.may(
                "dynamodb:" + action,
                account ->
                        "arn:aws:dynamodb:%s:%s:bulk-operation/%s"
                                .formatted(account.region(), account.id(), id),
                Optional.empty(),
                now,
                _ -> {});
    }

    private boolean isOffered(String action, String name, Optional<Table> table) {
        return switch (action) {
            case "Scan", "Query" ->
                    may(action, name, table)
                            || table.stream()
                                    .flatMap(found -> found.indexes().stream())
                                    .anyMatch(index ->
                                            may(action, name + "/index/" + index.name(), table));
            // A restore also writes the new table.
            case "RestoreTableFromBackup" ->
                    may(action, name + "/backup/*", table) && maySomewhere("PutItem");
            case "RestoreTableToPointInTime" -> may(action, name, table) && maySomewhere("PutItem");
            default -> may(action, name, table);
        };
    }

    private boolean mayBackUpAll() {
        return may("CreateBackup", "*", Optional.empty())
                && tables().filter(table -> !SystemTableNames.contains(table.name().value()))
                        .allMatch(table -> may("CreateBackup", table));
    }

    private boolean maySomewhere(String action) {
        return viewer.mayOnSomeTable("dynamodb:" + action, now, request -> assume(action, request))
                || tables().anyMatch(
                                table -> filter.shows(table.name().value()) && may(action, table));
    }

    private Stream<Table> tables() {
        return state.tables().values().stream().map(TableEntry::table);
    }

    private boolean may(String action, Table table) {
        return may(action, table.name().value(), Optional.of(table));
    }

    private boolean may(String action, String path, Optional<Table> table) {
        return viewer.may(
                "dynamodb:" + action,
                account -> account.tableArn(path),
                table,
                now,
                request -> assume(action, request));
    }

    private static void assume(String action, AccessRequest.Builder request) {
        request.unknown(
                ConditionKey.ATTRIBUTES,
                ConditionKey.SELECT,
                ConditionKey.RETURN_VALUES,
                ConditionKey.RETURN_CONSUMED_CAPACITY,
                ConditionKey.FULL_TABLE_SCAN);
        if (action.equals("Scan") || action.startsWith("Restore")) {
            request.every(ConditionKey.LEADING_KEYS);
        } else {
            request.unknown(ConditionKey.LEADING_KEYS);
        }
    }
}
