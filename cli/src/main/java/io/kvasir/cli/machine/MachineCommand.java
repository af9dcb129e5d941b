package io.kvasir.cli.machine;

import picocli.CommandLine.Command;

/// The `machine` command, which administers the machines of `kvasir start`.
@Command(
        name = "machine",
        description =
                "Manage the machines of `kvasir start`, their join tokens and their certificates.",
        subcommands = {
            AcceptSecretCommand.class,
            AuthorityCommand.class,
            EnvCommand.class,
            ListMachinesCommand.class,
            ListTokensCommand.class,
            NamesCommand.class,
            RecoverMachineCommand.class,
            RemoveMachineCommand.class,
            RevokeTokensCommand.class,
            RotateAuthorityCommand.class,
            SecretCommand.class,
            TakeOverCommand.class,
            TokenCommand.class,
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class MachineCommand {}
