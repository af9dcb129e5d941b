package io.kvasir.control.state;

import io.kvasir.model.Bytes;
import io.kvasir.model.collection.HashTrie;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.TableName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The immutable tables of a [ClusterState], with the indexes that spare its readers a scan.
public final class Catalog {
    static final Catalog EMPTY = new Catalog();

    private TreePMap<TableName, TableEntry> byName = TreePMap.empty();

    /// The same entries, in a form whose versions can be compared quickly.
    private HashTrie<TableName, TableEntry> hashed = HashTrie.empty();

    private TreePMap<Bytes, Keyspace> byStart = TreePMap.empty();
    private TreePMap<TableTrait, TreePSet<TableName>> byTrait = TreePMap.empty();
    private TreePSet<Retention> retentions =
            TreePSet.empty(Comparator.comparing(Retention::end).thenComparing(Retention::table));
    private long policyBytes;

    private record Retention(Instant end, TableName table) {}

    /// The keyspace of a table, or of one of its global indexes.
    public record Keyspace(TableEntry owner, Optional<Index> index) {
        public KeyspaceId id() {
            return index.map(Index::keyspace).orElse(owner.table().keyspace());
        }

        /// `table`, or `table/index`.
        public String name() {
            return owner.table().name() + index.map(each -> "/" + each.name()).orElse("");
        }

        private KeyRange range() {
            return GlobalKey.keyspaceRange(id());
        }
    }

    private Catalog() {}

    private Catalog(Catalog from) {
        byName = from.byName;
        hashed = from.hashed;
        byStart = from.byStart;
        byTrait = from.byTrait;
        retentions = from.retentions;
        policyBytes = from.policyBytes;
    }

    Catalog with(TableEntry entry) {
        TableName name = entry.table().name();
        Catalog next = without(name);
        next.byName = next.byName.plus(name, entry);
        next.hashed = next.hashed.with(name, entry);
        for (Keyspace keyspace : entry.keyspaces()) {
            next.byStart = next.byStart.plus(keyspace.range().start(), keyspace);
        }
        for (TableTrait trait : TableTrait.values()) {
            if (trait.isOf(entry)) {
                next.byTrait = next.byTrait.plus(trait, next.names(trait).plus(name));
            }
        }
        entry.retentionEnd()
                .ifPresent(end -> next.retentions = next.retentions.plus(new Retention(end, name)));
        next.policyBytes += PolicyChanges.policyBytes(entry.table());
        return next;
    }

    /// Always returns a new instance.
    Catalog without(TableName name) {
        Catalog next = new Catalog(this);
        TableEntry entry = hashed.get(name);
        if (entry == null) {
            return next;
        }
        next.byName = byName.minus(name);
        next.hashed = hashed.without(name);
        for (Keyspace keyspace : entry.keyspaces()) {
            next.byStart = next.byStart.minus(keyspace.range().start());
        }
        byTrait.forEach(
                (trait, names) -> next.byTrait = next.byTrait.plus(trait, names.minus(name)));
        entry.retentionEnd()
                .ifPresent(end -> next.retentions = retentions.minus(new Retention(end, name)));
        next.policyBytes -= PolicyChanges.policyBytes(entry.table());
        return next;
    }

    NavigableMap<TableName, TableEntry> byName() {
        return byName;
    }

    /// The size of all resource policies.
    long policyBytes() {
        return policyBytes;
    }

    /// The tables that were added, changed or removed, sorted.
    public List<TableName> changedSince(Catalog earlier) {
        return hashed.changedSince(earlier.hashed).stream().sorted().toList();
    }

    public List<TableEntry> having(TableTrait trait) {
        return names(trait).stream().map(this::entry).toList();
    }

    /// The tables whose retention after their deletion, or that of an ended stream, has run out.
    public List<TableEntry> expiredAt(Instant now) {
        List<TableEntry> expired = new ArrayList<>();
        for (Retention each : retentions) {
            if (!now.isAfter(each.end)) {
                break;
            }
            expired.add(entry(each.table));
        }
        return expired;
    }

    public Optional<Keyspace> keyspace(KeyspaceId id) {
        return Optional.ofNullable(byStart.get(GlobalKey.keyspaceRange(id).start()));
    }

    /// The keyspaces that overlap a range, in key order. The stream is lazy.
    public Stream<Keyspace> keyspacesIn(KeyRange range) {
        Optional<Keyspace> first =
                Optional.ofNullable(byStart.floorEntry(range.start()))
                        .map(Map.Entry::getValue)
                        .filter(each -> each.range().overlaps(range))
                        .or(() -> after(range.start()));
        return Stream.iterate(
                        first,
                        at -> at.filter(each -> each.range().overlaps(range)).isPresent(),
                        at -> at.flatMap(each -> after(each.range().start())))
                .map(Optional::orElseThrow);
    }

    /// The names of the first keyspaces that overlap a range.
    public List<String> namesIn(KeyRange range, int limit) {
        return keyspacesIn(range).limit(limit).map(Keyspace::name).toList();
    }

    /// The tables whose own keyspace overlaps a range, and that have rules.
    public List<TableEntry> withRulesIn(KeyRange range) {
        return keyspacesIn(range)
                .filter(each -> each.index.isEmpty() && each.owner.rulesVersion() > 0)
                .map(Keyspace::owner)
                .toList();
    }

    private Optional<Keyspace> after(Bytes key) {
        return Optional.ofNullable(byStart.higherEntry(key)).map(Map.Entry::getValue);
    }

    private TreePSet<TableName> names(TableTrait trait) {
        return byTrait.getOrDefault(trait, TreePSet.empty());
    }

    private TableEntry entry(TableName name) {
        return Objects.requireNonNull(hashed.get(name));
    }
}
