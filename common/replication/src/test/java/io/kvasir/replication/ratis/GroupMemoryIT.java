package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicationMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupMemoryIT {
    private static final ReplicaId SELF = new ReplicaId(new NodeId("n1"), new StorageId("a"));

    @TempDir Path root;

    @Test
    void reservesCapacityForRequiredGroups() {
        GroupMemory memory = new GroupMemory(16);
        assertThat(memory.replicaCapacity(0)).isEqualTo(15);
        assertThat(memory.replicaCapacity(15)).isZero();
        assertThat(memory.hasCapacity(15)).isTrue();
        assertThat(memory.hasCapacity(16)).isFalse();
        assertThat(memory.replicaCapacity(20)).isZero();
    }

    @Test
    void rejectsNewGroupWithoutMemoryAndLeavesNoFiles() throws IOException {
        RatisConfig config = RatisConfig.of(SELF, "127.0.0.1", 0, root);
        try (RatisReplicationServer server = server(config, 1)) {
            create(server, new GroupId(7));
            assertThat(server.replicaCapacity()).isZero();
            assertThatThrownBy(() -> create(server, new GroupId(8)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("there is no memory for g8")
                    .hasMessageContaining("enough for 1 groups");
            assertThat(server.stored()).containsExactly(new GroupId(7));
            server.remove(new GroupId(7));
            create(server, new GroupId(8));
            assertThat(server.stored()).containsExactly(new GroupId(8));
        }
    }

    @Test
    void opensStoredGroupAboveMemoryLimit() throws IOException {
        RatisConfig config = RatisConfig.of(SELF, "127.0.0.1", 0, root);
        GroupId group = new GroupId(7);
        try (RatisReplicationServer server = server(config, 1)) {
            create(server, group);
        }
        try (RatisReplicationServer server = server(config, 0)) {
            server.open(
                    group,
                    new RecordingStateMachine(new RecordingStateMachine.Disk(), replica -> null));
            assertThat(server.replicaCapacity()).isZero();
        }
    }

    private static RatisReplicationServer server(RatisConfig config, int groupsMax)
            throws IOException {
        return new RatisReplicationServer(
                config,
                (message, cause) -> {
                    throw new AssertionError(message, cause);
                },
                ReplicationMetrics.NONE,
                new GroupMemory(groupsMax),
                0);
    }

    private static void create(RatisReplicationServer server, GroupId group) {
        server.create(
                group,
                List.of(new Member(SELF, "127.0.0.1:" + server.port())),
                new RecordingStateMachine(new RecordingStateMachine.Disk(), replica -> null));
    }
}
