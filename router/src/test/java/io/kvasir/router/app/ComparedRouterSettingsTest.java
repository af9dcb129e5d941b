package io.kvasir.router.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ComparedRouterSettingsTest {
    @Test
    void anArchiveIsItsStoreAndItsEncryptionWithoutSecretsOrLocalPaths() {
        assertThat(
                        ComparedRouterSettings.archive(
                                "a=s3://b/p?region=r&key-file=/k&credentials=/c&endpoint=https://u:secret@h"))
                .isEqualTo("a=s3://b/p[encrypted, endpoint=https://<redacted>@h, region=r]");
        assertThat(ComparedRouterSettings.archive("a=file:/b")).isEqualTo("a=file:/b[]");
    }
}
