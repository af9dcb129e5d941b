package io.kvasir.router.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.v1.BackupSetup;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupSetupEditorTest {
    private static final List<String> SETTING =
            List.of("main=s3://b/p?endpoint=http://one&key-file=/key", "nearby = file:/mnt/x");

    private static boolean isInPlace(String name, String location) {
        return BackupSetupEditor.isInPlace(
                BackupSetup.newBuilder().setArchive(name).setLocation(location).build(),
                BackupSetup.getDefaultInstance(),
                SETTING);
    }

    @Test
    void takesAnArchiveOfTheSettingOverOnlyUnderItsName() {
        assertThat(isInPlace("nearby", "file:///mnt/x/")).isTrue();
        assertThat(isInPlace("main", "s3://b/p/?region=r&endpoint=http://one/")).isTrue();
        assertThatThrownBy(() -> isInPlace("backups", "file:///mnt/x/"))
                .hasMessageContaining("--name nearby");
    }

    @Test
    void aSkippedScheduleSurvivesTheLossOfTheSecrets() {
        BackupSetup plain = BackupSetup.newBuilder().addKeys(ArchiveKeys.generate()).build();
        BackupSetup skipping = plain.toBuilder().setSkipsSchedule(true).build();
        var store = new BackupStore(new MemoryObjectStore(), ArchiveKeys.of(plain.getKeysList()));
        var marks = new ArchiveMarks(store, 1);

        marks.writeSetup(ArchivedSetup.newBuilder().setSetup(plain).build());
        assertThat(BackupSetupEditor.resumed(marks, plain).getSkipsSchedule()).isFalse();
        assertThat(BackupSetupEditor.resumed(marks, skipping).getSkipsSchedule()).isTrue();

        marks.writeSetup(ArchivedSetup.newBuilder().setSetup(skipping).build());
        assertThat(BackupSetupEditor.resumed(marks, plain).getSkipsSchedule()).isTrue();
    }

    @Test
    void aCopyNeverBecomesAnOrdinarySetupNorTheReverse() {
        var own = BackupSetup.newBuilder().setArchive("a").addKeys(ArchiveKeys.generate()).build();
        var copy =
                own.toBuilder()
                        .setRebuild(BackupSetup.Rebuild.newBuilder().setIsCopy(true))
                        .build();

        assertThatThrownBy(() -> BackupSetupEditor.validated(own, copy))
                .hasMessageContaining("kvasir backup forget");
        assertThatThrownBy(() -> BackupSetupEditor.validated(copy, own))
                .hasMessageContaining("cannot become a copy");
    }

    @Test
    void tellsTheBucketsOfTwoStoresApart() {
        assertThat(isInPlace("backups", "s3://b/p?endpoint=http://two")).isFalse();
        assertThatThrownBy(() -> isInPlace("main", "s3://b/p?endpoint=http://two"))
                .hasMessageContaining("another location");
    }

    @Test
    void aSetupWithARetiredKeyYieldsOnlyItsKeys() {
        BackupSetup.Builder forged =
                BackupSetup.newBuilder().addKeys(ArchiveKeys.generate()).setSkipsSchedule(true);
        forged.getRebuildBuilder().setAcceptsUnencrypted(true);
        BackupSetup.Builder next =
                BackupSetup.newBuilder().addKeys(ArchiveKeys.generate()).addKeys(forged.getKeys(0));
        forged.addKeys(ArchiveKeys.generate());
        var store = new BackupStore(new MemoryObjectStore(), ArchiveKeys.of(forged.getKeysList()));
        new ArchiveMarks(store, 1).writeSetup(ArchivedSetup.newBuilder().setSetup(forged).build());
        var marks = new ArchiveMarks(store.withKeys(ArchiveKeys.of(next.getKeysList())), 1);

        assertThat(BackupSetupEditor.resumed(marks, next.build()))
                .isEqualTo(next.addKeys(forged.getKeys(1)).build());
    }
}
