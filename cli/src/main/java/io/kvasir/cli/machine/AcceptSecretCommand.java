package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.MachineAdmin;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.proto.v1.MachineList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `machine accept-secret` command, which gives a running cluster a join secret and its list.
@Command(
        name = "accept-secret",
        description = {
            "Make the cluster admit empty machines at these addresses with this join secret, instead of any earlier secret and list.",
            "Run it on a member after a removal or a recovery, which revoke the secret, or to change the list. `kvasir machine secret` creates a new secret."
        },
        mixinStandardHelpOptions = true)
public final class AcceptSecretCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private SharedOptions options;

    @Option(
            names = "--reuse",
            description =
                    "Accept a secret that was revoked. Removed machines that still have it can then join again.")
    private boolean reuse;

    public AcceptSecretCommand(Screen screen) {
        this.screen = screen;
    }

    /// What a command that may have revoked the secret adds to its output.
    static String advice(MachineList after) {
        if (after.getListedAddressesCount() == 0) {
            return "";
        }
        return after.getAcceptsSecret()
                ? "The join secret is still valid; `kvasir machine revoke-tokens` revokes it.\n"
                : "The join secret is revoked, so a wiped machine cannot return with it. Create another with `kvasir machine secret`, pass it to `kvasir machine accept-secret`, and put it into the machines' configuration.\n";
    }

    @Override
    public Integer call() throws InterruptedException {
        SharedConfiguration shared = options.read();
        try (KvasirClient client = connection.open()) {
            MachineAdmin machines = client.admin().machines();
            machines.acceptJoinSecret(shared.secret().text(), shared.addresses(), reuse);
            MachineList after =
                    Members.awaitSpread(screen, machines, "they follow when they are back");
            List<String> hosts =
                    shared.addresses().stream()
                            .map(each -> SharedConfiguration.parse(each).getHost())
                            .toList();
            String unlisted =
                    Members.ids(
                            after,
                            each ->
                                    !hosts.contains(
                                            SharedConfiguration.normalized(each.getHost())));
            if (!unlisted.isEmpty()) {
                screen.warn(
                        "the list lacks the hosts of "
                                + unlisted
                                + " (see `kvasir machine list`), so they cannot replace themselves");
            }
        }
        screen.out()
                .println(
                        "the secret admits "
                                + String.join(", ", shared.addresses())
                                + "; put it and the list into the configuration of these machines");
        return 0;
    }
}
