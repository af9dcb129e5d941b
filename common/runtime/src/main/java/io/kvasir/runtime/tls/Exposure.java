package io.kvasir.runtime.tls;

import io.kvasir.proto.tls.Role;
import io.kvasir.runtime.settings.SettingsException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// The rule for what a separate server may leave unprotected.
///
/// - Beyond loopback, every port requires TLS, and routers and control planes have users.
/// - On loopback, a server may be open. But once it requires TLS from other servers, it requires
///   TLS on its other ports too.
///
/// The setting `insecure` lifts the rule. The log and health then name what is missing.
///
/// @param host the address that the server binds
/// @param lacksUsers whether it serves clients or the console without authenticating them
public record Exposure(String host, Role role, TlsConfig tls, boolean lacksUsers) {
    /// Returns the settings that the rule demands and the server lacks.
    public List<String> missing() {
        boolean isExposed = !isLoopback();
        List<String> missing = new ArrayList<>();
        if (isExposed || tls.mode() == TlsMode.REQUIRE) {
            addUnlessRequired(missing, "tls", tls.mode());
            if (role == Role.ROUTER) {
                addUnlessRequired(missing, "client-tls", tls.clientMode());
            }
            addUnlessRequired(missing, "http-tls", tls.httpMode());
        }
        if (isExposed && lacksUsers) {
            missing.add("users or cluster-config");
        }
        return missing;
    }

    private static void addUnlessRequired(List<String> missing, String key, TlsMode mode) {
        if (mode != TlsMode.REQUIRE) {
            missing.add(key + ": require");
        }
    }

    /// @throws SettingsException if something is missing, and `insecure` is not set
    public void check() {
        if (!missing().isEmpty() && !tls.allowsInsecure()) {
            throw new SettingsException(
                    description()
                            + ". Add what is missing (see docs/SEPARATE-SERVERS.md). To run without it,"
                            + " as while you secure a running cluster, set KVASIR_INSECURE=true or insecure: true");
        }
    }

    String description() {
        return "this server %s, but lacks these settings: %s"
                .formatted(
                        isLoopback() ? "requires TLS from other servers" : "listens on " + host,
                        String.join(", ", missing()));
    }

    private boolean isLoopback() {
        InetAddress address = new InetSocketAddress(host, 0).getAddress();
        return !host.isEmpty() && address != null && address.isLoopbackAddress();
    }
}
