package io.kvasir.archive.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.MapUpdate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchivedClusterTest {
    private static final ByteString KEY = ArchiveKeys.generate();
    private static final ByteString ROTATED = ArchiveKeys.generate();
    private static final Rebuild OF_FIRST =
            Rebuild.newBuilder()
                    .setSourceCluster(1)
                    .setSourceWrittenAtMs(10)
                    .setStage(Rebuild.Stage.COMPLETE)
                    .build();

    private final ObjectStore objects = new MemoryObjectStore();

    private static RecoveryFile file(ByteString key) {
        return new RecoveryFile(
                new ClusterId(1),
                BackupSetup.newBuilder()
                        .setLocation("s3://b/p?region=r")
                        .setAccessKeyId("id")
                        .setSecretAccessKey("hunter=2")
                        .addKeys(key)
                        .build());
    }

    private void write(long cluster, long nowMs, Rebuild rebuild, ByteString... keys) {
        var marks =
                new ArchiveMarks(new BackupStore(objects, ArchiveKeys.of(List.of(keys))), cluster);
        assertThat(marks.claim(marks.list())).isPresent();
        var setup = BackupSetup.newBuilder().addAllKeys(List.of(keys)).setSecretAccessKey("hunter");
        marks.writeSetup(
                ArchivedSetup.newBuilder()
                        .setSetup(rebuild == null ? setup : setup.setRebuild(rebuild))
                        .setWrittenAtMs(nowMs)
                        .build());
    }

    private ArchivedCluster latest(ByteString key) {
        return ArchivedCluster.latest(objects, file(key), 0);
    }

    @Test
    void theNewestKeyYieldsTheOthersAndOutdatesTheirFiles() {
        write(1, 5, null, KEY);
        write(1, 10, null, ROTATED, KEY);

        assertThat(latest(ROTATED).store().keyIds()).hasSize(2);
        assertThat(latest(ROTATED).archived().getSetup().getSecretAccessKey()).isEmpty();
        assertThatThrownBy(() -> latest(KEY)).hasMessageContaining("outdated");
    }

    private ArchivedCluster latestOfBoth() {
        BackupSetup access = file(ROTATED).access().toBuilder().addKeys(KEY).build();
        return ArchivedCluster.latest(objects, new RecoveryFile(new ClusterId(1), access), 0);
    }

    @Test
    void aRetiredKeyVouchesForNoUsersOrTables() {
        write(1, 10, null, ROTATED, KEY);
        BackupStore retired = new BackupStore(objects, ArchiveKeys.of(List.of(KEY)));
        ClusterConfig.Builder config = ClusterConfig.newBuilder().setCluster(1);
        config.getUsersBuilder().setVersion(99);
        ConfigCopies.write(retired, 0, config.build());
        MapCopies.write(retired, 0, MapUpdate.newBuilder().setCluster(1).build());

        BackupStore store = latestOfBoth().store();
        assertThatThrownBy(() -> ConfigCopies.newest(store, 1)).hasMessageContaining("retired");
        assertThatThrownBy(() -> MapCopies.newestAuthentic(store, 1))
                .hasMessageContaining("retired");
        ClusterConfig own = ClusterConfig.newBuilder().setCluster(1).build();
        assertThat(ConfigCopies.withNewer(store, own)).isEmpty();
    }

    @Test
    void aRetiredKeyVouchesForNoSetupOrSuccessor() {
        write(1, 10, OF_FIRST.toBuilder().setSourceCluster(7).build(), ROTATED, KEY);
        write(7, 20, OF_FIRST, KEY);
        assertThatThrownBy(this::latestOfBoth).hasMessageContaining("retired");

        new ArchiveMarks(new BackupStore(objects, ArchiveKeys.of(List.of(KEY))), 1)
                .writeSetup(ArchivedSetup.getDefaultInstance());
        assertThatThrownBy(this::latestOfBoth).hasMessageContainingAll("1/setup", "retired");
    }

    @Test
    void aRetiredKeyVouchesForASourceOnlyAsItWasRebuilt() {
        write(7, 10, null, KEY);
        ClusterId source = new ClusterId(7);
        RecoveryFile both =
                new RecoveryFile(
                        new ClusterId(1), file(ROTATED).access().toBuilder().addKeys(KEY).build());
        Rebuild.Builder rebuild = Rebuild.newBuilder().setSourceCluster(7);
        write(1, 20, rebuild.build(), ROTATED, KEY);
        assertThatThrownBy(() -> ArchivedCluster.open(objects, both, source))
                .hasMessageContaining("retired");

        rebuild.setSourceDigest(
                ArchivedCluster.open(objects, new RecoveryFile(source, file(KEY).access()), source)
                        .content()
                        .digest());
        write(1, 20, rebuild.build(), ROTATED, KEY);
        ArchivedCluster opened = ArchivedCluster.open(objects, both, source);

        ClusterConfig.Builder forged = ClusterConfig.newBuilder().setCluster(7);
        forged.getUsersBuilder().setVersion(99);
        ConfigCopies.write(opened.store(), 0, forged.build());
        assertThatThrownBy(opened::content).hasMessageContaining("may be forged");
        assertThatThrownBy(() -> ArchivedCluster.open(objects, both, source))
                .hasMessageContaining("may be forged");
    }

    @Test
    void reportsTablesAndUsersOfDifferentHistories() {
        write(1, 10, null, KEY);
        ArchivedCluster cluster = latest(KEY);
        MapUpdate map = MapUpdate.newBuilder().setCluster(1).build();
        ClusterConfig.Builder config = ClusterConfig.newBuilder().setCluster(1);
        config.getUsersBuilder().setVersion(40);
        MapCopies.write(cluster.store(), 1, map);
        assertThat(cluster.historyMismatch()).isEmpty();

        ConfigCopies.write(cluster.store(), 0, config.build());
        assertThat(cluster.historyMismatch().orElseThrow()).contains("its users and settings");
        ConfigCopies.write(cluster.store(), 1, config.build());
        assertThat(cluster.historyMismatch()).isEmpty();
        ConfigCopies.write(cluster.store(), 2, config.build());
        assertThat(cluster.historyMismatch().orElseThrow()).contains("its list of tables");
    }

    @Test
    void aFileLeadsToTheRebuiltClusterButNotToACopy() {
        write(1, 10, null, KEY);
        write(3, 20, OF_FIRST.toBuilder().setIsCopy(true).build(), KEY);
        assertThat(latest(KEY).id().value()).isEqualTo(1);

        write(2, 20, OF_FIRST, KEY);
        assertThat(latest(KEY).id().value()).isEqualTo(2);

        write(2, 30, OF_FIRST, ROTATED, KEY);
        assertThatThrownBy(() -> latest(KEY)).hasMessageContaining("outdated");
    }

    @Test
    void aMarkAloneDoesNotMakeACopyTheSuccessor() throws IOException {
        write(1, 10, null, KEY);
        write(3, 20, OF_FIRST.toBuilder().setIsCopy(true).build(), KEY);
        objects.put("maps/0000000000000001/successor-0000000000000003", new byte[1]);

        assertThat(latest(KEY).id().value()).isEqualTo(1);
    }

    @Test
    void namesTheWayPastASuccessorWithoutASetup() throws IOException {
        write(1, 10, null, KEY);
        objects.put("maps/0000000000000001/successor-0000000000000003", new byte[1]);

        assertThatThrownBy(() -> latest(KEY))
                .hasMessageContaining("successor")
                .hasMessageContaining("--cluster " + new ClusterId(1))
                .hasMessageNotContaining("recovery file");
        assertThat(ArchivedCluster.open(objects, file(KEY), new ClusterId(1)).id().value()).isOne();
    }

    @Test
    void doesNotGuessAfterAnUnfinishedRebuildOrIfTheOldClusterRanAgain() {
        write(1, 10, null, KEY);
        write(2, 20, OF_FIRST.toBuilder().setStage(Rebuild.Stage.CONFIGURED).build(), KEY);
        assertThatThrownBy(() -> latest(KEY))
                .hasMessageContainingAll("--cluster", "an unfinished rebuild of");

        write(2, 20, OF_FIRST, KEY);
        write(1, 11, null, KEY);
        assertThatThrownBy(() -> latest(KEY)).hasMessageContaining("--cluster");
    }

    @Test
    void rejectsALocationThatTheClusterHasLeftButNotACopyThatItUses() {
        var marks = new ArchiveMarks(new BackupStore(objects, ArchiveKeys.of(List.of(KEY))), 1);
        ArchivedSetup.Builder archived = ArchivedSetup.newBuilder();
        archived.getSetupBuilder()
                .addKeys(KEY)
                .setRevision("old")
                .setLocation(file(KEY).access().getLocation());
        marks.writeSetup(archived.build());
        marks.markMoved("old");
        assertThatThrownBy(() -> latest(KEY))
                .hasMessageContainingAll("has moved", "maps/0000000000000001/moved-old");

        archived.getSetupBuilder().setRevision("new");
        marks.writeSetup(archived.build());
        assertThat(latest(KEY).id().value()).isOne();

        archived.getSetupBuilder().setRevision("old").setLocation("file:/another/mount/point");
        marks.writeSetup(archived.build());
        assertThatThrownBy(() -> latest(KEY)).hasMessageContaining("has moved its archive");
    }

    @Test
    void aRecoveryFileIsAKeyFileAndIsNeverQuoted(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("file");
        file(KEY).write(path);
        assertThat(RecoveryFile.read(path)).isEqualTo(file(KEY));
        assertThat(ArchiveKeys.read(path).secrets()).containsExactly(KEY);

        Files.writeString(path, Files.readString(path).replace("secret-access-key = ", ""));
        assertThatThrownBy(() -> RecoveryFile.read(path))
                .hasMessageContaining("line 7")
                .hasMessageNotContaining("hunter");
    }
}
