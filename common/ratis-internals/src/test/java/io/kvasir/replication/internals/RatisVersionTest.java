package io.kvasir.replication.internals;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.util.VersionInfo;
import org.junit.jupiter.api.Test;

class RatisVersionTest {
    /// The version against whose source this module was reviewed.
    static final String REVIEWED = "3.3.0";

    @Test
    void ratisIsTheReviewedVersion() {
        String found = VersionInfo.getSoftwareInfoVersion();
        assertThat(found)
                .withFailMessage(
                        "ratis-internals replaces private parts of Ratis %s, but the build uses"
                                + " Ratis %s. Follow \"Upgrading Ratis\" in"
                                + " common/ratis-internals/README.md.",
                        REVIEWED, found)
                .isEqualTo(REVIEWED);
    }
}
