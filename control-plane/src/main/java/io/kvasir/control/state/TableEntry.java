package io.kvasir.control.state;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TtlStatus;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A table with its control plane bookkeeping.
///
/// @param token the idempotency token of its creation; empty for none
/// @param rulesVersion the version of the rules that its partitions should have; 0 if it never had
///   any
/// @param expirySince the rules version that introduced the current TTL configuration
/// @param rulesSettled the latest version that all partitions have fully applied
/// @param indexesMade the number of indexes ever created, which is also the latest one's number
/// @param indexFilled the number of a fully backfilled index; partitions see it as active first,
///   and clients once all partitions do
/// @param streamsMade the number of streams ever created, which is also the latest one's number
@RecordBuilder
public record TableEntry(
        Table table,
        String token,
        long rulesVersion,
        long expirySince,
        long rulesSettled,
        int indexesMade,
        int indexFilled,
        int streamsMade)
        implements TableEntryBuilder.With {
    /// A table that never had rules.
    public TableEntry(Table table, String token) {
        this(table, token, 0, 0);
    }

    /// A table that never had indexes or streams.
    public TableEntry(Table table, String token, long rulesVersion, long expirySince) {
        this(table, token, rulesVersion, expirySince, 0, 0, 0, 0);
    }

    /// A deleted table is invisible to clients, but keeps its name until no node serves it.
    public boolean isDeleted() {
        return table.state() == Table.State.DELETING;
    }

    /// Whether it is deleted, but its items and change log are kept for the archive.
    boolean isRetained() {
        return table.managed().retainedUntil().isPresent();
    }

    TableEntry with(Table changed) {
        return withTable(changed);
    }

    /// Increments the rules version, so that partitions receive new rules.
    TableEntry withNewRules() {
        return withRulesVersion(rulesVersion + 1);
    }

    /// Sets the TTL status and increments the rules version.
    TableEntry withTtlStatus(TtlStatus status, long since) {
        return with(table.with(status)).withExpirySince(since).withNewRules();
    }

    TableEntry settled() {
        return withRulesSettled(rulesVersion);
    }

    /// @param number the number of the latest index
    TableEntry withIndexes(List<Index> indexes, int number) {
        return with(table.with(indexes)).withIndexesMade(number);
    }

    /// @param number the number of the latest stream
    TableEntry withStreams(List<ChangeStream> streams, int number) {
        return with(table.withStreams(streams)).withStreamsMade(number);
    }

    /// Whether its partitions have yet to receive or finish applying its rules.
    boolean isBeingChanged() {
        return rulesVersion > rulesSettled && (!isDeleted() || isRetained());
    }

    /// When the deleted table, or the first of its ended streams, is no longer kept.
    Optional<Instant> retentionEnd() {
        return isDeleted()
                ? table.managed().retainedUntil()
                : table.streams().stream()
                        .flatMap(stream -> stream.goneAt().stream())
                        .min(Comparator.naturalOrder());
    }

    /// Its own keyspace, then those of its global indexes.
    public List<Catalog.Keyspace> keyspaces() {
        return Stream.concat(
                        Stream.of(Optional.<Index>empty()),
                        table.indexes().stream().filter(Index::isGlobal).map(Optional::of))
                .map(index -> new Catalog.Keyspace(this, index))
                .toList();
    }

    /// The indexes that partitions must maintain. A new table's indexes need no backfill and are
    /// sent as active.
    public List<Index> ruledIndexes() {
        boolean isNew = table.state() == Table.State.CREATING;
        return table.indexes().stream()
                .filter(index -> index.state() != Index.State.DELETING)
                .map(index ->
                        isNew || index.number() == indexFilled
                                ? index.in(Index.State.ACTIVE)
                                : index)
                .toList();
    }

    /// The keyspaces whose items must be removed: those of a deleted table and its indexes, and
    /// those of deleted indexes once no partition writes to them.
    public List<KeyspaceId> dropped() {
        if (isRetained() || (!isDeleted() && (table.indexes().isEmpty() || isBeingChanged()))) {
            return List.of();
        }
        List<KeyspaceId> ofIndexes =
                table.indexes().stream()
                        .filter(Index::isGlobal)
                        .filter(index -> isDeleted() || index.state() == Index.State.DELETING)
                        .map(Index::keyspace)
                        .toList();
        if (!isDeleted()) {
            return ofIndexes;
        }
        return Stream.concat(Stream.of(table.keyspace()), ofIndexes.stream()).toList();
    }
}
