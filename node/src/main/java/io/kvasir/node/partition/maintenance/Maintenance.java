package io.kvasir.node.partition.maintenance;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.FeedSessions;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.bulk.TrackedWrite;
import io.kvasir.node.partition.evaluation.FeedEvaluator;
import io.kvasir.node.partition.evaluation.TokenRecord;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.index.IndexedTtl;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.transaction.TransactionName;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The housekeeping mutations that a leader proposes without a client request.
public final class Maintenance {
    /// The minimum retention of a token's record.
    public static final long REMEMBERED_MS = TransactionRecord.VALID_MS;

    private Maintenance() {}

    /// Deletes the partition's data of a dropped table, and marks the keyspace so that late writes
    /// are rejected.
    public static List<Mutation> dropKeyspace(PartitionState state, KeyspaceId keyspace) {
        List<Mutation> mutations = new ArrayList<>();
        KeyRange owned = state.range().intersection(GlobalKey.keyspaceRange(keyspace));
        if (owned != null) {
            mutations.addAll(RangeData.removalOfTable(owned));
        }
        if (state.tables().rules(keyspace).isPresent()) {
            mutations.add(RangeData.deletion(TtlKey.ofTable(keyspace)));
            mutations.add(RangeData.deletion(ChangeRecord.ofTable(keyspace)));
            mutations.add(RangeData.deletion(FeedEvaluator.numbers(keyspace)));
            mutations.add(new Mutation.Delete(TableRules.key(keyspace)));
        }
        mutations.add(PartitionState.droppedMutation(keyspace));
        return mutations;
    }

    /// Applies a table's rules, unless newer ones are in effect. Must be proposed as an exclusive
    /// entry, so that all later evaluations use them.
    public static List<Mutation> setRules(
            PartitionState state, KeyspaceId keyspace, TableRules assigned) {
        return setRules(state, keyspace, assigned, Level.MINIMUM);
    }

    /// Also starts the refreshes of [IndexedTtl] that the level allows, so that the rules are not
    /// settled before them. Otherwise the feeds start them a moment later.
    public static List<Mutation> setRules(
            PartitionState state, KeyspaceId keyspace, TableRules assigned, Level level) {
        Optional<TableRules> known = state.tables().rules(keyspace);
        if (state.isDropped(keyspace)
                || known.filter(rules -> rules.version() >= assigned.version()).isPresent()) {
            return List.of();
        }
        Optional<TtlRule> before = known.flatMap(TableRules::ttl);
        boolean isSame =
                before.isPresent()
                        && assigned.ttl()
                                .filter(rule -> rule.since() == before.get().since())
                                .isPresent();
        List<Mutation> mutations = new ArrayList<>();
        if (before.isPresent() && !isSame) {
            mutations.add(RangeData.deletion(TtlKey.ofTable(keyspace)));
        }
        Optional<TtlRule> ttl =
                assigned.ttl()
                        .map(rule ->
                                isSame
                                        ? rule.walkedTo(before.orElseThrow().walk())
                                        : rule.fromTheStart());
        TableRules applied =
                assigned.with(ttl)
                        .with(assigned.bulk().appliedTo(keyspace, List.of(state)))
                        .with(IndexFeeds.under(state, assigned, known))
                        .with(known.map(TableRules::sessions).orElse(FeedSessions.NONE))
                        .with(
                                TableStreams.under(
                                        state,
                                        keyspace,
                                        assigned.streams(),
                                        known.map(TableRules::streams).orElse(TableStreams.NONE)));
        mutations.addAll(TrackedWrite.removal(state, keyspace, applied.bulk()));
        mutations.add(IndexedTtl.refreshing(applied, level).mutation(keyspace));
        return mutations;
    }

    /// Returns the store key range of all tokens.
    public static KeyRange tokens() {
        return Space.TOKEN.all();
    }

    /// Returns the expiry time of a record in the token space, by the clock of the leader that
    /// wrote it; `Long.MAX_VALUE` if it has none yet.
    public static long expiresAtMs(Bytes key, Bytes value) {
        return switch (kind(value)) {
            case TransactionRecord.KIND -> TransactionRecord.decode(key, value).expiresAtMs();
            case TransactionName.KIND -> TransactionName.decode(key, value).expiresAtMs();
            default -> TokenRecord.expiresAtMs(key, value);
        };
    }

    /// Decodes the record of an unfinished transaction; null for any other in the token space.
    public static @Nullable TransactionRecord unfinished(Bytes key, Bytes value) {
        if (kind(value) != TransactionRecord.KIND) {
            return null;
        }
        TransactionRecord record = TransactionRecord.decode(key, value);
        return record.finished() ? null : record;
    }

    private static int kind(Bytes value) {
        return value.length() > Checksum.BYTES ? value.array()[Checksum.BYTES] : 0;
    }
}
