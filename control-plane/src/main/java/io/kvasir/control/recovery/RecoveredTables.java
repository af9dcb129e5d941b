package io.kvasir.control.recovery;

import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.KeyCandidates;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.StoredKeys;
import io.kvasir.proto.internal.v1.TableRules;
import io.kvasir.proto.internal.v1.TableRulesOrder;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.Index;
import io.kvasir.proto.v1.IndexScope;
import io.kvasir.proto.v1.KeySchema;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/// The tables of a map, checked against the keyspaces that nodes hold. A keyspace without a table
/// is reported, and neither dropped nor reused.
final class RecoveredTables {
    /// The number of keyspace ids that are skipped after the highest known one. They may belong to
    /// tables that are newer than the map and still empty, of which no node knows.
    private static final int KEYSPACE_MARGIN = 1 << 16;

    private final Map<Integer, TableRules> rules = new TreeMap<>();
    private final Map<Integer, Long> items = new TreeMap<>();
    private final Map<Integer, StoredKeys> sampled = new TreeMap<>();
    private final Set<Integer> dropped = new TreeSet<>();
    private final Set<Integer> owned = new TreeSet<>();
    private final List<StateRecord> records = new ArrayList<>();

    RecoveredTables(
            RecoverClusterRequest request,
            List<HeartbeatRequest> heartbeats,
            RecoverClusterResponse.Builder findings,
            Instant now) {
        heartbeats.forEach(this::read);
        rules.values().forEach(each -> ownIndexes(each.getIndexesList()));
        Map<String, Table> tables = new TreeMap<>();
        for (Table table : request.getMap().getTablesList()) {
            if (!KeyCandidates.allow(sample(table.getKeyspace()), table.getKeySchema())) {
                // The map may come from a deposed control plane, which gave this keyspace to a
                // table whose creation never committed.
                findings.addRisks(
                        "table "
                                + table.getName()
                                + " of the map is left out: "
                                + mismatch(table.getKeyspace(), table.getKeySchema()));
                continue;
            }
            tables.put(table.getName(), table);
            owned.add(table.getKeyspace());
            ownIndexes(table.getIndexesList());
        }
        new TreeMap<>(request.getAdoptedMap())
                .forEach((keyspace, wanted) -> {
                    adopt(keyspace, wanted, tables, now);
                    doubt(keyspace)
                            .ifPresent(reason ->
                                    findings.addNotes(
                                            "check the key of table "
                                                    + wanted.getTable()
                                                    + ": "
                                                    + reason));
                });
        for (Table table : tables.values()) {
            int keyspace = table.getKeyspace();
            records.add(
                    new StateRecord.TablePut(
                            RecoveredTable.of(
                                    table,
                                    rules(keyspace),
                                    dropped.contains(keyspace),
                                    now,
                                    findings)));
        }
        items.keySet().stream()
                .filter(this::isUnknown)
                .map(this::describe)
                .forEach(findings::addRisks);
    }

    List<StateRecord> records() {
        return records;
    }

    int lastKeyspace() {
        return KEYSPACE_MARGIN
                + Stream.of(owned, dropped, items.keySet())
                        .flatMap(Set::stream)
                        .mapToInt(Integer::reverse)
                        .max()
                        .orElse(0);
    }

    private void read(HeartbeatRequest heartbeat) {
        heartbeat
                .getInventory()
                .getKeyspacesMap()
                .forEach((keyspace, keys) -> {
                    items.putIfAbsent(keyspace, 0L);
                    sampled.merge(keyspace, keys, KeyCandidates::common);
                });
        heartbeat.getInventory().getRulesList().forEach(this::addRules);
        for (Assignment assignment :
                heartbeat.getInventory().getAssignments().getAssignmentsList()) {
            assignment.getRulesList().forEach(this::addRules);
            dropped.addAll(assignment.getDropKeyspacesList());
        }
        for (ReplicaReport replica : heartbeat.getReplicasList()) {
            dropped.addAll(replica.getDroppedKeyspacesList());
            replica.getCounts()
                    .getTablesList()
                    .forEach(
                            count -> items.merge(count.getKeyspace(), count.getItems(), Long::sum));
        }
    }

