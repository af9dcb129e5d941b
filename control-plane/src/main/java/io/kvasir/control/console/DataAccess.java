package io.kvasir.control.console;

import io.kvasir.runtime.http.Page;
import java.util.Optional;
import java.util.regex.Pattern;

/// The rule for who may read and change data in the console. Routers also apply the user's
/// policies.
public enum DataAccess {
    OFF,
    /// There are no users, and `console-data` is set.
    OPEN,
    /// There are users, who must log in.
    LOGIN;

    /// Matches `localhost` and IP addresses. Any other name could belong to a foreign site that has
    /// pointed its DNS record at this server (DNS rebinding).
    private static final Pattern FIXED_HOST =
            Pattern.compile("(?i)(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+])(:\\d+)?");

    public static DataAccess of(boolean hasUsers, boolean consoleData) {
        return hasUsers ? LOGIN : consoleData ? OPEN : OFF;
    }

    /// Returns why the request may not access data, or empty if it may. Only `OPEN` has to check
    /// the host: a browser sends a login only to the origin that asked for it, so a foreign site
    /// has none.
    Optional<String> denial(Page.Request request) {
        return switch (this) {
            case OFF ->
                    Optional.of(
                            "Data access is off. To turn it on, set users on the control planes and routers.");
            case OPEN ->
                    FIXED_HOST.matcher(request.header("host")).matches()
                            ? Optional.empty()
                            : Optional.of(
                                    "Without users, data access requires localhost or an IP address in the console's URL.");
            case LOGIN ->
                    request.login().isPresent()
                            ? Optional.empty()
                            : Optional.of("Log in to access data.");
        };
    }

    /// Changing and deleting tables needs data access and the setting `console-table-changes`.
    Optional<String> tableDenial(Page.Request request, boolean changesTables) {
        return changesTables
                ? denial(request)
                : Optional.of(
                        "To change or delete tables here, set console-table-changes on the control planes.");
    }

    /// Whether the request comes from the console's own page. It must have the header
    /// `x-kvasir-console`, which another site can send only after a CORS preflight, and this server
    /// allows none. The headers `sec-fetch-site` and `origin` are a second defence.
    static boolean isSameOrigin(Page.Request request) {
        String site = request.header("sec-fetch-site");
        String origin = request.header("origin");
        return !request.header("x-kvasir-console").isEmpty()
                && (site.isEmpty()
                        ? origin.isEmpty() || origin.endsWith("://" + request.header("host"))
                        : site.equals("same-origin"));
    }
}
