package io.kvasir.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class VersionsTest {
    @Test
    void keepsTheStoredLayout() {
        assertThat(Versions.startOf(0x01a3_185c_5000L)).isEqualTo(0x01a3_185c_5000_0000L);
        assertThat(Versions.endOf(0x01a3_185c_5000L)).isEqualTo(0x01a3_185c_5000_ffffL);
        assertThat(Versions.instant(0x01a3_185c_5000_ffffL))
                .isEqualTo(Instant.ofEpochMilli(0x01a3_185c_5000L));
    }

    /// A node rejects a version that is far ahead, so one must never appear to be in the past.
    @Test
    void versionIsUnsigned() {
        assertThat(Versions.millis(-1)).isEqualTo(0xffff_ffff_ffffL);
    }
}
