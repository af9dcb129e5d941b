package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.testkit.checker.Serializability;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.ListTransaction.Ending;
import io.kvasir.testkit.history.ListTransaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The checker of a scenario's transactions, once its clients are done.
public record TransactionCheck(TransactionScenario scenario) {
    /// Whether every transaction was applied completely or not at all, in an order that explains
    /// the reads, and left no locks or records.
    public Verdict verdict() {
        TreeMap<String, List<Long>> lists = new TreeMap<>();
        Map<Bytes, StoredItem> items = scenario.storedItems(KeyRange.ALL);
        for (Bytes key : scenario.keys) {
            StoredItem item = items.get(key);
            lists.put(
                    TransactingClient.name(key),
                    item == null
                            ? List.of()
                            : TransactingClient.values(ClusterScenario.attributes(item)));
        }
        for (ListTransaction transaction : scenario.history) {
            if (!isAtomic(transaction, lists)) {
                return new Verdict.Violated(
                        "a transaction was applied partially, twice, or contrary to its outcome",
                        List.of(transaction.toString(), lists.toString()));
            }
        }
        // By design, a partition does not adopt a commit version that is further ahead.
        if (scenario.clocks.spreadMsMax() < HybridTime.LEAD_MS_MAX
                && !scenario.versions.inconsistent().isEmpty()) {
            return new Verdict.Violated(
                    "items of a transaction have several versions",
                    scenario.versions.inconsistent());
        }
        List<String> leftovers = scenario.leftovers();
        if (!leftovers.isEmpty()) {
            return new Verdict.Violated("left behind: " + leftovers.getFirst(), List.of());
        }
        return new Serializability().check(History.ofTransactions(withFinalRead(lists)));
    }

    private List<ListTransaction> withFinalRead(Map<String, List<Long>> lists) {
        List<ListTransaction> all = new ArrayList<>(scenario.history);
        long last = all.stream().mapToLong(ListTransaction::invokedNanos).max().orElse(0);
        List<Step> whole = new ArrayList<>();
        lists.forEach((key, values) -> whole.add(new Step.ReadList(key, values)));
        all.add(
                new ListTransaction(
                        Long.MAX_VALUE, -1, whole, last + 1, last + 2, Ending.COMMITTED));
        return all;
    }

    /// Whether all or none of a transaction was applied, in line with its outcome, and nothing
    /// twice.
    private static boolean isAtomic(ListTransaction transaction, Map<String, List<Long>> lists) {
        List<Step> appends =
                transaction.steps().stream().filter(Step.Append.class::isInstance).toList();
        long applied =
                appends.stream()
                        .mapToLong(step ->
                                lists.getOrDefault(step.key(), List.of()).stream()
                                        .filter(value -> value == transaction.id())
                                        .count())
                        .sum();
        return switch (transaction.ending()) {
            case COMMITTED -> applied == appends.size();
            case ABORTED -> applied == 0;
            case UNKNOWN -> applied == 0 || applied == appends.size();
        };
    }
}
