package io.kvasir.cli.machine;

import io.kvasir.cli.cluster.ProgressWait;
import io.kvasir.cli.context.ContextCommand;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Contexts.DynamoDb;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.MachineAdmin;
import io.kvasir.control.machine.Admissions;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineRecovery;
import io.kvasir.machine.MachineSettings;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `machine` command, which administers the machines of `kvasir start`.
@Command(
        name = "machine",
        description =
                "Manage the machines of `kvasir start`, their join tokens and their certificates.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class MachineCommand {
    private static final Duration SPREAD_MAX = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(300);

    private static final String AFTER_REMOVAL =
"""
`kvasir cluster health` shows whether replicas remain to be rebuilt.
Unless its disk is erased, it still has secrets. Rotate them in this order:
  1. the archives' keys and S3 credentials; then restart every machine
  2. the authority, with `kvasir machine rotate-authority`
  3. every user's keys, the session keys and the console's client secret
If it was compromised, also check the members, users and settings for additions.
""";

    private final Screen screen;

    public MachineCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(name = "list", description = "List the machines.", mixinStandardHelpOptions = true)
    void list(@Mixin Connection connection, @Mixin Output output) {
        TextTable table =
                new TextTable(List.of("machine", "host", "state", "control plane", "replicas"));
        List<Json> json = new ArrayList<>();
        try (KvasirClient client = connection.open()) {
            for (MachineStatus each : client.admin().machines().list().getMachinesList()) {
                String state =
                        each.getState() != State.ACTIVE
                                ? each.getState().name().toLowerCase(Locale.ROOT)
                                : each.getAlive() ? "up" : "down";
                if (!isGone(each)) {
                    table.row(
                            List.of(
                                    each.getId(),
                                    each.getHost(),
                                    state,
                                    each.getVoter() ? "voter" : "",
                                    Integer.toString(each.getReplicas())));
                    json.add(
                            Json.object()
                                    .put("id", each.getId())
                                    .put("host", each.getHost())
                                    .put("state", state)
                                    .put("voter", each.getVoter())
                                    .put("replicas", each.getReplicas()));
                }
            }
        }
        screen.out()
                .println(
                        (output.isJson() ? Json.array(json, row -> row).text() : table.rendered(0))
                                .stripTrailing());
    }

    private static boolean isGone(MachineStatus machine) {
        return machine.getState() == State.REMOVED
                && machine.getReplicas() == 0
                && !machine.getVoter();
    }

    @Command(
            name = "token",
            description =
                    "Print a new token for `kvasir start --join`. It admits any number of machines, which get all data and secrets.",
            mixinStandardHelpOptions = true)
    void token(
            @Mixin Connection connection,
            @Option(
                            names = "--valid-for",
                            paramLabel = "DURATION",
                            defaultValue = "1h",
                            description = "From 1s to 168h (default: 1h).")
                    String validFor) {
        Duration validity =
                Settings.load(Optional.empty(), Map.of(), Map.of("valid-for", validFor))
                        .duration("valid-for", Duration.ZERO);
        try (KvasirClient client = connection.open()) {
            screen.out().println(client.admin().machines().createJoinToken(validity));
        }
    }

    @Command(
            name = "revoke-tokens",
            description = "Revoke all join tokens.",
            mixinStandardHelpOptions = true)
    void revokeTokens(@Mixin Connection connection) {
        try (KvasirClient client = connection.open()) {
            screen.out()
                    .println(
                            "all tokens are revoked; the members are "
                                    + members(
                                            client.admin().machines().revokeJoinTokens(),
                                            _ -> true));
        }
    }

    @Command(
            name = "remove",
            description =
                    "Remove a machine for good, dead or alive. A running one first hands over its data and its vote, and then stops.",
            mixinStandardHelpOptions = true)
    int remove(
            @Mixin Connection connection,
            @Mixin WaitLimit limit,
            @Mixin Confirmation confirmation,
            @Option(
                            names = "--now",
                            description =
                                    "Lock a running machine out at once, and rebuild its replicas afterwards.")
                    boolean now,
            @Parameters(paramLabel = "ID", description = "An id from `kvasir machine list`.")
                    String id)
            throws IOException, InterruptedException {
        ProgressWait wait = new ProgressWait(screen, "the removal of " + id, limit.start());
        if (connection.ownedMachine().equals(Optional.of(id))) {
            throw new InvalidArgumentException(
                    id
                            + " is this machine, which would stop before it could report; run this on another");
        }
        if (!confirmation.isGiven(screen, "Remove " + id + " for good?")) {
            return 1;
        }
        try (KvasirClient client = connection.open()) {
            MachineAdmin machines = client.admin().machines();
            machines.remove(id, now);
            int status =
                    wait.run(() ->
                            machines.list().getMachinesList().stream()
                                    .filter(each ->
                                            each.getId().equals(id)
                                                    && each.getState() != State.REMOVED)
                                    .findAny()
                                    .map(each ->
                                            "replicas to move: "
                                                    + each.getReplicas()
                                                    + (each.getVoter() ? ", and its vote" : "")));
            if (status == 0) {
                MachineList after =
                        awaitSpread(
                                machines,
                                "they still trust "
                                        + id
                                        + "; keep it off their network until they are back");
                screen.out()
                        .println(
                                id
                                        + " is removed, and the join tokens from before that are revoked. The members are "
                                        + members(after, _ -> true)
                                        + ".");
                screen.out().print(AFTER_REMOVAL);
            }
            return status;
        }
    }

    /// Waits until the running members have applied the last change, and warns of the others.
    private MachineList awaitSpread(MachineAdmin machines, String consequence)
            throws InterruptedException {
        long start = System.nanoTime();
        MachineList list = machines.list();
        while (!members(list, each -> each.getAlive() && !each.getUpToDate()).isEmpty()
                && System.nanoTime() - start < SPREAD_MAX.toNanos()) {
            Thread.sleep(POLL);
            list = machines.list();
        }
        String behind = members(list, each -> !each.getUpToDate());
        if (!behind.isEmpty()) {
            screen.warn("not reached: " + behind + "; " + consequence);
        }
        return list;
    }

    private static String members(MachineList list, Predicate<MachineStatus> condition) {
        return list.getMachinesList().stream()
                .filter(each -> each.getState() != State.REMOVED)
                .filter(condition)
                .map(MachineStatus::getId)
                .collect(Collectors.joining(", "));
    }

    @Command(
            name = "names",
            description =
                    "Show or replace the shared DNS names and addresses in all machines' certificates.",
            mixinStandardHelpOptions = true)
    void names(
            @Mixin Connection connection,
            @Option(names = "--none", description = "Remove all shared names.") boolean none,
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..*",
                            description = "Such as db.example.net.")
                    @Nullable List<String> names)
            throws InterruptedException {
        if (none && names != null) {
            throw new InvalidArgumentException("pass either names or --none");
        }
        try (KvasirClient client = connection.open()) {
            MachineAdmin machines = client.admin().machines();
            if (none || names != null) {
                machines.setSharedNames(names == null ? List.of() : names);
                awaitSpread(machines, "they get the names when they are back");
            }
            machines.list().getSharedNamesList().forEach(screen.out()::println);
        }
    }

    @Command(
            name = "authority",
            description = "Print the certificates that clients must trust.",
            mixinStandardHelpOptions = true)
    void authority(@Mixin Connection connection) {
        try (KvasirClient client = connection.open()) {
            client.admin().machines().list().getAuthoritiesList().forEach(screen.out()::print);
        }
    }

    @Command(
            name = "rotate-authority",
            description = "Add a new certificate authority, or with --finish switch to it.",
            mixinStandardHelpOptions = true)
    void rotateAuthority(
            @Mixin Connection connection,
            @Option(
                            names = "--finish",
                            description = "Clients that lack the new authority then fail.")
                    boolean finish)
            throws InterruptedException {
        try (KvasirClient client = connection.open()) {
            client.admin().machines().rotateAuthority(finish);
            awaitSpread(client.admin().machines(), "they follow when they are back");
        }
        screen.out()
                .println(
                        "give all clients the output of `kvasir machine authority`"
                                + (finish
                                        ? " again, so that they stop trusting the old authority"
                                        : ", then repeat this command with --finish"));
    }

    @Command(
            name = "env",
            description = {
                "On a machine, print the variables that an AWS SDK needs, with a user's secret.",
                "To set them in a shell: eval \"$$(kvasir machine env)\""
            },
            mixinStandardHelpOptions = true)
    void env(
            @Option(
                            names = "--user",
                            paramLabel = "NAME",
                            defaultValue = "admin",
                            description = "Default: admin.")
                    String user) {
        MachineDirectory directory = MachineDirectory.usual(System.getenv());
        Polling.until(() -> !directory.isStarting(), Duration.ofMillis(100), Duration.ofMinutes(1));
        List<String> shared = directory.members().getSharedNamesList();
        MachineSettings settings = MachineSettings.stored(directory);
        String host =
                shared.stream()
                        .filter(name -> name.matches(Admissions.HOST))
                        .findFirst()
                        .orElse(settings.host());
        var key =
                directory
                        .userKey(user)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "this machine knows no key of the user '"
                                                + user
                                                + "'; see `kvasir user list`"));
        String url = "https://" + host + ":" + settings.port(MachineSettings.Port.DYNAMODB);
        new ContextCommand(screen)
                .export(
                        new DynamoDb(url, key.getKey(), key.getValue()),
                        Optional.empty(),
                        Optional.of(directory.authorities()));
    }

    @Command(
            name = "recover",
            description = {
                "After the permanent loss of most control planes, prepare this stopped machine for an empty one.",
                "Run it on one survivor, preferably a former voter, and start that. Then run it with --follow on each other. See docs/DISASTER-RECOVERY.md."
            },
            mixinStandardHelpOptions = true)
    int recover(
            @Mixin Confirmation confirmation,
            @Option(
                            names = "--follow",
                            paramLabel = "ID",
                            description = "The survivor that already runs the new control plane.")
                    @Nullable String followed)
            throws IOException {
        if (!confirmation.isGiven(screen, "Give up the cluster's control plane?")) {
            return 1;
        }
        MachineRecovery done =
                MachineRecovery.run(
                        MachineDirectory.usual(System.getenv()),
                        Optional.ofNullable(followed),
                        screen::warn);
        screen.out()
                .println(
                        "this machine "
                                + (followed == null
                                        ? "will be the only voter"
                                        : "follows the recovered control plane")
                                + ", and trusts "
                                + String.join(", ", done.members()));
        screen.out()
                .println(
                        "start it; once all survivors run, continue with: kvasir cluster recover"
                                + done.oldControlPlane().map(old -> " --map " + old).orElse(""));
        if (done.hasNewAuthority()) {
            screen.warn("the authority's key was lost, so all clients need the new ca.crt");
        }
        return 0;
    }
}
