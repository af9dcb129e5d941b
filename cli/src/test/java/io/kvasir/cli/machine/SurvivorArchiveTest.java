package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.user.UsersDocument;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.format.HistoryMarks;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.takeover.ArchiveState;
import io.kvasir.machine.takeover.UsersCopy;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.router.config.Withholdings;
import io.kvasir.runtime.config.ClusterSecrets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SurvivorArchiveTest {
    private static final long CLUSTER = 7;

    private final List<String> warnings = new ArrayList<>();

    @TempDir private Path data;
    @TempDir private Path location;
    private ArchiveMarks marks;
    private SurvivorArchive archive;

    @BeforeEach
    void setUpBackups() {
        BackupSetup setup =
                BackupSetup.newBuilder()
                        .setArchive("backups")
                        .setLocation(ArchiveLocation.of(location))
                        .setRevision("first")
                        .addKeys(ArchiveKeys.generate())
                        .build();
        BackupStore store =
                new BackupStore(
                        new DirectoryObjectStore(location), ArchiveKeys.of(setup.getKeysList()));
        marks = new ArchiveMarks(store, CLUSTER);
        ClusterConfig.Builder own = ClusterConfig.newBuilder();
        own.getSecretsBuilder()
                .putEntries(
                        ClusterSecrets.BACKUP,
                        HeldBackupSetup.newBuilder().setActive(setup).build().toByteString());
        archive =
                new SurvivorArchive(
                        new MachineDirectory(data), own.build(), CLUSTER, warnings::add);
    }

    private void runCluster() {
        var _ = marks.claim(marks.identify(marks.list()));
        new Heartbeats(marks).write(marks.list(), new Heartbeats.Beat("machine-4", 1000, true));
        ClusterConfig.Builder config = ClusterConfig.newBuilder().setCluster(CLUSTER);
        config.getUsersBuilder().setVersion(12).setText("{}");
        ConfigCopies.write(marks.archive(), 0, config.build());
    }

    @Test
    void findsTheUsersAndTheWriters() {
        runCluster();

        ArchiveState state = archive.read();

        assertThat(state.heartbeats())
                .containsExactly(new ArchiveState.Heartbeat("machine-4", Instant.ofEpochSecond(1)));
        assertThat(state.users().version()).isEqualTo(12);
        assertThat(archive.users(12, ConfigDocument.getDefaultInstance()).getUsers().getText())
                .isEqualTo("{}");
    }

    @Test
    void warnsBeforeItRestoresUsersThatLackTheirNewestKeys() {
        runCluster();
        var _ = archive.read();
        assertThat(warnings).isEmpty();
        ClusterConfig.Builder config = ClusterConfig.newBuilder().setCluster(CLUSTER);
        config.getUsersBuilder()
                .setVersion(13)
                .setText(UsersDocument.EMPTY)
                .getWithholdingBuilder()
                .addWithheld(1);
        ConfigCopies.write(marks.archive(), 0, config.build());

        var _ = archive.read();

        assertThat(warnings).containsExactly(ConfigCopies.WITHHELD_WARNING);
    }

    @Test
    void takesWithheldKeysFromTheSurvivors() {
        runCluster();
        ConfigDocument.Builder users =
                ConfigDocument.newBuilder()
                        .setVersion(13)
                        .setText(
                                "{'users':{'ann':{'keys':[{'id':'a','secret':'withheld-secret-1'}]}}}"
                                        .replace('\'', '"'));
        users.getWithholdingBuilder().setKey(ArchiveKeys.generate());
        ConfigCopies.write(
                marks.archive(),
                0,
                ClusterConfig.newBuilder()
                        .setCluster(CLUSTER)
                        .setUsers(Withholdings.archivable(users.build()))
                        .build());
        var _ = archive.read();

        assertThat(archive.users(13, users.setVersion(11).build()).getUsers().getText())
                .isEqualTo(users.getText());
    }

    @Test
    void stillFindsTheWritersAfterARotationThatItHasMissed() {
        runCluster();
        BackupStore rotated =
                marks.archive().withKeys(ArchiveKeys.of(List.of(ArchiveKeys.generate())));
        var _ = new ArchiveMarks(rotated, CLUSTER).claim(marks.list());

        ArchiveState state = archive.read();

        assertThat(state.heartbeats()).hasSize(1);
        assertThat(state.users()).isEqualTo(UsersCopy.NONE);
        assertThat(warnings).hasSize(1);
    }

    @Test
    void anEmptyOrAbandonedLocationProvesNothing() {
        assertThat(archive.read()).isInstanceOf(ArchiveState.Unreadable.class);

        runCluster();
        marks.markMoved("first");

        assertThat(archive.read()).isInstanceOf(ArchiveState.Unreadable.class);
    }

    @Test
    void noticesAMoveAfterAChangeOfTheSetupThatItHasMissed() {
        runCluster();
        marks.markMoved("second");
        assertThat(archive.read()).as("no setup").isInstanceOf(ArchiveState.Unreadable.class);

        marks.writeSetup(setup("second").build());
        assertThat(archive.read()).isInstanceOf(ArchiveState.Unreadable.class);

        marks.writeSetup(setup("third").build());
        assertThat(archive.read()).as("a copied mark").isInstanceOf(ArchiveState.Read.class);
    }

    @Test
    void findsTheClusterThatWasRebuiltFromIt() {
        runCluster();
        ArchivedSetup.Builder rebuilt = setup("second");
        rebuilt.getSetupBuilder().getRebuildBuilder().setSourceCluster(CLUSTER);
        new ArchiveMarks(marks.archive(), 8).writeSetup(rebuilt.build());

        assertThat(archive.read().successors()).containsExactly("0000000000000008");
    }

    @Test
    void findsTheHistoriesWhichShowThatAllRoutersWriteHeartbeats() {
        runCluster();
        assertThat(((ArchiveState.Read) archive.read()).hasAllWriters()).isFalse();

        new HistoryMarks(marks.archive(), CLUSTER).replaceWith(1, 5);
        ClusterConfig.Builder config = ClusterConfig.newBuilder().setCluster(CLUSTER);
        config.getUsersBuilder().setVersion(9);
        ConfigCopies.write(marks.archive(), 1, config.build());

        ArchiveState.Read state = (ArchiveState.Read) archive.read();
        assertThat(state.hasAllWriters()).isTrue();
        assertThat(state.users().version()).isEqualTo(9);
        assertThat(state.abandonedUsers()).map(UsersCopy::version).containsExactly(12L);
        assertThat(archive.users(999, ConfigDocument.getDefaultInstance()).getUsers().getVersion())
                .isEqualTo(999);
    }

    private static ArchivedSetup.Builder setup(String revision) {
        return ArchivedSetup.newBuilder().setSetup(BackupSetup.newBuilder().setRevision(revision));
    }
}
