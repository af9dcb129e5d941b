package io.kvasir.runtime.tls;

import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The TLS settings of a server.
///
/// @param mode for connections between servers, which use mutual TLS
/// @param httpMode for the admin HTTP port
/// @param clientMode for a router's gRPC and DynamoDB ports
/// @param clientFiles a separate certificate for those two ports; `NONE` to use `files`
/// @param allowsInsecure whether the server is exempt from the rule in [Exposure]
public record TlsConfig(
        TlsMode mode,
        TlsMode httpMode,
        TlsMode clientMode,
        TlsFiles files,
        TlsFiles clientFiles,
        boolean allowsInsecure) {
    public static final TlsConfig OFF =
            new TlsConfig(
                    TlsMode.OFF, TlsMode.OFF, TlsMode.OFF, TlsFiles.NONE, TlsFiles.NONE, false);

    private static final List<TlsMode> LISTENER_MODES =
            List.of(TlsMode.OFF, TlsMode.ACCEPT, TlsMode.REQUIRE);

    public TlsConfig {
        boolean hasOwn = files.certificate().isPresent();
        boolean hasAny = hasOwn || clientFiles.certificate().isPresent();
        require(
                "tls",
                mode,
                hasOwn && files.authority().isPresent(),
                "tls-certificate, tls-key and tls-authority");
        require("http-tls", httpMode, hasAny, "tls-certificate and tls-key");
        require(
                "client-tls",
                clientMode,
                hasAny,
                "client-tls-certificate and client-tls-key, or tls-certificate and tls-key");
    }

    private static void require(String key, TlsMode mode, boolean present, String needed) {
        if (mode != TlsMode.OFF && !present) {
            throw new SettingsException(
                    "setting " + key + " is '" + mode.text() + "', which requires " + needed);
        }
    }

    /// Reads the settings of a node or a control plane.
    public static TlsConfig forMember(Settings settings) {
        return read(settings, TlsMode.OFF, TlsFiles.NONE);
    }

    public static TlsConfig forRouter(Settings settings) {
        return read(
                settings,
                settings.choice("client-tls", TlsMode.OFF, LISTENER_MODES),
                clientFiles(settings));
    }

    /// The separate certificate for clients; `NONE` if the settings name none.
    public static TlsFiles clientFiles(Settings settings) {
        return readFiles(settings, "client-tls", Optional.empty());
    }

    private static TlsConfig read(Settings settings, TlsMode clientMode, TlsFiles clientFiles) {
        return new TlsConfig(
                settings.choice("tls", TlsMode.OFF, List.of(TlsMode.values())),
                settings.choice("http-tls", TlsMode.OFF, LISTENER_MODES),
                clientMode,
                readFiles(settings, "tls", settings.optionalPath("tls-authority")),
                clientFiles,
                settings.flag("insecure", false));
    }

    private static TlsFiles readFiles(Settings settings, String prefix, Optional<Path> authority) {
        Optional<Path> certificate = settings.optionalPath(prefix + "-certificate");
        Optional<Path> key = settings.optionalPath(prefix + "-key");
        if (certificate.isPresent() != key.isPresent()) {
            throw new SettingsException(
                    "settings %s-certificate and %s-key must be given together"
                            .formatted(prefix, prefix));
        }
        return new TlsFiles(certificate, key, authority);
    }
}
