package io.kvasir.runtime.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TracingConfigTest {
    private static TracingConfig of(String endpoint) {
        return TracingConfig.forRouter(
                Settings.load(Optional.empty(), Map.of(), Map.of("tracing-endpoint", endpoint)));
    }

    @Test
    void isOffWithoutEndpoint() {
        assertThat(GrpcTracing.of(Tracing.start(of(""), "router", "r1"))).isEmpty();
    }

    @Test
    void addsStandardPathUnlessUrlHasOne() {
        assertThat(of("http://localhost:4318/").endpoint())
                .contains(URI.create("http://localhost:4318/v1/traces"));
        assertThat(of("https://localhost/spans").endpoint())
                .contains(URI.create("https://localhost/spans"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:4318",
                "grpc://localhost",
                "http://",
                "http://a b",
                "http://me:secret@localhost"
            })
    void rejectsOtherUrlsWithoutShowingCredentials(String endpoint) {
        assertThatThrownBy(() -> of(endpoint))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("tracing-endpoint")
                .hasMessageNotContaining("secret");
    }
}
