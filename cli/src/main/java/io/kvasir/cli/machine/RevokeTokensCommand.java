package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.MachineList;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `machine revoke-tokens` command, which revokes all join tokens.
@Command(
        name = "revoke-tokens",
        description = "Revoke all join tokens, and the join secret.",
        mixinStandardHelpOptions = true)
public final class RevokeTokensCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    public RevokeTokensCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            MachineList after = client.admin().machines().revokeJoinTokens();
            screen.out()
                    .println(
                            "all tokens are revoked; the members are "
                                    + Members.ids(after, _ -> true));
            screen.out().print(AcceptSecretCommand.advice(after));
        }
        return 0;
    }
}
