package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMembershipTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final ClusterId CLUSTER = new ClusterId(7);
    private static final HeartbeatResponse FIRST_RELEASE = HeartbeatResponse.getDefaultInstance();

    @TempDir Path root;

    @Test
    void staysInClusterItJoined() {
        try (DataDirectory directory = open()) {
            ClusterMembership membership = new ClusterMembership(directory);
            assertThat(membership.isOwn(FIRST_RELEASE)).isTrue();
            assertThat(directory.cluster()).isEmpty();
            assertThat(membership.isOwn(respond(CLUSTER))).isTrue();
        }
        try (DataDirectory directory = open()) {
            ClusterMembership membership = new ClusterMembership(directory);
            assertThat(directory.cluster()).isEqualTo(Optional.of(CLUSTER));
            assertThat(directory.level()).isEqualTo(Level.OF_BUILD);
            assertThat(membership.cluster().named()).isEqualTo(CLUSTER.value());
            assertThat(membership.isOwn(respond(new ClusterId(8)))).isFalse();
            assertThat(membership.isOwn(FIRST_RELEASE)).isFalse();
            assertThat(membership.isOwn(respond(CLUSTER))).isTrue();
        }
    }

    /// The first release compares the node name with the `node` property.
    @Test
    void firstReleaseRejectsDirectoryOfHigherLevel() throws IOException {
        try (DataDirectory directory = open()) {
            assertThat(identity().getProperty("node")).isEqualTo(NODE.value());
            new ClusterMembership(directory).isOwn(respond(CLUSTER));
        }
        assertThat(identity().getProperty("node")).isNotEqualTo(NODE.value());
    }

    @Test
    void rejectsDirectoryAboveBuildLevel() {
        try (DataDirectory directory = open()) {
            directory.join(CLUSTER, new Level(Level.OF_BUILD.value() + 1));
        }
        assertThatThrownBy(this::open)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("start a newer version");
    }

    private Properties identity() throws IOException {
        Properties identity = new Properties();
        try (InputStream in = Files.newInputStream(root.resolve("identity.properties"))) {
            identity.load(in);
        }
        return identity;
    }

    private DataDirectory open() {
        return DataDirectory.open(root, NODE, Deployment.SEPARATE_SERVERS, new Random(1));
    }

    private static HeartbeatResponse respond(ClusterId cluster) {
        return HeartbeatResponse.newBuilder()
                .setCluster(cluster.value())
                .setLevel(Level.OF_BUILD.value())
                .build();
    }
}
