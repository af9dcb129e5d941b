package io.kvasir.routing.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.events.RoutingEvents;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MapCacheTest {
    private static final PartitionId PARTITION = new PartitionId(1);

    private static final Bytes M = Bytes.utf8("m");
    private static final Partition WHOLE = partition(1, 1, KeyRange.ALL);
    private static final Partition LEFT = partition(1, 2, new KeyRange(Bytes.EMPTY, M));
    private static final Partition RIGHT = partition(2, 1, new KeyRange(M, null));

    private final MapCache cache = new MapCache(RoutingEvents.NONE);

    /// Otherwise a silent former leader would be used until a call to it failed.
    @Test
    void newlyPublishedLeaderReplacesTheCachedOne() {
        cache.update(map(1, "n1"));
        cache.learnLeader(PARTITION, new NodeId("n2"));
        cache.update(map(2, "n1"));
        assertThat(cache.leader(PARTITION)).as("no news").contains(new NodeId("n2"));

        cache.update(map(2, "n3"));

        assertThat(cache.leader(PARTITION)).isEmpty();
        cache.learnLeader(PARTITION, new NodeId("n1"));
        cache.update(map(3, "n1"));
        assertThat(cache.leader(PARTITION)).contains(new NodeId("n1"));
    }

    /// The periodic full map may come before the control plane has learned of a split.
    @Test
    void aCorrectionOutlastsOneFullMap() {
        cache.update(full(7, WHOLE));
        cache.correct(List.of(LEFT, RIGHT));

        cache.update(full(7, WHOLE));
        assertThat(cache.map().partitions()).containsExactly(LEFT, RIGHT);
        assertThat(cache.map().published(PARTITION)).contains(WHOLE);

        cache.update(full(7, WHOLE));
        assertThat(cache.map().partitions()).as("never confirmed").containsExactly(WHOLE);
    }

    @Test
    void eachCorrectionHasItsOwnTimeToBeConfirmed() {
        cache.update(full(7, LEFT, RIGHT));
        Partition laterLeft = partition(1, 3, LEFT.range());
        Partition laterRight = partition(2, 2, RIGHT.range());
        cache.correct(List.of(laterLeft));
        cache.update(full(7, LEFT, RIGHT));
        cache.correct(List.of(laterRight));

        cache.update(full(8, LEFT, RIGHT));

        assertThat(cache.map().partitions()).containsExactly(LEFT, laterRight);
    }

    @Test
    void aMapThatWasRolledBackReplacesEverything() {
        cache.update(full(7, WHOLE));
        cache.correct(List.of(LEFT, RIGHT));

        cache.update(full(6, WHOLE));

        assertThat(cache.map().partitions()).containsExactly(WHOLE);
    }

    @Test
    void aRefreshWithoutTablesUndoesLateResponsesOfTableCalls() {
        Table kept = table("kept", 1);
        Table deleted = table("deleted", 2);
        cache.update(withTables(7, kept, deleted));
        cache.update(MapUpdate.newBuilder().setVersion(8).addRemovedTables("deleted").build());
        cache.learnTable(deleted);
        cache.forgetTable(kept.name());
        assertThat(cache.map().owner(deleted.keyspace())).contains(deleted);

        cache.update(full(8, WHOLE).toBuilder().setTableDelta(true).build());

        assertThat(cache.map().tables()).containsExactly(kept);
        assertThat(cache.map().owner(kept.keyspace())).contains(kept);
        assertThat(cache.map().owner(deleted.keyspace())).isEmpty();
    }

    @Test
    void forwardsOnlyTheTablesThatChanged() {
        cache.update(withTables(7, table("kept", 1), table("deleted", 2), table("reused", 3)));
        ClusterMap sent = cache.map();
        MapCache client = new MapCache(RoutingEvents.NONE);
        client.update(sent.toUpdate());
        MapUpdate later = withTables(8, table("kept", 1), table("reused", 4));
        cache.update(later);

        MapUpdate delta = cache.map().toUpdateAfter(sent);
        client.update(delta);

        assertThat(delta.getTablesList()).containsExactly(later.getTables(1));
        assertThat(client.map().toUpdate()).isEqualTo(later);
    }

    private static Table table(String name, int keyspace) {
        return new Table(
                new TableName(name),
                "id",
                new KeyspaceId(keyspace),
                KeySchema.of("pk", KeyType.S),
                Table.State.ACTIVE,
                Instant.EPOCH);
    }

    private static MapUpdate withTables(long version, Table... tables) {
        return full(version, WHOLE).toBuilder()
                .addAllTables(Stream.of(tables).map(ClusterCodec::toWire).toList())
                .build();
    }

    private static Partition partition(long id, long epoch, KeyRange range) {
        return new Partition(
                new PartitionId(id),
                new Epoch(epoch),
                range,
                List.of(ReplicaId.parse("a.s1")),
                Optional.empty());
    }

    private static MapUpdate full(long version, Partition... partitions) {
        return MapUpdate.newBuilder()
                .setVersion(version)
                .setFull(true)
                .addAllPartitions(Stream.of(partitions).map(ClusterCodec::toWire).toList())
                .build();
    }

    private static MapUpdate map(long version, String leader) {
        Partition whole =
                new Partition(
                        PARTITION,
                        new Epoch(1),
                        KeyRange.ALL,
                        List.of(),
                        Optional.of(new NodeId(leader)));
        return MapUpdate.newBuilder()
                .setVersion(version)
                .addPartitions(ClusterCodec.toWire(whole))
                .build();
    }
}
