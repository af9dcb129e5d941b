package io.kvasir.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.proto.internal.v1.FetchConfigResponse;
import io.kvasir.proto.internal.v1.RestoreConfigResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFollowerTest implements ConfigFollower.Leader {
    @TempDir Path directory;
    private volatile ClusterConfig held = config(1, 10);
    private long recoveredVersion;
    private int failures;
    private final List<ClusterConfig> restored = new ArrayList<>();

    private static ClusterConfig config(long cluster, long version) {
        return ClusterConfig.newBuilder()
                .setCluster(cluster)
                .setUsers(ConfigDocument.newBuilder().setVersion(version).setText("v" + version))
                .setSettings(ConfigDocument.getDefaultInstance())
                .build();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        if (failures-- > 0) {
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, "no leader");
        }
        if (request instanceof ClusterConfig copy) {
            restored.add(copy);
            return (R) RestoreConfigResponse.getDefaultInstance();
        }
        return (R)
                FetchConfigResponse.newBuilder()
                        .setConfig(held)
                        .setRecoveredVersion(recoveredVersion)
                        .build();
    }

    private Path file() {
        return directory.resolve("copy");
    }

    private ConfigFollower restart() {
        ConfigFollower follower = ConfigFollower.open(new ConfigFile(file()), true, this);
        follower.apply(_ -> ConfigState.getDefaultInstance());
        return follower;
    }

    @Test
    void startsFromItsPrivateCopyWithoutALeader() throws IOException {
        restart();
        held = config(1, 11);
        failures = 1;

        assertThat(restart().current()).isEqualTo(config(1, 10));
        assertThat(restart().current()).isEqualTo(config(1, 11));
        assertThat(Files.getPosixFilePermissions(file()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    @Timeout(60)
    void putsUsersInForceWhileASettingHangs() throws InterruptedException {
        BlockingQueue<Long> inForce = new LinkedBlockingQueue<>();
        Semaphore rounds = new Semaphore(1);
        try (ConfigFollower follower = ConfigFollower.open(new ConfigFile(file()), true, this)) {
            follower.start(
                    config -> inForce.add(config.getUsers().getVersion()),
                    _ -> {
                        rounds.acquireUninterruptibly();
                        return ConfigState.getDefaultInstance();
                    });
            while (!rounds.hasQueuedThreads()) {
                Thread.sleep(10);
            }
            held = config(1, 11);

            while (inForce.take() != 11) {
                assertThat(rounds.hasQueuedThreads()).isTrue();
            }
            rounds.release(100);
        }
    }

    @Test
    void waitsForALeaderIfItsCopyIsCorrupt() throws IOException {
        restart();
        byte[] bytes = Files.readAllBytes(file());
        bytes[10] ^= 1;
        Files.write(file(), bytes);
        failures = 1;

        assertThat(restart().current()).isEqualTo(held);
    }

    @ParameterizedTest
    @CsvSource({
        "empty, 0, 0, 0, false, 0",
        "another cluster, 2, 99, 0, true, 0",
        "rolled back, 1, 9, 0, true, 0",
        "recovered, 1, 0, 1000, false, 1",
        "restored from an older copy, 1, 9, 1000, false, 1"
    })
    void keepsItsCopyIfTheControlPlaneIs(
            String name,
            long cluster,
            long version,
            long recovered,
            boolean hasProblem,
            int restores) {
        restart();
        held = config(cluster, version);
        recoveredVersion = recovered;

        ConfigFollower follower = restart();

        assertThat(follower.current()).as(name).isEqualTo(config(1, 10));
        assertThat(follower.state().getUsers().getProblem().contains(file().toString()))
                .isEqualTo(hasProblem);
        assertThat(restored).hasSize(restores);
    }

    @Test
    void setsAsideUsersThatARecoveredClusterNeverReceived() throws IOException {
        restart();
        held = config(1, 1001);
        recoveredVersion = 1000;

        assertThat(restart().current()).isEqualTo(held);
        assertThat(new ConfigFile(directory.resolve("copy.before-recovery")).read())
                .contains(config(1, 10));
    }

    @Test
    void warnsOfUsersThatItHasSetAsideUntilTheyAreDeleted() throws IOException {
        restart();
        held = config(1, 1001);
        recoveredVersion = 1000;
        restart();

        assertThat(restart().state().getUsers().getProblem()).contains("copy.before-recovery");
        Files.delete(directory.resolve("copy.before-recovery"));
        assertThat(restart().state().getUsers().getProblem()).isEmpty();
    }

    @Test
    void appliesWhatItCannotStoreAndRetries() throws IOException {
        Path obstacle = Files.createDirectories(directory.resolve(".copy.part/obstacle"));
        ConfigFollower follower = restart();
        assertThat(follower.current()).isEqualTo(held);
        assertThat(follower.state().getUsers().getProblem()).contains("cannot store");

        Files.delete(obstacle);
        follower.apply(_ -> ConfigState.getDefaultInstance());

        assertThat(follower.state().getUsers().getProblem()).isEmpty();
        assertThat(new ConfigFile(file()).read()).contains(held);
    }

    @Test
    void setsNothingAsideIfTheRecoveredClusterHadItsVersion() {
        restart();
        ClusterConfig.Builder edited = config(1, 1001).toBuilder();
        edited.getUsersBuilder().setRestoredVersion(10);
        held = edited.build();
        recoveredVersion = 1000;

        assertThat(restart().state().getUsers().getProblem()).isEmpty();
    }

    @Test
    void handsItsSecretsBackAndSetsThemAsideIfTheyAreOverwritten() throws IOException {
        var secrets =
                ConfigDocument.newBuilder()
                        .setVersion(12)
                        .putEntries("a", ByteString.copyFromUtf8("key"));
        ClusterConfig before = config(1, 10).toBuilder().setSecrets(secrets).build();
        held = before;
        restart();
        held = config(1, 10);
        recoveredVersion = 1000;

        assertThat(restart().current()).isEqualTo(before);
        assertThat(restored).containsExactly(before);

        held = held.toBuilder().setSecrets(ConfigDocument.newBuilder().setVersion(1001)).build();
        assertThat(restart().state().getSecrets().getProblem())
                .contains("copy.secrets-before-recovery");
        assertThat(new ConfigFile(directory.resolve("copy.secrets-before-recovery")).read())
                .contains(before);
    }

    @Test
    void remembersTheVersionOfUsersThatItDoesNotHold() {
        held = config(1, 0).toBuilder().setUsersVersionSeen(30).build();
        restart();
        held = config(1, 0).toBuilder().setUsersVersionSeen(20).build();
        recoveredVersion = 1000;

        assertThat(restart().state().getUsersVersionSeen()).isEqualTo(30);
        assertThat(restored).isEmpty();
    }
}
