package io.kvasir.streams.group;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One search through a stream's shards for changes that no member of a group has leased.
final class GroupSearch {
    /// The number of shards that are probed concurrently.
    static final int PROBES_MAX = 100;

    /// The position in an idle shard is advanced after this time, so that it does not fall out of
    /// retention.
    private static final Duration STILL_MAX = Duration.ofMinutes(1);

    private static final Duration WAIT = Duration.ofSeconds(10);

    /// The interval for checking whether another member's lease has expired.
    private static final Duration WAIT_FOR_OTHERS = Duration.ofSeconds(1);

    private final OpenShards shards;
    private final Table table;
    private final ChangeStream stream;
    private final GroupState state;
    private final Caller caller;

    /// The shards that have no new changes.
    private final List<Probe> idle = new ArrayList<>();

    private boolean hasEnded;
    private boolean othersHave;

    /// The result of reading a shard's next change.
    ///
    /// @param page has at most one change
    /// @param isGap earlier changes were trimmed
    record Probe(ReadChanges request, Progress progress, ChangePage page, boolean isGap) {
        Shard shard() {
            return request.shard();
        }

        Position from() {
            return request.after();
        }

        long version() {
            return page.changes().getFirst().position().version();
        }

        ReadChanges whole(int limit, int bytesMax) {
            return new ReadChanges(
                    request.table(),
                    request.stream(),
                    request.shard(),
                    request.after(),
                    limit,
                    bytesMax);
        }
    }

    GroupSearch(
            OpenShards shards, Table table, ChangeStream stream, GroupState state, Caller caller) {
        this.shards = shards;
        this.table = table;
        this.stream = stream;
        this.state = state;
        this.caller = caller;
    }

    /// Takes the oldest available changes; empty if there are none.
    Optional<TakenChanges> next(Instant now, Groups.Shards group) {
        List<Probe> found = new ArrayList<>();
        List<CompletableFuture<Probe>> probes = new ArrayList<>();
        for (Shard shard : state.readable(shards.list(table, stream, caller))) {
            Progress progress = state.of(shard);
            if (progress.isLeased(now)) {
                othersHave = true;
                continue;
            }
            probes.add(probe(shard, progress));
            if (probes.size() == PROBES_MAX) {
                sort(probes, found, group);
            }
        }
        sort(probes, found, group);
        found.sort((one, other) -> Long.compareUnsigned(one.version(), other.version()));
        for (Probe probe : found) {
            Optional<TakenChanges> taken = group.take(probe);
            if (taken.isPresent()) {
                return taken;
            }
            othersHave = true;
        }
        return Optional.empty();
    }

    CompletableFuture<Probe> probe(Shard shard, Progress progress) {
        ReadChanges request = new ReadChanges(table, stream, shard, progress.position(), 1, 1);
        return shards.streams()
                .read(request, caller)
                .thenApply(page -> new Probe(request, progress, page, false))
                .exceptionallyCompose(thrown -> {
                    if (!isTrimmed(thrown)) {
                        return CompletableFuture.failedFuture(thrown);
                    }
                    ReadChanges all =
                            new ReadChanges(table, stream, shard, Position.BEGINNING, 1, 1);
                    return shards.streams()
                            .read(all, caller)
                            .thenApply(page -> new Probe(all, progress, page, true));
                });
    }

    private static boolean isTrimmed(Throwable thrown) {
        Throwable cause = thrown.getCause() == null ? thrown : thrown.getCause();
        return cause instanceof RequestFailedException failed && failed.code() == ErrorCode.TRIMMED;
    }

    private void sort(
            List<CompletableFuture<Probe>> probes, List<Probe> found, Groups.Shards group) {
        for (CompletableFuture<Probe> each : probes) {
            Probe probe;
            try {
                probe = DataPlane.await(each);
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.TRIMMED) {
                    throw e;
                }
                // The shard was removed after the listing.
                end();
                continue;
            }
            Optional<Position> next = probe.page().next();
            if (!probe.page().changes().isEmpty()) {
                found.add(probe);
            } else if (next.isEmpty()) {
                group.pass(probe, probe.from(), true);
                // Its children may have changes.
                end();
            } else {
                idle.add(probe);
                Instant noted = probe.progress().position().time();
                // Advance the position in an idle shard, unless changes were trimmed unread. The
                // old position must then stay, so that the next batch reports the gap.
                if (!probe.isGap() && noted.plus(STILL_MAX).isBefore(next.get().time())) {
                    group.pass(probe, next.get(), false);
                }
            }
        }
        probes.clear();
    }

    private void end() {
        shards.refresh(table, stream);
        hasEnded = true;
    }

    /// Waits until new changes may be available.
    void await(Duration left) {
        if (hasEnded) {
            return;
        }
        Duration wait = othersHave || idle.isEmpty() ? WAIT_FOR_OTHERS : WAIT;
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (Probe probe : idle) {
            ReadChanges request =
                    new ReadChanges(table, stream, probe.shard(), probe.from(), 1, 1, WAIT);
            changes.add(
                    shards.await(
                            request,
                            Caller.anonymous(
                                    caller.operation(),
                                    Deadline.after(2 * WAIT.toSeconds(), TimeUnit.SECONDS))));
        }
        try {
            CompletableFuture.anyOf(changes.toArray(CompletableFuture[]::new))
                    .get(Math.min(left.toMillis(), wait.toMillis()), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // The next search finds the changes or reports the error.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, "the router is shutting down");
        }
    }
}
