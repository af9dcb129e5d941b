package io.kvasir.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.runtime.settings.Settings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AppliedSettingsTest {
    private record Config(String audit, String archives, boolean strictArns) {}

    private final AppliedSettings<Config> applied =
            new AppliedSettings<>(
                    "router",
                    Settings.load(
                            Optional.empty(),
                            Map.of("KVASIR_AUDIT", "writes"),
                            Map.of("archives", "own")),
                    settings ->
                            new Config(
                                    settings.text("audit", "off"),
                                    settings.text("archives", ""),
                                    settings.flag("strict-arns", false)));

    private static ConfigDocument holding(Map<String, String> values) {
        return ConfigDocument.newBuilder().putAllValues(values).build();
    }

    @Test
    void overridesOwnValuesUntilTheyAreReset() {
        ConfigDocument all =
                holding(Map.of("audit", "all", "archives", "shared", "strict-arns", "true"));
        assertThat(applied.atStart(all).strictArns()).isTrue();
        assertThat(applied.update(all, _ -> {}).getProblem()).isEmpty();
        assertThat(applied.current()).isEqualTo(new Config("all", "shared", true));

        assertThat(applied.update(holding(Map.of()), _ -> {}).getProblem())
                .isEqualTo("strict-arns needs a restart");
        assertThat(applied.current()).isEqualTo(new Config("writes", "own", true));
    }

    @Test
    void needsNoRestartForTheValueInUse() {
        assertThat(applied.update(holding(Map.of("strict-arns", "false")), _ -> {}).getProblem())
                .isEmpty();
        assertThat(applied.update(holding(Map.of("strict-arns", "true")), _ -> {}).getProblem())
                .isEqualTo("strict-arns needs a restart");
    }

    @Test
    void reportsAndRetriesAValueThatFailsWithoutHoldingUpOthers() {
        ConfigDocument all =
                holding(Map.of("audit", "all", "archives", "shared", "strict-arns", "sometimes"));
        assertThat(applied.atStart(all).strictArns()).isFalse();

        DocumentState state =
                applied.update(
                        all,
                        config -> {
                            if (config.archives().equals("shared")) {
                                throw new InvalidArgumentException("no key file");
                            }
                        });

        assertThat(state.getProblem())
                .contains("cannot apply archives: no key file", "cannot apply strict-arns");
        assertThat(applied.current()).isEqualTo(new Config("all", "own", false));
        assertThat(applied.update(all, _ -> {}).getProblem()).doesNotContain("archives");
        assertThat(applied.current().archives()).isEqualTo("shared");
    }

    @ParameterizedTest
    @CsvSource({
        "tls, off",
        "audit, ' '",
        "leader-leases, yes",
        "repair-after, 9999999h",
        "split-size, 10",
        "moves-max, 0",
        "slow-request, 61s",
        "enforce-capacity, some",
        "dynamodb-account, 1",
        "dynamodb-region, a:b"
    })
    void rejects(String key, String value) {
        assertThatThrownBy(() -> ClusterSetting.named(key).check(value))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(key);
    }

    @ParameterizedTest
    @EnumSource
    void acceptsTheExtremesOf(ClusterSetting setting) {
        assertThat(setting.extremes()).hasSizeGreaterThan(1).allSatisfy(setting::check);
    }

    @Test
    void needsMutualTls() {
        Settings own =
                Settings.load(
                        Optional.empty(),
                        Map.of(),
                        Map.of("cluster-config", "true", "tls", "prefer"));
        assertThatThrownBy(() -> ClusterSetting.overridable(own))
                .hasMessageContaining("tls: require");
    }
}
