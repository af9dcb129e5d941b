package io.kvasir.node.feed;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.index.FeedRound;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.replica.Replica;
import java.util.Optional;

/// A global index and its table, in one state of a partition that feeds the index.
record FedIndex(
        Replica replica, PartitionState state, KeyspaceId table, TableRules rules, Index index) {
    /// @return empty if the replica does not feed the index: it does not lead, it is sealed for a
    ///   merge, or the index is gone
    static Optional<FedIndex> of(Replica replica, KeyspaceId table, KeyspaceId index) {
        PartitionState state = replica.state();
        if (!replica.leadership().ready() || state.isSealed()) {
            return Optional.empty();
        }
        return state.tables()
                .rules(table)
                .flatMap(rules ->
                        rules.globalIndexes().stream()
                                .filter(each -> each.keyspace().equals(index))
                                .findFirst()
                                .map(each -> new FedIndex(replica, state, table, rules, each)));
    }

    /// The progress of the last checkpoint.
    Optional<FeedProgress> stored() {
        return rules.feed(index.keyspace());
    }

    ChangeLogReader changeLog() {
        return new ChangeLogReader(replica.store(), table, state.hybridTime());
    }

    FeedRound newRound() {
        return new FeedRound(rules, index, replica::get);
    }

    /// Whether the partition still has this state's range. Check it after reading the store, which
    /// may already lack the items and changes that a split moved away.
    boolean isInSameEpoch() {
        return replica.state().epoch().equals(state.epoch());
    }
}
