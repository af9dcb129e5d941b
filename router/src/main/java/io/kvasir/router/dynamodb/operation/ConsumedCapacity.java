package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.model.table.TableUnits;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The `ReturnConsumedCapacity` modes, with writers for the matching response member.
public enum ConsumedCapacity {
    NONE,
    TOTAL,
    INDEXES;

    /// The kind of capacity consumed, which only transactions report.
    public enum Use {
        READ("ReadCapacityUnits"),
        WRITE("WriteCapacityUnits");

        private final String member;

        Use(String member) {
            this.member = member;
        }
    }

    public static ConsumedCapacity wanted(Structure request) {
        return valueOf(request.text("ReturnConsumedCapacity", "NONE"));
    }

    /// Writes the `ConsumedCapacity` member if it was requested.
    public void write(JsonReply reply, String table, double units) throws IOException {
        if (this != NONE) {
            write(reply, table, new TableUnits(units));
        }
    }

    /// Writes the member for a read that may use an index.
    ///
    /// @param index empty for a read of the base table
    /// @param fetchUnits the part of `units` for items fetched from the table
    public void write(
            JsonReply reply, String table, Optional<Index> index, double units, double fetchUnits)
            throws IOException {
        write(
                reply,
                table,
                index.map(by ->
                                new TableUnits(
                                        fetchUnits,
                                        List.of(
                                                new IndexUnits(
                                                        by.name(),
                                                        by.scope(),
                                                        units - fetchUnits))))
                        .orElseGet(() -> new TableUnits(units)));
    }

    public void write(JsonReply reply, String table, TableUnits units) throws IOException {
        if (this != NONE) {
            reply.startObject("ConsumedCapacity");
            members(reply, table, units, null);
            reply.endObject();
        }
    }

    /// Writes the `ConsumedCapacity` list of a multi-table request if it was requested.
    public void writeAll(JsonReply reply, Map<String, TableUnits> unitsByTable) throws IOException {
        writeAll(reply, unitsByTable, null);
    }

    /// Writes the list for a transaction.
    public void writeAll(JsonReply reply, Map<String, TableUnits> unitsByTable, @Nullable Use use)
            throws IOException {
        if (this != NONE) {
            reply.startList("ConsumedCapacity");
            for (var each : unitsByTable.entrySet()) {
                reply.startObject();
                members(reply, each.getKey(), each.getValue(), use);
                reply.endObject();
            }
            reply.endList();
        }
    }

    private void members(JsonReply reply, String table, TableUnits units, @Nullable Use use)
            throws IOException {
        reply.text("TableName", table);
        units(reply, units.total(), use);
        if (this == INDEXES) {
            reply.startObject("Table");
            units(reply, units.table(), use);
            reply.endObject();
            indexes(reply, "LocalSecondaryIndexes", units, Index.Scope.LOCAL, use);
            indexes(reply, "GlobalSecondaryIndexes", units, Index.Scope.GLOBAL, use);
            vectorIndexes(reply, units);
        }
    }

    private static void indexes(
            JsonReply reply, String member, TableUnits units, Index.Scope scope, @Nullable Use use)
            throws IOException {
        List<IndexUnits> indexes =
                units.indexes().stream()
                        .filter(each -> each.scope() == scope && each.vectorBytes() == 0)
                        .toList();
        if (indexes.isEmpty()) {
            return;
        }
        reply.startObject(member);
        for (IndexUnits each : indexes) {
            reply.startObject(each.index());
            units(reply, each.units(), use);
            reply.endObject();
        }
        reply.endObject();
    }

    private static void vectorIndexes(JsonReply reply, TableUnits units) throws IOException {
        List<IndexUnits> indexes =
                units.indexes().stream().filter(each -> each.vectorBytes() > 0).toList();
        if (indexes.isEmpty()) {
            return;
        }
        reply.startObject("VectorIndexes");
        for (IndexUnits each : indexes) {
            reply.startObject(each.index());
            reply.fraction("VectorWriteRequestBytes", each.vectorBytes());
            reply.endObject();
        }
        reply.endObject();
    }

    private static void units(JsonReply reply, double units, @Nullable Use use) throws IOException {
        reply.fraction("CapacityUnits", units);
        if (use != null) {
            reply.fraction(use.member, units);
        }
    }
}
