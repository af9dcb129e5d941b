package io.kvasir.control.console;

import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.ConsumedUnits;
import io.kvasir.control.state.Catalog;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// The tables document: size and throughput of each table and global index. `readUnits` and
/// `writeUnits` are its own; `own` and `shared` sum the partitions that it has alone or with
/// others.
record TablesDocument(
        ClusterSnapshot snapshot, Map<Integer, ConsumedUnits.Rates> consumed, TableFilter filter) {
    private static final int TABLES_SHOWN_MAX = 500;

    private record Sum(long bytes, double reads, double writes) {
        static final Sum NONE = new Sum(0, 0, 0);

        Sum plus(long storedBytes, PartitionLoad load) {
            return new Sum(
                    bytes + storedBytes, reads + load.readUnits(), writes + load.writeUnits());
        }
    }

    private record TableRow(
            Catalog.Keyspace named,
            int partitions,
            int ownPartitions,
            Sum own,
            Sum shared,
            Optional<TableSize> size) {}

    JsonObject json() {
        return listing(name -> !name.equals(SystemTableNames.JOBS.value()));
    }

    /// The tables whose names contain a text in any case, system tables included.
    Json containing(String text) {
        String wanted = text.toLowerCase(Locale.ROOT);
        return listing(name -> name.toLowerCase(Locale.ROOT).contains(wanted));
    }

    private JsonObject listing(Predicate<String> isListed) {
        List<TableRow> tables = new ArrayList<>();
        for (TableEntry entry : snapshot.state().tables().values()) {
            String name = entry.table().name().value();
            if (isListed.test(name) && filter.shows(name)) {
                tables.addAll(shown(entry));
            }
        }

        if (tables.size() > TABLES_SHOWN_MAX) {
            tables.sort(
                    Comparator.comparingLong(
                                    (TableRow each) -> each.own().bytes() + each.shared().bytes())
                            .reversed());
        }
        return Json.object()
                .put("tableCount", tables.size())
                .put("tables", tables.stream().limit(TABLES_SHOWN_MAX).map(this::json).toList());
    }

    /// The document of one table: its definition, and the figures of itself and its global indexes.
    Json of(TableEntry entry) {
        Table table = entry.table();
        Table sized =
                table.with(
                        table.indexes().stream()
                                .map(index ->
                                        index.with(
                                                snapshot.size(table, index), OptionalLong.empty()))
                                .toList());
        String definition =
                ProtoJson.print(ClusterCodec.toWire(sized).toBuilder().clearManaged().build());
        List<TableRow> figures = shown(entry);
        return Json.object()
                .put("table", Json.raw(definition))
                .put("restored", table.managed().restoreSummary().isPresent())
                .put("figures", Json.array(figures, this::json));
    }

    private List<TableRow> shown(TableEntry entry) {
        return entry.keyspaces().stream().map(this::row).toList();
    }

    /// A partition counts as the table's own if it holds no other table.
    private TableRow row(Catalog.Keyspace named) {
        KeyRange range = GlobalKey.keyspaceRange(named.id());
        Sum own = Sum.NONE;
        Sum shared = Sum.NONE;
        int owned = 0;
        List<PartitionEntry> partitions = snapshot.state().overlapping(range);
        for (PartitionEntry entry : partitions) {
            boolean alone =
                    range.contains(entry.range())
                            || snapshot.state().catalog().namesIn(entry.range(), 2).size() == 1;
            owned += alone ? 1 : 0;
            long bytes = snapshot.storedBytes(entry.id());
            if (alone) {
                own = own.plus(bytes, snapshot.load(entry));
            } else if (!filter.isRestricted()) {
                shared = shared.plus(bytes, snapshot.load(entry));
            }
        }
        return new TableRow(
                named, partitions.size(), owned, own, shared, snapshot.size(named.id()));
    }

    private Json json(TableRow each) {
        Catalog.Keyspace named = each.named();
        Table table = named.owner().table();
        String state =
                named.index().map(index -> index.state().name()).orElse(table.state().name());
        JsonObject json =
                Json.object()
                        .put("name", named.name())
                        .put("state", state.toLowerCase(Locale.ROOT));
        if (named.index().isPresent()) {
            snapshot.indexLagMs(table.keyspace(), named.id())
                    .ifPresent(lag -> json.put("lagMs", lag));
        } else {
            Optional<String> ttlAttribute =
                    table.settings().timeToLiveAttribute().filter(_ -> table.expiry().isOn());
            Optional<ChangeStream> stream = table.stream().filter(latest -> latest.state().isOn());
            json.putIfPresent("expiresBy", ttlAttribute)
                    .putIfPresent("stream", stream.map(ChangeStream::view));
        }
        ConsumedUnits.Rates rates =
                consumed.getOrDefault(named.id().value(), ConsumedUnits.Rates.NONE);
        return json.put("partitions", each.partitions())
                .put("ownPartitions", each.ownPartitions())
                .putIfPresent("items", each.size().map(TableSize::items))
                .putIfPresent("itemBytes", each.size().map(TableSize::bytes))
                .put("readUnits", rates.reads())
                .put("writeUnits", rates.writes())
                .put("own", json(each.own()))
                .putIf(!filter.isRestricted(), "shared", json(each.shared()));
    }

    private static Json json(Sum sum) {
        return Json.object()
                .put("storedBytes", sum.bytes())
                .put("readUnits", sum.reads())
                .put("writeUnits", sum.writes());
    }
}
