package io.kvasir.runtime.trace;

import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/// The tracing settings of a server.
///
/// @param endpoint the OTLP/HTTP URL for spans; empty if tracing is off
/// @param sampleOneIn one in this many requests without a `traceparent` starts a trace; 0 for none
public record TracingConfig(Optional<URI> endpoint, int sampleOneIn) {
    public static final TracingConfig OFF = new TracingConfig(Optional.empty(), 0);

    private static final int SAMPLE_ONE_IN_DEFAULT = 1000;

    public static TracingConfig forRouter(Settings settings) {
        return new TracingConfig(
                endpoint(settings),
                settings.integer(
                        "tracing-sample-one-in", SAMPLE_ONE_IN_DEFAULT, 0, Integer.MAX_VALUE));
    }

    /// A node only continues its callers' traces.
    public static TracingConfig forNode(Settings settings) {
        return new TracingConfig(endpoint(settings), 0);
    }

    private static Optional<URI> endpoint(Settings settings) {
        String text = settings.text("tracing-endpoint", "");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (text.contains("@")) {
            throw new SettingsException("setting tracing-endpoint must not contain credentials");
        }
        URI url =
                httpUrl(text)
                        .orElseThrow(() ->
                                new SettingsException(
                                        "setting tracing-endpoint is '"
                                                + text
                                                + "'; it must be an OTLP/HTTP URL such as http://collector:4318"));
        return Optional.of(url.getPath().length() <= 1 ? url.resolve("/v1/traces") : url);
    }

    private static Optional<URI> httpUrl(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> text.matches("https?://.*") && url.getHost() != null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
