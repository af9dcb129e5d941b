package io.kvasir.cli.machine;

import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.server.LibraryLogs;
import io.kvasir.cli.server.ServerCommand;
import io.kvasir.cli.server.ShutdownHook;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.machine.ListedStart;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.machine.MembershipRecord;
import io.kvasir.machine.RunningMachine;
import io.kvasir.machine.TakeOverRestart;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/// The `start` command, which runs one machine of a secured cluster.
@Command(
        name = "start",
        description = {
            "Run this machine of a secured cluster: a new one, or with a join token an existing one. Machines with the same join secret and the same --machines form one cluster, in any order.",
            "Later starts remember all options and need no token. Ports and the servers' settings can be given as --KEY=VALUE; see docs/MACHINES.md."
        },
        mixinStandardHelpOptions = true)
public final class StartCommand implements Callable<Integer> {
    private static final int TOKEN_BYTES_MAX = 4096;

    private final Screen screen;

    @Option(
            names = "--join",
            paramLabel = "TOKEN",
            defaultValue = "${env:KVASIR_JOIN}",
            description =
                    "A token from `kvasir machine token`. Other users of this machine can read arguments, so prefer --join-file or the variable KVASIR_JOIN.")
    private @Nullable String token;

    @Option(
            names = "--join-file",
            paramLabel = "FILE",
            defaultValue = "${env:KVASIR_JOIN_FILE}",
            description = "A file with the token.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "The data directory (default: the variable KVASIR_DATA, else /var/lib/kvasir/machine if that can be written, else ~/.local/share/kvasir/machine).")
    private @Nullable Path data;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            defaultValue = "${env:KVASIR_HOST}",
            description =
                    "The name or address at which other machines reach this one. A new one moves the machine (default: detected).")
    private @Nullable String host;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            defaultValue = "${env:KVASIR_MEMORY}",
            description =
                    "The memory to use, such as 8GB (default: half of the machine's, or a container's limit).")
    private @Nullable String memory;

    @Mixin private SharedOptions sharedOptions;

    @Spec private CommandSpec spec;

    @Unmatched private List<String> others = new ArrayList<>();

    private boolean isRemembered;

    public StartCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        MachineDirectory usual = MachineDirectory.usual(System.getenv());
        MachineDirectory directory = data == null ? usual : new MachineDirectory(data);
        boolean isNew = !directory.isMember();
        Map<String, String> flags = flags();
        Optional<JoinToken> join = token(isNew);
        boolean isListed = isNew && join.isEmpty() && sharedOptions.isGiven();
        Optional<SharedConfiguration> shared =
                isListed ? Optional.of(sharedOptions.read()) : Optional.empty();
        boolean isFounder = isNew && join.isEmpty() && !isListed;
        if (isNew && data == null) {
            MembershipRecord.requireNoFallback(System.getenv());
        }
        Optional<String> missingData =
                isNew ? record(directory).explainMissingData() : Optional.empty();
        if (isFounder && missingData.isPresent()) {
            // As an IOException, it lets a service manager try again until the disk is mounted.
            throw new IOException(missingData.get());
        }
        if (data != null && !usual.linkTo(directory)) {
            screen.warn(
                    "other commands and later starts need: export "
                            + MachineDirectory.VARIABLE
                            + "="
                            + directory.path());
        }
        LibraryLogs.join();
        ProcessEnd.watchThreads();
        if (shared.isPresent()) {
            Logger log = LoggerFactory.getLogger(ListedStart.class);
            new ListedStart(directory, flags, shared.get(), missingData, log::info).run();
        }
        if (sharedOptions.isGiven()) {
            // An empty host would restore the detected one, instead of that from the list.
            flags.remove("host", "");
        }
        if (directory.isMember()) {
            remember(directory);
        }
        TakeOverRestart.prepare(directory);
        while (serve(RunningMachine.start(directory, flags, join), directory, isFounder)) {
            isFounder = false;
            TakeOverRestart.prepare(directory);
        }
        return 0;
    }

    private static MembershipRecord record(MachineDirectory directory) {
        return new MembershipRecord(MembershipRecord.usualState(System.getenv()), directory.path());
    }

    /// A member must start even if there is no place for the record, as in a read-only container.
    private void remember(MachineDirectory directory) {
        try {
            record(directory).store();
        } catch (IOException e) {
            screen.warn(
                    "cannot record this machine's membership (%s), so without its disk it would look new; set %s to a writable directory on another disk"
                            .formatted(ProcessEnd.reason(e), MembershipRecord.VARIABLE));
        }
        isRemembered = true;
    }

    /// @return whether the machine has stopped only for a take-over or a new storage id, and must
    ///   start again
    private boolean serve(RunningMachine machine, MachineDirectory directory, boolean isFounder)
            throws InterruptedException {
        try (var _ = new ShutdownHook(machine::requestStop);
                machine;
                var takeOver = new TakeOverRestart(directory, machine::requestStop)) {
            if (!isRemembered) {
                remember(directory);
            }
            if (machine.awaitReady()) {
                greet(machine.id(), directory, isFounder);
                checkShared(directory);
            }
            if (machine.awaitEnd()) {
                screen.out()
                        .println(
                                machine.id()
                                        + " was removed from the cluster; disable its service, and then erase "
                                        + directory.path());
            }
            return takeOver.isDue() || machine.isRestartDue();
        }
    }

    /// A member needs no join secret, so a wrong one does not keep it from starting.
    private void checkShared(MachineDirectory directory) {
        String consequence = "; this machine could not return after the loss of its disk";
        try {
            if (sharedOptions.isGiven()
                    && !sharedOptions.read().isAcceptedBy(directory.members())) {
                screen.warn(
                        "the cluster does not accept this join secret and --machines"
                                + consequence
                                + "; see `kvasir machine accept-secret --help`");
            }
        } catch (InvalidArgumentException e) {
            screen.warn(e.getMessage() + consequence);
        }
    }

    private Map<String, String> flags() {
        if (spec.commandLine().getParseResult().originalArgs().stream()
                .anyMatch(each -> each.contains(JoinSecret.PREFIX))) {
            throw new InvalidArgumentException(
                    "other users can read arguments; pass the join secret in --join-secret-file or the variable KVASIR_JOIN_SECRET");
        }
        if (others.stream().anyMatch(each -> each.startsWith(JoinTokens.PREFIX))) {
            throw new InvalidArgumentException(
                    "pass the token in --join-file or the variable KVASIR_JOIN");
        }
        Map<String, String> flags = ServerCommand.parsed(others);
        Optional.ofNullable(host).ifPresent(value -> flags.put("host", value));
        Optional.ofNullable(memory).ifPresent(value -> flags.put("memory", value));
        return flags;
    }

    /// Reads the join token, if there is one. A machine that has already joined ignores a missing
    /// token file or a blank token. For a new machine both are errors, because it would otherwise
    /// create a cluster of its own.
    private Optional<JoinToken> token(boolean isNew) throws IOException {
        if (token != null && tokenFile != null) {
            throw new InvalidArgumentException("pass only one of --join and --join-file");
        }
        if (spec.commandLine().getParseResult().hasMatchedOption("--join")) {
            screen.warn(
                    "other users of this machine can read the token with `ps`; prefer --join-file or the variable KVASIR_JOIN");
        }
        String text = token;
        if (tokenFile != null && (isNew || Files.exists(tokenFile))) {
            try (InputStream in = Files.newInputStream(tokenFile)) {
                text = new String(in.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8);
            }
        }
        return Optional.ofNullable(text)
                .filter(each -> isNew || !each.isBlank())
                .map(JoinTokens::parse);
    }

    private void greet(String id, MachineDirectory directory, boolean isFounder) {
        MachineSettings settings = MachineSettings.stored(directory);
        // Print a join token only to a terminal. Other output may be a log, which must not hold the
        // secret.
        String join = isFounder && screen.isTerminal() ? firstToken(directory) : "";
        screen.out()
                .printf(
"""

%s is ready, with its data in %s
  DynamoDB       https://%s:%d
  gRPC           %3$s:%d
  Use it here    kvasir cluster health
  Use an AWS SDK eval "$(kvasir machine env)"
  Add a machine  KVASIR_JOIN=%s kvasir start%s

""",
                        id,
                        directory.path(),
                        MachineAddresses.bracketed(settings.host()),
                        settings.port(Port.DYNAMODB),
                        settings.port(Port.GRPC),
                        join.isEmpty() ? "TOKEN" : join,
                        join.isEmpty() ? ", with a token from: kvasir machine token" : "");
    }

    private static String firstToken(MachineDirectory directory) {
        try (KvasirClient client =
                ClientSecurity.ofOwner(directory)
                        .applyTo(KvasirClient.builder())
                        .endpoints(directory.endpoint().stream().toList())
                        .build()) {
            return client.admin().machines().createJoinToken(Duration.ofHours(1));
        } catch (KvasirException e) {
            return "";
        }
    }
}