    private void addRules(TableRulesOrder order) {
        items.putIfAbsent(order.getKeyspace(), 0L);
        rules.merge(
                order.getKeyspace(),
                order.getRules(),
                (a, b) -> a.getVersion() >= b.getVersion() ? a : b);
    }

    private TableRules rules(int keyspace) {
        return rules.getOrDefault(keyspace, TableRules.getDefaultInstance());
    }

    private void ownIndexes(List<Index> indexes) {
        indexes.stream()
                .filter(index -> index.getScope() == IndexScope.GLOBAL)
                .forEach(index -> owned.add(index.getKeyspace()));
    }

    private boolean isUnknown(int keyspace) {
        return items.containsKey(keyspace)
                && !owned.contains(keyspace)
                && !dropped.contains(keyspace);
    }

    private StoredKeys sample(int keyspace) {
        return sampled.getOrDefault(keyspace, StoredKeys.getDefaultInstance());
    }

    private String mismatch(int keyspace, KeySchema key) {
        return "its items have the key "
                + KeyCandidates.text(sample(keyspace))
                + ", not "
                + KeyCandidates.text(key);
    }

    /// Returns why the sampled items cannot confirm the key of an adopted table, or empty if they
    /// allow only one key.
    private Optional<String> doubt(int keyspace) {
        StoredKeys sample = sample(keyspace);
        if (sample.getItems() == 0) {
            return Optional.of("no node has reported an item to compare it with");
        }
        return sample.getPartitionKeysCount() > 1 || sample.getSortKeysCount() > 1
                ? Optional.of("the sampled items allow " + KeyCandidates.text(sample))
                : Optional.empty();
    }

    private String describe(int keyspace) {
        StoredKeys sample = sample(keyspace);
        String key =
                sample.getItems() > 0
                        ? KeyCandidates.text(sample)
                        : String.join(",", rules(keyspace).getKeyAttributesList());
        // Only leaders count items, so the count can be 0 although items were sampled.
        long count = items.getOrDefault(keyspace, 0L);
        return "keyspace %s (%s%s) belongs to no table of the map; pass an old control plane's data directory as --map, or --adopt it"
                .formatted(
                        new KeyspaceId(keyspace),
                        count == 0 && sample.getItems() > 0
                                ? "some items"
                                : Plural.of(count, "item"),
                        key.isEmpty() ? "" : ", key " + key);
    }

    private void adopt(
            int keyspace, CreateTableRequest wanted, Map<String, Table> tables, Instant now) {
        String subject = "keyspace " + new KeyspaceId(keyspace) + " cannot be adopted: ";
        // The nodes that hold the keyspace may be down, so it need not have been reported. Any id
        // that the cluster can have allocated is accepted.
        int counter = Integer.reverse(keyspace);
        if (owned.contains(keyspace)
                || dropped.contains(keyspace)
                || counter < 1
                || counter > lastKeyspace()) {
            throw new InvalidArgumentException(
                    subject + "it has a table, was deleted, or was never allocated");
        }
        List<String> key = rules(keyspace).getKeyAttributesList();
        List<String> given =
                Stream.of(
                                wanted.getKeySchema().getPartitionKey().getName(),
                                wanted.getKeySchema().getSortKey().getName())
                        .filter(name -> !name.isEmpty())
                        .toList();
        if (!key.isEmpty() && !key.equals(given)) {
            throw new InvalidArgumentException(subject + "its key is " + key + ", not " + given);
        }
        if (!KeyCandidates.allow(sample(keyspace), wanted.getKeySchema())) {
            throw new InvalidArgumentException(subject + mismatch(keyspace, wanted.getKeySchema()));
        }
        Table table =
                Table.newBuilder()
                        .setName(wanted.getTable())
                        .setId(new UUID(now.toEpochMilli(), keyspace).toString())
                        .setKeyspace(keyspace)
                        .setKeySchema(wanted.getKeySchema())
                        .setState(TableState.ACTIVE)
                        .setCreatedAtMs(now.toEpochMilli())
                        .build();
        Table replaced = tables.put(table.getName(), table);
        if (replaced != null && !dropped.contains(replaced.getKeyspace())) {
            throw new InvalidArgumentException(subject + "table " + table.getName() + " exists");
        }
        owned.add(keyspace);
    }
}
