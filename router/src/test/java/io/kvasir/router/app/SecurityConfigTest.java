package io.kvasir.router.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecurityConfigTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {"users:", "users: ' '", "users: []", "users: {}", "dynamodb-credentials:"})
    void rejectsBlankSettingThatWouldOpenTheRouter(String yaml) throws IOException {
        assertRejected(yaml, Map.of());
    }

    @Test
    void rejectsBlankVariableThatWouldOverrideTheFile() throws IOException {
        assertRejected("users: users.json", Map.of("KVASIR_USERS", ""));
    }

    @Test
    void arnsAreStrictExceptInATrialCluster() {
        assertThat(hasStrictArns(Map.of())).isTrue();
        assertThat(hasStrictArns(Map.of("KVASIR_STRICT_ARNS", "false"))).isFalse();
        assertThat(hasStrictArns(Map.of("KVASIR_TRIAL", "true"))).isFalse();
    }

    /// Its guard submits changes of shared settings to the other regions' policies.
    @Test
    void aRouterWithRegionsHasAGuardEvenWithoutUsers() {
        assertThat(isGuarded(Map.of("KVASIR_REGIONS", "regions.yaml"))).isTrue();
        assertThat(isGuarded(Map.of("KVASIR_REGIONS", "regions.yaml", "KVASIR_TRIAL", "true")))
                .isFalse();
        assertThat(isGuarded(Map.of())).isFalse();
    }

    private static boolean isGuarded(Map<String, String> environment) {
        return AccessSetup.guardsRequests(
                RouterConfig.from(Settings.load(Optional.empty(), environment, Map.of())));
    }

    private static boolean hasStrictArns(Map<String, String> environment) {
        return RouterConfig.from(Settings.load(Optional.empty(), environment, Map.of()))
                .dynamodb()
                .strictArns();
    }

    private void assertRejected(String yaml, Map<String, String> environment) throws IOException {
        Path file = Files.writeString(directory.resolve("router.yaml"), yaml);
        Settings settings = Settings.load(Optional.of(file), environment, Map.of());

        assertThatThrownBy(() -> RouterConfig.from(settings))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("is blank");
    }
}
