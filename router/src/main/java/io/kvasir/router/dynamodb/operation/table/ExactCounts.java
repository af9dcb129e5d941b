package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.Limits;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import java.util.Optional;

/// A counter of the items in a small table and its indexes, for test suites that read `ItemCount`
/// right after a write. The reported totals are a few heartbeats old, so it scans. It keeps those
/// totals if the table is large, or a scan fails.
record ExactCounts(Core core, Call call) {
    private static final int PAGES_MAX = 16;

    /// The tag with which a table enforces its capacity. A scan would use some of that up.
    private static final String ENFORCEMENT = "kvasir:capacity";

    Table of(Table table) {
        if ((table.state() != Table.State.ACTIVE && table.state() != Table.State.UPDATING)
                || table.size().orElse(TableSize.NONE).bytes()
                        > (long) PAGES_MAX * Limits.PAGE_BYTES_MAX
                || !table.settings().tags().getOrDefault(ENFORCEMENT, "off").equals("off")) {
            return table;
        }
        Optional<TableSize> size = scan(table, Optional.empty(), ReadOptions.STRONG);
        return size.isEmpty()
                ? table
                : table.with(size)
                        .with(table.indexes().stream().map(index -> of(table, index)).toList());
    }

    /// A global index is read as clients read it, so its count shows any lag that they see.
    private Index of(Table table, Index index) {
        if (index.isVector() || index.state() != Index.State.ACTIVE) {
            return index;
        }
        long bytes = index.size().orElse(TableSize.NONE).bytes();
        return scan(
                        table,
                        Optional.of(new ByIndex(index.name(), false)),
                        index.isGlobal() ? ReadOptions.EVENTUAL : ReadOptions.STRONG)
                .map(size ->
                        index.with(Optional.of(new TableSize(size.items(), bytes)), index.lagMs()))
                .orElse(index);
    }

    private Optional<TableSize> scan(Table table, Optional<ByIndex> index, ReadOptions read) {
        PageOptions counting = PageOptions.DEFAULT.withCountOnly(true).withRead(read);
        TableSize size = TableSize.NONE;
        Optional<Item> start = Optional.empty();
        try {
            for (int i = 0; i < PAGES_MAX; i++) {
                Scan scan = new Scan(table.name(), index, 0, 1, counting.startingAfter(start));
                Page page = core.await(call, by -> core.items().scan(scan, by));
                size = size.plus(new TableSize(page.count(), page.scannedBytes()));
                start = page.lastEvaluatedKey();
                if (start.isEmpty()) {
                    return Optional.of(size);
                }
            }
            return Optional.empty();
        } catch (DynamoDbException e) {
            return Optional.empty();
        }
    }
}
