package io.kvasir.chaos.workload;

import io.grpc.Deadline;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Scan;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A comparison of the tables' reported sizes with a full scan, after writes have stopped.
final class SizeReader {
    private static final String CHECKER = "counts";
    private static final int PAGE_ITEMS = 2_000;
    private static final long CALL_MILLIS_MAX = 20_000;

    /// Leaders report sizes every second and recount those that are uncertain.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final TableAdmin tables;
    private final Switchable<KvasirClient> client;
    private final Recorder recorder;

    /// @param client owned by the caller
    SizeReader(TableAdmin tables, Switchable<KvasirClient> client, Recorder recorder) {
        this.tables = tables;
        this.client = client;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    /// @return whether it could be read
    boolean read(String table) throws InterruptedException {
        try {
            TableSize found = scan(table);
            Optional<TableSize> reported = reported(table);
            long end = Recorder.now() + TIMEOUT.toNanos();
            while (!reported.equals(Optional.of(found)) && Recorder.now() - end < 0) {
                Thread.sleep(PAUSE);
                reported = reported(table);
            }
            recorder.compared(
                    CHECKER,
                    found.items(),
                    reported.equals(Optional.of(found))
                            ? List.of()
                            : List.of(
                                    "%s has %s but reports %s".formatted(table, found, reported)));
            return true;
        } catch (KvasirException | RequestFailedException e) {
            return false;
        }
    }

    private TableSize scan(String table) {
        TableSize size = TableSize.NONE;
        for (PageResult page : client.get().pages(Scan.of(table).strong().limit(PAGE_ITEMS))) {
            for (Item item : page.items()) {
                size = size.plus(new TableSize(1, ItemSize.of(item)));
            }
        }
        return size;
    }

    private Optional<TableSize> reported(String table) {
        Caller caller =
                Caller.anonymous("verify", Deadline.after(CALL_MILLIS_MAX, TimeUnit.MILLISECONDS));
        return DataPlane.await(tables.describe(new TableName(table), caller)).size();
    }
}
