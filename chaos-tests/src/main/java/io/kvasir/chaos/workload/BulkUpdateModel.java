package io.kvasir.chaos.workload;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.BulkOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The items that two bulk updates and one writer must leave. Both jobs select the items of one
/// team. The *scan* adds 1 to [#SCANS], and the *query* adds the number of items to [#RANK].
///
/// An item that stays in the team gets each update once. One that leaves it, or is deleted, keeps
/// the updates that it had then, which the writer sees in its old image. So the model knows every
/// item and each job's count exactly, whatever the order of the writes was.
final class BulkUpdateModel {
    static final String TEAM = "team";
    static final String RANK = "pos";
    static final String SCANS = "scans";
    static final String WRITES = "writes";
    static final AttributeValue SELECTED = AttributeValue.of("red");
    static final AttributeValue OTHER = AttributeValue.of("blue");

    private final int items;

    /// The number of the writer's increments, for each item that is still in the team.
    private final SortedMap<Integer, Integer> selected = new TreeMap<>();

    private final List<Item> moved = new ArrayList<>();
    private final List<String> wrong = new ArrayList<>();

    /// The updates of the items that have left.
    private int scans;

    private int queries;

    BulkUpdateModel(int items) {
        this.items = items;
        for (int number = 0; number < items; number++) {
            selected.put(number, 0);
        }
    }

    static Item key(int number) {
        return Item.of(ItemPlace.KEY, AttributeValue.of("item-" + number));
    }

    static Item initial(int number) {
        return item(number, 0, 0, number);
    }

    private static Item item(int number, int writes, int scans, int rank) {
        return key(number)
                .with(TEAM, SELECTED)
                .with(WRITES, AttributeValue.of(writes))
                .with(SCANS, AttributeValue.of(scans))
                .with(RANK, AttributeValue.of(rank));
    }

    boolean isSelected(int number) {
        return selected.containsKey(number);
    }

    void incremented(int number, Item old) {
        check(number, old);
        selected.merge(number, 1, Integer::sum);
    }

    void moved(int number, Item old) {
        deleted(number, old);
        moved.add(old.with(TEAM, OTHER));
    }

    void deleted(int number, Item old) {
        check(number, old);
        selected.remove(number);
        scans += isScanned(old) ? 1 : 0;
        queries += isQueried(number, old) ? 1 : 0;
    }

    private void check(int number, Item old) {
        if (!old.equals(expected(number, isScanned(old), isQueried(number, old)))) {
            wrong.add("had " + old + " after " + selected.get(number) + " increments");
        }
    }

    private static boolean isScanned(Item item) {
        return !AttributeValue.of(0).equals(item.get(SCANS));
    }

    private static boolean isQueried(int number, Item item) {
        return !AttributeValue.of(number).equals(item.get(RANK));
    }

    private Item expected(int number, boolean isScanned, boolean isQueried) {
        return item(
                number,
                selected.getOrDefault(number, 0),
                isScanned ? 1 : 0,
                number + (isQueried ? items : 0));
    }

    /// @param found the table after both jobs have ended
    List<String> differences(List<Item> found, BulkOperation scan, BulkOperation query) {
        List<Item> expected = new ArrayList<>(moved);
        selected.keySet().forEach(number -> expected.add(expected(number, true, true)));
        List<String> all = new ArrayList<>(wrong);
        all.addAll(ExportClient.differences(expected, found, List.of()));
        checkCount(scan, selected.size() + scans, all);
        checkCount(query, selected.size() + queries, all);
        return all;
    }

    private static void checkCount(BulkOperation job, int changed, List<String> into) {
        if (job.getState() != BulkOperation.State.COMPLETED || job.getChangedItems() != changed) {
            into.add(
                    "should count %d changed items: %s"
                            .formatted(changed, job.toString().replace('\n', ' ')));
        }
    }
}
