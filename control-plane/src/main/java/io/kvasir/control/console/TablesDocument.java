package io.kvasir.control.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.control.health.ReplicaLoad;
import io.kvasir.control.health.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.ConsumedUnits;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.ClusterCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The tables document: size and throughput of each table and global index. `readUnits` and
/// `writeUnits` are its own; `own` and `shared` sum the partitions that it has alone or with
/// others.
record TablesDocument(ClusterSnapshot snapshot, Map<Integer, ConsumedUnits.Rates> consumed)
        implements Json {
    private static final int TABLES_SHOWN_MAX = 500;

    private record Sum(long bytes, double reads, double writes) {
        static final Sum NONE = new Sum(0, 0, 0);

        Sum plus(ReplicaReport leader) {
            ReplicaLoad load = leader.load();
            return new Sum(
                    bytes + leader.storedBytes(),
                    reads + load.readUnits(),
                    writes + load.writeUnits());
        }
    }

    /// A table or one of its global indexes.
    private record Named(Table table, Optional<Index> index) {
        String name() {
            return index.map(found -> TablesByKey.name(table, found)).orElse(table.name().value());
        }

        String state() {
            return index.map(found -> found.state().name()).orElse(table.state().name());
        }

        KeyspaceId keyspace() {
            return index.map(Index::keyspace).orElse(table.keyspace());
        }
    }

    private record Shown(
            Named named,
            int partitions,
            int ownPartitions,
            Sum own,
            Sum shared,
            Optional<TableSize> size) {}

    @Override
    public void to(JsonGenerator json) throws IOException {
        TablesByKey byKey = new TablesByKey(snapshot.state());
        List<Shown> tables = new ArrayList<>();
        for (TableEntry entry : snapshot.state().tables().values()) {
            if (!entry.table().name().equals(SystemTableNames.JOBS)) {
                tables.addAll(shown(entry.table(), byKey));
            }
        }
        json.writeNumberField("tableCount", tables.size());
        if (tables.size() > TABLES_SHOWN_MAX) {
            tables.sort(
                    Comparator.comparingLong(
                                    (Shown each) -> each.own().bytes() + each.shared().bytes())
                            .reversed());
        }
        json.writeArrayFieldStart("tables");
        for (Shown each : tables.subList(0, Math.min(tables.size(), TABLES_SHOWN_MAX))) {
            write(json, each);
        }
        json.writeEndArray();
    }

    /// The document of one table: its definition, and the figures of itself and its global indexes.
    Json of(Table table) {
        return json -> {
            json.writeStartObject();
            json.writeFieldName("table");
            Table sized =
                    table.with(
                            table.indexes().stream()
                                    .map(index ->
                                            index.with(
                                                    snapshot.size(table, index),
                                                    OptionalLong.empty()))
                                    .toList());
            json.writeRawValue(
                    ProtoJson.print(ClusterCodec.toWire(sized).toBuilder().clearManaged().build()));
            json.writeBooleanField("restored", table.managed().restoreSummary().isPresent());
            json.writeArrayFieldStart("figures");
            for (Shown each : shown(table, new TablesByKey(snapshot.state()))) {
                write(json, each);
            }
            json.writeEndArray();
            json.writeEndObject();
        };
    }

    private List<Shown> shown(Table table, TablesByKey byKey) {
        return Stream.concat(
                        Stream.of(Optional.<Index>empty()),
                        table.indexes().stream().filter(Index::isGlobal).map(Optional::of))
                .map(index -> shown(new Named(table, index), byKey))
                .toList();
    }

    /// A partition counts as the table's own if it holds no other table.
    private Shown shown(Named named, TablesByKey byKey) {
        KeyRange range = GlobalKey.keyspaceRange(named.keyspace());
        Sum own = Sum.NONE;
        Sum shared = Sum.NONE;
        int owned = 0;
        List<PartitionEntry> partitions = snapshot.state().overlapping(range);
        for (PartitionEntry entry : partitions) {
            boolean alone = range.contains(entry.range()) || byKey.in(entry.range(), 2).size() == 1;
            owned += alone ? 1 : 0;
            Optional<ReplicaReport> leader = snapshot.leaderReport(entry.id());
            if (leader.isPresent() && alone) {
                own = own.plus(leader.get());
            } else if (leader.isPresent()) {
                shared = shared.plus(leader.get());
            }
        }
        return new Shown(
                named, partitions.size(), owned, own, shared, snapshot.size(named.keyspace()));
    }

    private void write(JsonGenerator json, Shown each) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", each.named().name());
        json.writeStringField("state", each.named().state().toLowerCase(Locale.ROOT));
        Table table = each.named().table();
        if (each.named().index().isEmpty() && table.expiry().isOn()) {
            json.writeStringField(
                    "expiresBy", table.settings().timeToLiveAttribute().orElseThrow());
        }
        Optional<ChangeStream> stream = table.stream().filter(latest -> latest.state().isOn());
        if (each.named().index().isEmpty() && stream.isPresent()) {
            json.writeStringField("stream", stream.get().view().name());
        }
        OptionalLong lag =
                each.named().index().isPresent()
                        ? snapshot.indexLagMs(table.keyspace(), each.named().keyspace())
                        : OptionalLong.empty();
        if (lag.isPresent()) {
            json.writeNumberField("lagMs", lag.getAsLong());
        }
        json.writeNumberField("partitions", each.partitions());
        json.writeNumberField("ownPartitions", each.ownPartitions());
        if (each.size().isPresent()) {
            json.writeNumberField("items", each.size().get().items());
            json.writeNumberField("itemBytes", each.size().get().bytes());
        }
        ConsumedUnits.Rates rates =
                consumed.getOrDefault(each.named().keyspace().value(), ConsumedUnits.Rates.NONE);
        json.writeNumberField("readUnits", rates.reads());
        json.writeNumberField("writeUnits", rates.writes());
        write(json, "own", each.own());
        write(json, "shared", each.shared());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String name, Sum sum) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeNumberField("storedBytes", sum.bytes());
        json.writeNumberField("readUnits", sum.reads());
        json.writeNumberField("writeUnits", sum.writes());
        json.writeEndObject();
    }
}
