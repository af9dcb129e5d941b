package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.runtime.time.DueQueue;
import java.time.Duration;
import java.util.Optional;

/// A sweeper that has leaders log, in steps, the trim points of streams and change logs. A table is
/// due when it is written, and when its oldest change or closed shard expires. Blocks on disk I/O.
final class RetentionTrims {
    /// The limit of skipped changes of other partitions, left behind by a split.
    private static final int PASSED_MAX = 1000;

    /// How much longer than its retention a partition's last change stays. It may be the only
    /// remaining image of a deleted item.
    private static final long LAST_KEPT_MS = Duration.ofDays(7).toMillis();

    /// The pause while an overdue last change waits for the end of an upgrade.
    private static final long LEVEL_CHECK_MS = Duration.ofMinutes(10).toMillis();

    private static final SweepTrigger TRIGGER = SweepTrigger.onPut(Space.CHANGE);

    private RetentionTrims() {}

    /// @param nowMs a lower bound of the cluster time; 0 if unknown
    static void sweep(Replica leader, long nowMs) {
        if (nowMs > 0) {
            leader.dueTables(TRIGGER)
                    .runDue(
                            nowMs,
                            table ->
                                    leader.state().overlaps(table)
                                            ? Math.min(
                                                    trimStreams(leader, table, nowMs),
                                                    trimLog(leader, table, nowMs))
                                            : DueQueue.NEVER);
        }
    }

    /// @return when the table is due again; at once after a proposal, which may fail
    private static long trimStreams(Replica leader, KeyspaceId table, long nowMs) {
        PartitionState seen = leader.state();
        TableStreams streams =
                seen.tables().rules(table).map(TableRules::streams).orElse(TableStreams.NONE);
        if (streams.all().isEmpty() || seen.isDropped(table)) {
            return DueQueue.NEVER;
        }
        long horizon = streams.horizon(nowMs);
        long keepingLast =
                horizon <= streams.trimmed()
                        ? 0
                        : trimPoint(
                                changes(leader, table), seen.range(), streams.trimmed(), horizon);
        long pastLast =
                pastAll(
                        changes(leader, table),
                        streams.trimmed(),
                        streams.horizon(nowMs - LAST_KEPT_MS));
        long lastBound =
                pastLast != 0 && leader.proposer().level().has(Level.COUNTED_TRIMS) ? pastLast : 0;
        long bound = Math.max(keepingLast, lastBound);
        if (bound != 0 || streams.closings().anyMatch(closed -> closed < horizon)) {
            int lastChanges = bound == lastBound ? count(changes(leader, table), bound - 1) : 0;
            // A merge since then may have added changes of that version.
            var _ =
                    leader.proposer()
                            .submit((state, _, view) ->
                                    TableStreams.trim(
                                            state,
                                            table,
                                            horizon,
                                            bound,
                                            state.range().equals(seen.range()) ? lastChanges : 0,
                                            view));
            return DueQueue.NOW;
        }
        long nextExpiry =
                Math.min(
                        streams.closings().map(streams::expiryMs).min().orElse(DueQueue.NEVER),
                        firstChange(leader, table, Math.max(horizon, streams.trimmed()))
                                .map(streams::expiryMs)
                                .orElse(DueQueue.NEVER));
        return Math.min(
                nextExpiry,
                firstChange(leader, table, streams.trimmed())
                        .map(last ->
                                Math.max(
                                        streams.expiryMs(last) + LAST_KEPT_MS,
                                        nowMs + LEVEL_CHECK_MS))
                        .orElse(DueQueue.NEVER));
    }

    /// @return as for streams
    private static long trimLog(Replica leader, KeyspaceId table, long nowMs) {
        PartitionState seen = leader.state();
        long due = LogTrims.due(seen, leader.store(), table, nowMs);
        if (due != 0) {
            var _ =
                    leader.proposer()
                            .submit(
                                    SystemCommand.exclusive(
                                            (state, _, _) -> LogTrims.trim(state, table, due)));
            return DueQueue.NOW;
        }
        return seen.tables()
                .bulk(table)
                .log()
                .flatMap(log ->
                        firstChange(leader, table, log.getSince() + 1)
                                .map(version -> LogTrims.expiryMs(log, version)))
                .orElse(DueQueue.NEVER);
    }

    /// The lowest version of a change that is not below `from`.
    private static Optional<Long> firstChange(Replica leader, KeyspaceId table, long from) {
        return changes(leader, table).firstVersion(ChangeRecord.position(from));
    }

    private static ChangeLogReader changes(Replica leader, KeyspaceId table) {
        return new ChangeLogReader(leader.store(), table, leader.state().hybridTime());
    }

    /// The version above all changes from `from` to just below `horizon`; 0 if there are none.
    static long pastAll(ChangeLogReader log, long from, long horizon) {
        return horizon <= from
                ? 0
                : log.upTo(horizon - 1)
                        .lastVersion(ChangeRecord.position(from))
                        .map(version -> version + 1)
                        .orElse(0L);
    }

    /// The number of changes of a version; 0 for a negative one.
    static int count(ChangeLogReader log, long version) {
        int[] count = {0};
        log.upTo(version)
                .scan(
                        ChangeRecord.position(version),
                        Tier.ONCE,
                        (_, _) -> {
                            count[0]++;
                            return true;
                        });
        return count[0];
    }

    /// The version below which changes are removed; 0: there is nothing to remove.
    ///
    /// The partition's last change before `horizon` stays, so that the checkpoint of an idle reader
    /// stays valid. The result lies just above the newest removed change: readers between that and
    /// the kept one have lost nothing, and must not be rejected.
    ///
    /// @param owned the partition's keys
    /// @param from the previous trim point
    static long trimPoint(ChangeLogReader log, KeyRange owned, long from, long horizon) {
        Bytes start = ChangeRecord.position(from);
        long[] kept = {horizon};
        int[] passed = {0};
        log.upTo(horizon - 1)
                .scan(
                        start,
                        Direction.BACKWARD,
                        Tier.DISK,
                        (key, _) -> {
                            boolean isOwn = owned.contains(ChangeRecord.globalKey(key));
                            if (isOwn) {
                                kept[0] = ChangeRecord.version(key);
                            }
                            return !isOwn && ++passed[0] < PASSED_MAX;
                        });
        return log.upTo(kept[0] - 1).lastVersion(start).map(version -> version + 1).orElse(0L);
    }
}
