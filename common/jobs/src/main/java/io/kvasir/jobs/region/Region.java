package io.kvasir.jobs.region;

import io.grpc.Deadline;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.routing.bulk.BulkStorage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The local region's ports.
///
/// @param peers looks up another region by name, and rejects one that is not configured
/// @param settlePeriod the least advance of the settled version that is worth new table rules
public record Region(
        String name,
        ReplicaTables tables,
        BulkStorage storage,
        Jobs jobs,
        Function<String, Peer> peers,
        Duration settlePeriod) {
    /// The timeout of a call within the region.
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int CONFLICTS_MAX = 10;

    static Deadline deadline() {
        return Deadline.after(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    long nowMs() {
        return jobs.now().toEpochMilli();
    }

    /// Sleeps for a period, but only briefly if the table changes or a member is joining or
    /// leaving.
    void pause(TableName table, Duration period) throws InterruptedException {
        Optional<Table> before = tables.cached(table);
        boolean isChanging =
                before.map(LocalReplica::of).filter(LocalReplica::isChanging).isPresent();
        long endNanos = System.nanoTime() + (isChanging ? 0 : period.toNanos());
        do {
            Thread.sleep(Coordinator.BUSY_PERIOD);
            tables.awaitChange(table, before, Duration.ofNanos(endNanos - System.nanoTime()));
        } while (endNanos - System.nanoTime() > 0 && tables.cached(table).equals(before));
    }

    Peer peer(PeerRoute route) {
        return peers.apply(route.getRegion());
    }

    Optional<LocalReplica> find(TableName table) {
        return tables.describe(table)
                .filter(found -> found.state() != Table.State.DELETING)
                .map(LocalReplica::of);
    }

    LocalReplica describe(TableName table) {
        return find(table)
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.TABLE_NOT_FOUND, "Table not found: " + table));
    }

    /// Changes a replica's state atomically, after recording the local changes of shared settings.
    ///
    /// @param change may be called more than once
    LocalReplica change(TableName table, UnaryOperator<LocalReplica> change) {
        for (int attempt = 1; ; attempt++) {
            LocalReplica stored = describe(table);
            LocalReplica changed = change.apply(GlobalTableSettings.observed(stored, nowMs()));
            try {
                return changed.state().equals(stored.state())
                        ? stored
                        : store(changed, UpdateTableRequest.getDefaultInstance());
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == CONFLICTS_MAX) {
                    throw e;
                }
            }
        }
    }

    LocalReplica store(LocalReplica replica, UpdateTableRequest settings) {
        return LocalReplica.of(tables.update(replica.table(), settings, replica.nextRevision()));
    }
}
