package io.kvasir.chaos.demo;

import io.kvasir.client.Consistency;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PageResult;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A comparison of a table with its expected contents. Differences are collected instead of thrown,
/// so that a demo reports all of them.
final class TableCheck {
    private static final int SEGMENTS = 4;
    private static final int PAGE_ITEMS = 500;
    private static final int DIFFERENCES_MAX = 20;

    private final KvasirClient client;
    private final String table;
    private final ExpectedTable expected;

    TableCheck(KvasirClient client, String table, ExpectedTable expected) {
        this.client = client;
        this.table = table;
        this.expected = expected;
    }

    /// Checks that a full scan returns exactly the expected items, each once.
    List<String> scan(Consistency consistency) {
        ConcurrentLinkedQueue<String> differences = new ConcurrentLinkedQueue<>();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        client.scan(
                Scan.of(table).consistency(consistency),
                SEGMENTS,
                SEGMENTS,
                page -> page.items().forEach(item -> compare(item, seen, differences)));
        if (seen.size() != expected.count()) {
            differences.add(
                    "a scan returned " + seen.size() + " items; expected " + expected.count());
        }
        return limited(differences.stream().toList());
    }

    private void compare(Item item, Set<String> seen, ConcurrentLinkedQueue<String> differences) {
        String key =
                ExpectedTable.text(item, ExpectedTable.PARTITION_KEY)
                        + "/"
                        + ExpectedTable.text(item, ExpectedTable.SORT_KEY);
        if (!seen.add(key)) {
            differences.add("a scan returned " + key + " twice");
        }
        ItemDigest wanted = expected.digestOf(item);
        if (wanted == null) {
            differences.add("a scan returned " + key + ", which was never written");
        } else if (!wanted.equals(ItemDigest.of(item))) {
            differences.add(key + " differs from what was written");
        }
    }

    /// Checks the order and contents of every section with a paginated strong query, and of the
    /// largest section in reverse too.
    List<String> queries() {
        List<String> differences = new ArrayList<>();
        String largest = "";
        for (String section : expected.sections().keySet()) {
            query(section, false, differences);
            if (largest.isEmpty() || sizeOf(section) > sizeOf(largest)) {
                largest = section;
            }
        }
        query(largest, true, differences);
        return limited(differences);
    }

    private int sizeOf(String section) {
        return Objects.requireNonNull(expected.sections().get(section)).size();
    }

    private void query(String section, boolean backward, List<String> differences) {
        Query query =
                Query.of(table, ExpectedTable.PARTITION_KEY, AttributeValue.of(section))
                        .strong()
                        .limit(PAGE_ITEMS);
        List<String> given = new ArrayList<>();
        for (PageResult page : client.pages(backward ? query.descending() : query)) {
            if (page.items().size() > PAGE_ITEMS) {
                differences.add("a page of " + section + " has more items than its limit");
            }
            for (Item item : page.items()) {
                given.add(ExpectedTable.text(item, ExpectedTable.SORT_KEY));
                if (!ItemDigest.of(item).equals(expected.digestOf(item))) {
                    differences.add("a query gave " + section + "/" + given.getLast() + " changed");
                }
            }
        }
        List<String> wanted =
                new ArrayList<>(Objects.requireNonNull(expected.sections().get(section)).keySet());
        if (backward) {
            Collections.reverse(wanted);
        }
        if (!given.equals(wanted)) {
            differences.add(
                    "a query of "
                            + section
                            + (backward ? " backward" : "")
                            + " returned the wrong packages or the wrong order: got "
                            + given.size()
                            + ", expected "
                            + wanted.size());
        }
    }

    private static List<String> limited(List<String> differences) {
        if (differences.size() <= DIFFERENCES_MAX) {
            return differences;
        }
        List<String> first = new ArrayList<>(differences.subList(0, DIFFERENCES_MAX));
        first.add("and " + (differences.size() - DIFFERENCES_MAX) + " more");
        return first;
    }
}
