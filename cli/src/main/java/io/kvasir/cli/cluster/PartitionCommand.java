package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Operation;
import io.kvasir.runtime.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `partition` command, which splits, merges or moves one partition, or transfers its
/// leadership.
@Command(
        name = "partition",
        description =
                "Split, merge, move, scrub or recover a partition, or transfer its leadership.",
        subcommands = RecoverPartitionCommand.class,
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class PartitionCommand {
    private final Screen screen;

    public PartitionCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "split",
            description = "Split a partition in two, transparently to clients.",
            mixinStandardHelpOptions = true)
    int split(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(
                            paramLabel = "ID",
                            description = "The partition, such as p7; see `kvasir partitions`.")
                    String partition,
            @Option(
                            names = "--at",
                            paramLabel = "KEY",
                            description =
                                    "The new partition's first global key, in"
                                            + " hexadecimal (default: the midpoint by load or by"
                                            + " size).")
                    @Nullable String at) {
        Optional<Bytes> cut = Optional.ofNullable(at).map(PartitionCommand::key);
        return command(connection, output, admin -> admin.split(id(partition), cut));
    }

    @Command(
            name = "merge",
            description =
                    "Merge a partition with its right neighbour. The neighbour must be"
                            + " small; its requests pause briefly.",
            mixinStandardHelpOptions = true)
    int merge(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "ID", description = "The partition that remains, such as p7.")
                    String partition,
            @Option(
                            names = "--with",
                            paramLabel = "ID",
                            description =
                                    "The expected right neighbour; the merge is"
                                            + " rejected if it is another partition (default:"
                                            + " any).")
                    @Nullable String neighbour) {
        return command(
                connection,
                output,
                admin ->
                        neighbour == null
                                ? admin.merge(id(partition))
                                : admin.merge(id(partition), id(neighbour)));
    }

    @Command(
            name = "move",
            description = "Move a replica to another node.",
            mixinStandardHelpOptions = true)
    int move(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "ID") String partition,
            @Option(names = "--from", required = true, paramLabel = "NODE") String from,
            @Option(names = "--to", required = true, paramLabel = "NODE") String to) {
        return command(connection, output, admin -> admin.move(id(partition), from, to));
    }

    @Command(
            name = "transfer-leader",
            description = "Transfer a partition's leadership to another of its replicas.",
            mixinStandardHelpOptions = true)
    int transferLeader(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "ID") String partition,
            @Option(names = "--to", required = true, paramLabel = "NODE") String to) {
        return command(connection, output, admin -> admin.transferLeader(id(partition), to));
    }

    @Command(
            name = "scrub",
            description = "Start to verify the replicas' files and to compare their data.",
            mixinStandardHelpOptions = true)
    void scrub(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(arity = "0..1", paramLabel = "ID", description = "Default: all partitions.")
                    @Nullable String partition) {
        List<Long> wanted = partition == null ? List.of() : List.of(id(partition));
        try (KvasirClient client = connection.open()) {
            List<String> ids = client.admin().scrub(wanted).stream().map(id -> "p" + id).toList();
            String text = "requested for " + String.join(" ", ids) + "; see `kvasir partitions`";
            screen.out()
                    .println(output.isJson() ? Json.object().put("partitions", ids).text() : text);
        }
    }

    private int command(
            Connection connection, Output output, Function<ClusterAdmin, Operation> order) {
        try (KvasirClient client = connection.open()) {
            OperationPrinter.print(screen, output, order.apply(client.admin()));
        }
        return 0;
    }

    /// Parses `p7` or `7`.
    static long id(String text) {
        String digits = text.startsWith("p") ? text.substring(1) : text;
        if (!digits.matches("[0-9]{1,18}")) {
            throw new InvalidArgumentException(
                    "'"
                            + text
                            + "' is not a partition ID such as p7; `kvasir partitions` lists them");
        }
        return Long.parseLong(digits);
    }

    private static Bytes key(String text) {
        if (text.isEmpty() || text.length() % 2 != 0 || !text.matches("[0-9a-fA-F]+")) {
            throw new InvalidArgumentException(
                    "--at '" + text + "' must be a global key in hexadecimal, two digits per byte");
        }
        return Bytes.ofHex(text);
    }
}
