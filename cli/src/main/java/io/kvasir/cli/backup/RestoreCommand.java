package io.kvasir.cli.backup;

import picocli.CommandLine.Command;

/// The `restore` command, which repairs a live table.
@Command(
        name = "restore",
        description =
                "Restore chosen items in a live table. For whole tables, see `backup restore`.",
        subcommands = RestoreItemsCommand.class,
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class RestoreCommand {}
