package io.kvasir.cli;

import io.kvasir.cli.backup.BackupCommand;
import io.kvasir.cli.backup.RestoreCommand;
import io.kvasir.cli.bulk.BulkCommand;
import io.kvasir.cli.certificate.CertificatesCommand;
import io.kvasir.cli.cluster.ClusterCommand;
import io.kvasir.cli.cluster.OperationsCommand;
import io.kvasir.cli.cluster.PartitionCommand;
import io.kvasir.cli.cluster.PartitionsCommand;
import io.kvasir.cli.cluster.TopCommand;
import io.kvasir.cli.context.ContextCommand;
import io.kvasir.cli.dev.DevCommand;
import io.kvasir.cli.item.ItemCommand;
import io.kvasir.cli.item.SqlCommand;
import io.kvasir.cli.kubernetes.KubernetesCommand;
import io.kvasir.cli.local.LinkCommand;
import io.kvasir.cli.local.LocalCommand;
import io.kvasir.cli.machine.MachineCommand;
import io.kvasir.cli.machine.StartCommand;
import io.kvasir.cli.region.RegionCommand;
import io.kvasir.cli.server.ControlPlaneCommand;
import io.kvasir.cli.server.NodeCommand;
import io.kvasir.cli.server.RouterCommand;
import io.kvasir.cli.setting.SettingCommand;
import io.kvasir.cli.stream.StreamCommand;
import io.kvasir.cli.table.IndexCommand;
import io.kvasir.cli.table.TableCommand;
import io.kvasir.cli.terminal.OutputFailedException;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.transfer.ExportCommand;
import io.kvasir.cli.transfer.ImportCommand;
import io.kvasir.cli.user.UserCommand;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.lifecycle.CarrierWatchdog;
import io.kvasir.runtime.lifecycle.NativeDirectory;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/// The entry point of the `kvasir` command.
@Command(
        name = Kvasir.NAME,
        description = "A self-hosted, horizontally scalable key-value and document store.",
        mixinStandardHelpOptions = true,
        version = "Kvasir " + ProcessRecord.VERSION,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:done",
            "1:the command failed, or a check found a difference",
            "2:invalid command or value",
            "3:a write's condition failed, or a transaction was canceled",
            "4:the outcome of a write is unknown: it may have been applied",
            "5:`cluster health`: the cluster is degraded",
            "6:`cluster health`: the cluster is unavailable",
        })
public final class Kvasir {
    static final String NAME = "kvasir";

    /// The built-in commands by name, in the order shown by the help.
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("dev", DevCommand.class);
        COMMANDS.put("start", StartCommand.class);
        COMMANDS.put("machine", MachineCommand.class);
        COMMANDS.put("region", RegionCommand.class);
        COMMANDS.put("local", LocalCommand.class);
        COMMANDS.put("link", LinkCommand.class);
        COMMANDS.put("control-plane", ControlPlaneCommand.class);
        COMMANDS.put("node", NodeCommand.class);
        COMMANDS.put("router", RouterCommand.class);
        COMMANDS.put("table", TableCommand.class);
        COMMANDS.put("index", IndexCommand.class);
        COMMANDS.put("item", ItemCommand.class);
        COMMANDS.put("bulk", BulkCommand.class);
        COMMANDS.put("sql", SqlCommand.class);
        COMMANDS.put("stream", StreamCommand.class);
        COMMANDS.put("backup", BackupCommand.class);
        COMMANDS.put("restore", RestoreCommand.class);
        COMMANDS.put("user", UserCommand.class);
        COMMANDS.put("setting", SettingCommand.class);
        COMMANDS.put("context", ContextCommand.class);
        COMMANDS.put("certificates", CertificatesCommand.class);
        COMMANDS.put("cluster", ClusterCommand.class);
        COMMANDS.put("top", TopCommand.class);
        COMMANDS.put("partitions", PartitionsCommand.class);
        COMMANDS.put("partition", PartitionCommand.class);
        COMMANDS.put("operations", OperationsCommand.class);
        COMMANDS.put("import", ImportCommand.class);
        COMMANDS.put("export", ExportCommand.class);
        COMMANDS.put("rehearse", TrainingRunCommand.class);
        COMMANDS.put("kubernetes", KubernetesCommand.class);
        COMMANDS.put("completion", CompletionCommand.class);
        COMMANDS.put("help", HelpCommand.class);
    }

    private Kvasir() {}

    public static void main(String[] arguments) {
        CarrierWatchdog.start();
        var _ = NativeDirectory.prepare();
        System.exit(run(Screen.ofProcess(), arguments));
    }

    /// The command with all its subcommands, ready to parse arguments.
    public static CommandLine commandLine(Screen screen) {
        CommandLine command = new CommandLine(new Kvasir(), new CommandFactory(screen));
        List<Subcommand> provided = Subcommand.all();
        COMMANDS.forEach((name, builtIn) -> {
            command.addSubcommand(builtIn);
            provided.stream()
                    .filter(each -> each.after().equals(name))
                    .forEach(each -> command.addSubcommand(each.command()));
        });
        return prepared(command, screen);
    }

    /// A command tree with only the subcommands that the arguments name, or the full tree if they
    /// name none.
    static CommandLine commandLineFor(String[] arguments, Screen screen) {
        @Nullable Class<?> named = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        if (named == null || named == HelpCommand.class) {
            return commandLine(screen);
        }
        return prepared(
                CommandPath.of(named, List.of(arguments), new CommandFactory(screen)), screen);
    }

    private static CommandLine prepared(CommandLine command, Screen screen) {
        command.setOut(new PrintWriter(screen.out(), true, StandardCharsets.UTF_8));
        command.setErr(new PrintWriter(screen.err(), true, StandardCharsets.UTF_8));
        command.setCaseInsensitiveEnumValuesAllowed(true);
        // Keys and values may start with @, which picocli would replace with a file's contents.
        command.setExpandAtFiles(false);
        return command;
    }

    /// @return the exit status
    public static int run(Screen screen, String... arguments) {
        CommandLine command = commandLineFor(arguments, screen);
        command.setExecutionExceptionHandler(
                (thrown, of, parsed) -> Failures.report(screen, thrown));
        int status = executed(screen, command, arguments);
        try {
            screen.requireWritten();
            return status;
        } catch (OutputFailedException cut) {
            return status == 0 ? Failures.report(screen, cut) : status;
        }
    }

    /// An uncaught [Error] would end only this thread, while other threads keep the process alive.
    private static int executed(Screen screen, CommandLine command, String... arguments) {
        try {
            ArgumentEncoding.requireDecoded(arguments);
            return command.execute(arguments);
        } catch (InvalidArgumentException | Error e) {
            return Failures.report(screen, e);
        }
    }
}
