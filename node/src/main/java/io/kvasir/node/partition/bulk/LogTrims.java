package io.kvasir.node.partition.bulk;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader;
import io.kvasir.proto.internal.v1.LogRule;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The retention of change logs. No reader delays it, so a stalled reader fills no disk.
public final class LogTrims {
    /// The horizon advances in this many steps per retention period, because each takes a log
    /// entry.
    private static final int STEPS = 50;

    private LogTrims() {}

    /// Returns the version of the last change that is past its retention, or 0 if there is none.
    /// Trimming only up to there keeps the position of an idle table's reader valid.
    ///
    /// @param nowMs a lower bound of the cluster time; 0 if unknown
    public static long due(PartitionState state, StoreReader store, KeyspaceId table, long nowMs) {
        LogRule log = state.tables().bulk(table).log().orElse(null);
        if (log == null) {
            return 0;
        }
        long keptMs = nowMs - retentionMs(log) - nowMs % stepMs(log);
        return new ChangeLogReader(store, table, state.hybridTime())
                .upTo(HybridTime.ofMillis(keptMs))
                .lastVersion(ChangeRecord.position(log.getSince() + 1))
                .orElse(0L);
    }

    /// Returns a cluster time from which a change is [#due].
    public static long expiryMs(LogRule log, long version) {
        return ((HybridTime.millis(version) + retentionMs(log)) / stepMs(log) + 1) * stepMs(log);
    }

    private static long retentionMs(LogRule log) {
        return Duration.ofSeconds(log.getRetentionSeconds()).toMillis();
    }

    private static long stepMs(LogRule log) {
        return Math.max(1, retentionMs(log) / STEPS);
    }

    /// Lets the replicas delete the changes up to a version. Must be proposed as an exclusive
    /// entry.
    public static List<Mutation> trim(PartitionState state, KeyspaceId table, long version) {
        if (!LogPages.covers(state, table, version - 1)) {
            return List.of();
        }
        TableRules rules = state.tables().rules(table).orElseThrow();
        return List.of(rules.with(rules.bulk().loggedSince(version)).mutation(table));
    }

    /// Returns the lowest version that a table's streams and log retain; empty if it has neither.
    public static OptionalLong firstRetained(TableRules rules) {
        LongStream.Builder firsts = LongStream.builder();
        rules.streams().kept().ifPresent(_ -> firsts.add(rules.streams().trimmed()));
        rules.bulk().log().ifPresent(log -> firsts.add(log.getSince() + 1));
        return firsts.build().min();
    }

    /// Ends the retention of the changes below a version, in both the streams and the log. Must be
    /// proposed as an exclusive entry.
    public static List<Mutation> discard(PartitionState state, KeyspaceId table, long version) {
        TableRules rules = state.tables().rules(table).orElse(null);
        if (rules == null || state.isDropped(table) || !state.overlaps(table)) {
            return List.of();
        }
        long first = Math.min(version, state.hybridTime());
        long since = rules.bulk().log().map(LogRule::getSince).orElse(0L);
        TableRules trimmed =
                rules.with(rules.streams().withoutChangesBelow(first))
                        .with(rules.bulk().loggedSince(Math.max(since, first - 1)));
        return trimmed.equals(rules) ? List.of() : List.of(trimmed.mutation(table));
    }

    /// Makes all logs of a partition start after a version, so that their readers notice a loss of
    /// writes.
    ///
    /// @param version above all lost versions
    public static List<Mutation> restart(PartitionState state, long version) {
        return state.tables().rules().keySet().stream()
                .flatMap(keyspace -> trim(state, new KeyspaceId(keyspace), version).stream())
                .toList();
    }
}
