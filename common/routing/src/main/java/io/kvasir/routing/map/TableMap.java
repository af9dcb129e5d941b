package io.kvasir.routing.map;

import io.kvasir.model.collection.HashTrie;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.MapUpdate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The immutable tables of a [ClusterMap]. An update costs only as much as it changes.
///
/// @param published the tables as the map stream sent them
/// @param known the same, with what the responses of table calls have said since
/// @param owners the known tables, by their keyspaces and those of their global indexes
record TableMap(
        HashTrie<TableName, Table> published,
        HashTrie<TableName, Table> known,
        HashTrie<KeyspaceId, Table> owners) {
    static final TableMap EMPTY =
            new TableMap(HashTrie.empty(), HashTrie.empty(), HashTrie.empty());

    /// A full update discards what table calls have said, since a response can arrive late.
    TableMap updated(MapUpdate update) {
        List<Table> changed = update.getTablesList().stream().map(ClusterCodec::fromWire).toList();
        Set<TableName> removed = new LinkedHashSet<>();
        update.getRemovedTablesList().forEach(name -> removed.add(new TableName(name)));
        if (update.getFull() && !update.getTableDelta()) {
            removed.addAll(published.keySet());
            changed.forEach(table -> removed.remove(table.name()));
        }
        HashTrie<TableName, Table> sent = applied(published, removed, changed);
        return replaced(sent, update.getFull() ? sent : applied(known, removed, changed));
    }

    private static HashTrie<TableName, Table> applied(
            HashTrie<TableName, Table> base, Set<TableName> removed, List<Table> changed) {
        HashTrie<TableName, Table> tables = base;
        for (TableName name : removed) {
            tables = tables.without(name);
        }
        for (Table table : changed) {
            tables = tables.with(table.name(), table);
        }
        return tables;
    }

    TableMap with(Table table) {
        return replaced(published, known.with(table.name(), table));
    }

    TableMap without(TableName name) {
        return replaced(published, known.without(name));
    }

    private TableMap replaced(HashTrie<TableName, Table> sent, HashTrie<TableName, Table> tables) {
        List<TableName> changed = tables.changedSince(known);
        HashTrie<KeyspaceId, Table> owned = owners;
        for (Table table : named(known, changed)) {
            for (KeyspaceId keyspace : keyspaces(table)) {
                owned = owned.without(keyspace);
            }
        }
        for (Table table : named(tables, changed)) {
            for (KeyspaceId keyspace : keyspaces(table)) {
                owned = owned.with(keyspace, table);
            }
        }
        // If both tries are equal, the same instance is used for both. Later comparisons skip
        // shared nodes, but would have to visit every node of two separate copies.
        return new TableMap(sent, tables.equals(sent) ? sent : tables, owned);
    }

    private static List<Table> named(Map<TableName, Table> tables, List<TableName> names) {
        return names.stream().flatMap(name -> Stream.ofNullable(tables.get(name))).toList();
    }

    private static List<KeyspaceId> keyspaces(Table table) {
        return Stream.concat(
                        Stream.of(table.keyspace()),
                        table.indexes().stream().filter(Index::isGlobal).map(Index::keyspace))
                .toList();
    }
}
