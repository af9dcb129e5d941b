package io.kvasir.cli.terminal;

import io.kvasir.model.Plural;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.ServerProgress;
import java.util.List;

/// The report of which servers have the cluster's users or settings. It goes to standard error,
/// because standard output may carry a new key.
public final class Rollout {
    private Rollout() {}

    public static void print(Screen screen, List<ServerProgress> servers) {
        List<ServerProgress> behind =
                servers.stream().filter(each -> !each.getProblem().isEmpty()).toList();
        if (!servers.isEmpty()) {
            screen.err()
                    .printf(
                            "%d of %s up to date%n",
                            servers.size() - behind.size(),
                            Plural.of(servers.size(), "server is", "servers are"));
        }
        for (ServerProgress each : behind) {
            screen.warn(
                    "%s %s (%s): %s"
                            .formatted(
                                    each.getRole(),
                                    each.getId(),
                                    each.getAddress(),
                                    each.getProblem()));
        }
    }

    /// Prints the outcome of a restore of the users.
    public static void printRestore(Screen screen, ConfigChange change) {
        print(screen, change.getServersList());
        if (!change.getKeptUser().isEmpty()) {
            screen.warn(
                    "user "
                            + change.getKeptUser()
                            + " keeps your key, because no restored administrator has one");
        }
    }
}
