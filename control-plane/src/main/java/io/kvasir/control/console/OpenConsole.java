package io.kvasir.control.console;

import io.kvasir.runtime.http.Page;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The console of a control plane without users. It closes once a router has users, because it
/// would show everybody what the routers show only to those.
public record OpenConsole(Page.Source console, BooleanSupplier routersHaveUsers)
        implements Page.Source {
    private static final Page CLOSED =
            Page.text(
                    403,
                    "The routers authenticate their callers, but this control plane has no users."
                            + " Give it the setting users or cluster-config, or set insecure: true.\n");

    @Override
    public Optional<Page> get(String path, Map<String, List<String>> query) {
        return routersHaveUsers.getAsBoolean() ? Optional.of(CLOSED) : console.get(path, query);
    }

    @Override
    public Optional<Page> get(Page.Request request) {
        return routersHaveUsers.getAsBoolean() ? Optional.of(CLOSED) : console.get(request);
    }
}
