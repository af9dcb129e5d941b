package io.kvasir.control.console;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// A bounded history of heat map columns, oldest first: at most `COLUMNS_MAX` columns of
/// `HeatColumn.ROWS_MAX` rows, about 3 MB.
final class HeatHistory {
    static final int COLUMNS_MAX = 360;
    private static final int BUSY_MAX = 10_000;

    private final Deque<HeatColumn> columns = new ArrayDeque<>();
    private final SequencedSet<Integer> busy = new LinkedHashSet<>();

    synchronized void add(HeatColumn column) {
        columns.addLast(column);
        if (columns.size() > COLUMNS_MAX) {
            columns.removeFirst();
        }
    }

    /// @param keyspaces those with load now, the busiest first
    synchronized void addBusy(List<Integer> keyspaces) {
        keyspaces.reversed().forEach(busy::addFirst);
        while (busy.size() > BUSY_MAX) {
            busy.removeLast();
        }
    }

    /// The keyspaces with load in the last column, the busiest first, and then those with load in
    /// earlier ones. The map still shows a load that has ended, so its table must stay named.
    synchronized List<Integer> busy() {
        return List.copyOf(busy);
    }

    synchronized void clear() {
        busy.clear();
        columns.clear();
    }

    synchronized List<HeatColumn> columns() {
        return new ArrayList<>(columns);
    }
}
