package io.kvasir.router.load;

import io.kvasir.proto.internal.v1.LoadSample;
import io.kvasir.proto.v1.LoadFigures;
import io.kvasir.proto.v1.LoadRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Requests by group and partition key, in bounded memory. Not thread-safe.
///
/// Clients can send any number of distinct keys and names. When the entries reach their limit, they
/// are *folded* to half of it: light keys merge into their longest heavy prefix, and light groups
/// into a rest that only the total includes. A group or prefix that is heavy at each fold, which
/// usually takes 0.1% of the load so far, is counted exactly. Any other is counted too low, never
/// too high.
///
/// Example: `acme` sends 97% of the requests, each to another key `acme#<id>`. No key is heavy, but
/// each fold moves their counts to `acme#` or a prefix below it, where the report finds them.
public final class LoadTally {
    static final int ENTRIES_MAX = 2048;
    private static final double KEPT_WEIGHT_MIN = 0.001;
    private static final double SHOWN_PREFIX_WEIGHT_MIN = 0.01;
    private static final double SHOWN_SINGLE_WEIGHT_MIN = 0.1;

    /// The dimensions other than the key.
    record Group(String user, String address, String table, String index, String operation) {
        static Group of(LoadRow row) {
            return new Group(
                    row.getUser(),
                    row.getAddress(),
                    row.getTable(),
                    row.getIndex(),
                    row.getOperation());
        }

        LoadRow.Builder row(String path) {
            boolean isWhole = path.indexOf(KeyTrie.END) >= 0;
            return LoadRow.newBuilder()
                    .setUser(user)
                    .setAddress(address)
                    .setTable(table)
                    .setIndex(index)
                    .setOperation(operation)
                    .setKeyPrefix(isWhole ? path.substring(0, path.length() - 1) : path)
                    .setWholeKey(isWhole);
        }
    }

    private final boolean hasKeys;
    private final Map<Group, Map<String, Tally>> groups = new LinkedHashMap<>();
    private final Tally total = new Tally();
    private final Tally rest = new Tally();
    private int entries;

    LoadTally(boolean hasKeys) {
        this.hasKeys = hasKeys;
    }

    /// @param key empty if the request has none
    void add(Group group, String key, Tally.Count count) {
        entry(group, hasKeys ? KeyTrie.path(key) : "").add(count);
        total.add(count);
    }

    /// Adds another router's counts.
    public void add(LoadSample sample) {
        for (LoadSample.Entry entry : sample.getEntriesList()) {
            LoadRow row = entry.getRow();
            Tally counts = Tally.of(entry);
            entry(Group.of(row), row.getKeyPrefix() + (row.getWholeKey() ? KeyTrie.END : ""))
                    .add(counts);
            total.add(counts);
        }
        rest.add(Tally.of(sample.getRest()));
        total.add(Tally.of(sample.getRest()));
    }

    private Tally entry(Group group, String path) {
        if (entries >= ENTRIES_MAX) {
            fold(ENTRIES_MAX / 2);
        }
        return groups.computeIfAbsent(group, _ -> new HashMap<>())
                .computeIfAbsent(
                        path,
                        _ -> {
                            entries++;
                            return new Tally();
                        });
    }

    private void fold(int entriesMax) {
        Map<Group, KeyTrie> tries = new LinkedHashMap<>();
        groups.forEach((group, paths) -> tries.put(group, KeyTrie.of(paths)));
        double weight = KEPT_WEIGHT_MIN;
        while (heavyNodes(tries, heavierThan(weight)) > entriesMax) {
            weight *= 2;
        }
        Predicate<Tally> isHeavy = heavierThan(weight);
        entries = heavyNodes(tries, isHeavy);
        groups.clear();
        tries.forEach((group, trie) -> {
            if (isHeavy.test(trie.all())) {
                trie.fold(isHeavy, groups.computeIfAbsent(group, _ -> new HashMap<>()));
            } else {
                rest.add(trie.all());
            }
        });
    }

    private Predicate<Tally> heavierThan(double weight) {
        return tally -> tally.weightIn(total) >= weight;
    }

    /// Under a light load, every key that was requested once would be heavy.
    private boolean isShown(Tally prefix) {
        return prefix.weightIn(total)
                >= (prefix.requests() > 1 ? SHOWN_PREFIX_WEIGHT_MIN : SHOWN_SINGLE_WEIGHT_MIN);
    }

    private static int heavyNodes(Map<Group, KeyTrie> tries, Predicate<Tally> isHeavy) {
        return tries.values().stream().mapToInt(trie -> trie.heavyNodes(isHeavy)).sum();
    }

    /// Returns the counts for the router that has begun the query.
    public LoadSample toSample(String router, int entriesMax) {
        if (entries > entriesMax) {
            fold(Math.max(0, entriesMax));
        }
        LoadSample.Builder sample = LoadSample.newBuilder().setRouter(router);
        groups.forEach((group, paths) ->
                paths.forEach((path, tally) -> sample.addEntries(tally.toEntry(group.row(path)))));
        return sample.setRest(rest.toEntry(LoadRow.newBuilder())).build();
    }

    public LoadFigures total() {
        return total.figures();
    }

    /// Returns the heaviest rows. A group without a heavy prefix has one row, with the empty
    /// prefix.
    public List<LoadRow> rows(int limit) {
        record Row(LoadRow.Builder names, Tally tally) {}
        List<Row> rows = new ArrayList<>();
        groups.forEach((group, paths) -> {
            KeyTrie trie = KeyTrie.of(paths);
            int before = rows.size();
            var _ =
                    trie.report(
                            trie,
                            this::isShown,
                            (path, tally) -> rows.add(new Row(group.row(path), tally)));
            if (rows.size() == before) {
                rows.add(new Row(group.row(""), trie.all()));
            }
        });
        return rows.stream()
                .sorted(Comparator.comparingDouble(row -> -row.tally.weightIn(total)))
                .limit(limit)
                .map(row -> row.names.setFigures(row.tally.figures()).build())
                .toList();
    }
}
