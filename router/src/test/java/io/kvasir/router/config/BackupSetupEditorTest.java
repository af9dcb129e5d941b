package io.kvasir.router.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    void tellsTheBucketsOfTwoStoresApart() {
        assertThat(isInPlace("backups", "s3://b/p?endpoint=http://two")).isFalse();
        assertThatThrownBy(() -> isInPlace("main", "s3://b/p?endpoint=http://two"))
                .hasMessageContaining("another location");
    }
}
