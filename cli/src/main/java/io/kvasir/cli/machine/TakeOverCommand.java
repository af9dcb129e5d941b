package io.kvasir.cli.machine;

import io.grpc.Deadline;
import io.kvasir.cli.cluster.SurvivingMaps;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineRecovery;
import io.kvasir.machine.MemberCalls;
import io.kvasir.machine.Survivors;
import io.kvasir.machine.TakeOverFile;
import io.kvasir.machine.takeover.Consent;
import io.kvasir.machine.takeover.Evidence;
import io.kvasir.machine.takeover.Preview;
import io.kvasir.machine.takeover.Quorums;
import io.kvasir.machine.takeover.RollCall;
import io.kvasir.machine.takeover.TakeOverPlan;
import io.kvasir.machine.takeover.TakeOverRequest;
import io.kvasir.machine.takeover.TakeOverSteps;
import io.kvasir.machine.takeover.UsersCopy;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.MapUpdate;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `machine take-over` command, which previews and runs a whole recovery on a survivor.
@Command(
        name = "take-over",
        description = {
            "After most machines are lost for good, continue the cluster on the survivors.",
            "Without --apply, this only shows what would be kept and lost. Run it on a survivor, running or stopped. See docs/DISASTER-RECOVERY.md."
        },
        mixinStandardHelpOptions = true)
public final class TakeOverCommand implements Callable<Integer> {
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

    private final Screen screen;

    @Mixin private Confirmation confirmation;

    @Option(names = "--apply", description = "Recover. If that is interrupted, repeat it.")
    private boolean apply;

    @Option(
            names = "--allow-empty",
            description = "Also give up the keys of which no replica survives.")
    private boolean allowEmpty;

    @Option(
            names = "--force",
            description = "Accept the risks to tables at which an earlier attempt has stopped.")
    private boolean force;

    @Option(
            names = "--accept-old-users",
            description = "Continue with users that may be outdated, which revives removed keys.")
    private boolean acceptOldUsers;

    @Option(
            names = "--ignore-archive",
            description =
                    "Continue although the archive is unreadable, or does not rule out that the cluster runs elsewhere.")
    private boolean ignoreArchive;

    @Option(
            names = "--lost",
            paramLabel = "ID",
            description = "A survivor that has been lost since an unfinished attempt.")
    private List<String> alsoLost = new ArrayList<>();

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            defaultValue = "86400",
            description = "Stop after this long, with exit status 4 (default: 86400, one day).")
    private int seconds;

    public TakeOverCommand(Screen screen) {
        this.screen = screen.escapingControls();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (seconds < 1) {
            throw new InvalidArgumentException(
                    "--time-limit is " + seconds + "; it must be at least 1");
        }
        // gRPC would log a stack trace for each lost machine whose name no longer resolves.
        GRPC_LOG.setLevel(Level.OFF);
        MachineDirectory directory = MachineDirectory.usual(System.getenv());
        // Fails unless this is a member's directory, before a file is created in it.
        var _ = directory.self();
        MapUpdate map =
                SurvivingMaps.readable(MachineRecovery.maps(directory, screen::warn), screen::warn);
        ClusterConfig config = MachineRecovery.config(directory);
        Stored stored =
                new Stored(
                        directory,
                        map,
                        UsersCopy.of(config.getUsers()),
                        new SurvivorArchive(directory, config, map.getCluster(), screen::warn));
        if (!apply) {
            preview(plan(stored, TakeOverFile.unfinished(directory)));
            return 0;
        }
        try (TakeOverFile file = TakeOverFile.lock(directory)) {
            return apply(stored, file);
        } catch (TimeoutException e) {
            screen.err()
                    .println(
                            "error: the take-over did not finish within --time-limit; repeat the command");
            return WaitLimit.STATUS_UNKNOWN;
        }
    }

    /// The survivor's files.
    private record Stored(
            MachineDirectory directory, MapUpdate map, UsersCopy users, SurvivorArchive archive) {}

    private TakeOverPlan plan(Stored stored, Optional<TakeOverRequest> unfinished)
            throws IOException, InterruptedException {
        MachineDirectory directory = stored.directory();
        Survivors survivors = Survivors.findWithRetries(directory);
        survivors.requireAccepted();
        RollCall peers = survivors.rollCall();
        boolean isOutdated = TakeOverFile.isOutdated(directory, Instant.now());
        Quorums quorums;
        try (MemberCalls calls = survivors.calls(directory)) {
            quorums = calls.quorums(peers, unfinished.isEmpty() || isOutdated);
        }
        Evidence evidence = new Evidence(stored.users(), stored.archive().read());
        return TakeOverPlan.of(
                new TakeOverPlan.Findings(peers, quorums, stored.map(), evidence),
                unfinished,
                isOutdated,
                alsoLost);
    }

    private Set<Consent> consents() {
        return Stream.of(Consent.values())
                .filter(each ->
                        switch (each) {
                            case EMPTY_PARTITIONS -> allowEmpty;
                            case TABLE_RISKS -> force;
                            case OLD_USERS -> acceptOldUsers;
                            case ARCHIVE_DOUBTS -> ignoreArchive;
                        })
                .collect(Collectors.toSet());
    }

    private void preview(TakeOverPlan plan) {
        if (!plan.isNeeded()) {
            screen.out().println(needless(plan));
            return;
        }
        Preview.of(plan).forEach(screen.out()::println);
        Map<Consent, String> objections = plan.objections();
        objections.values().forEach(screen.out()::println);
        screen.out()
                .printf(
                        "nothing was changed. %s%s:%n  kvasir machine take-over --apply%s%s%n",
                        plan.losesMachines()
                                ? "Starting a lost machine that still has its disk loses less.\nIf they are gone for good, make sure that they are off, and run"
                                : "No machine is lost, but too few have current data for a quorum.\nTo continue from the newest data that they have, run",
                        plan.successor().isPresent() && plan.survivors().size() > 1
                                ? " on every survivor"
                                : "",
                        objections.keySet().stream()
                                .map(each -> " " + each.flag())
                                .collect(Collectors.joining()),
                        alsoLost.stream().map(id -> " --lost " + id).collect(Collectors.joining()));
    }

    private static String needless(TakeOverPlan plan) {
        return plan.lost().isEmpty()
                ? "there is nothing to take over: all members respond; see `kvasir cluster health`"
                : "there is nothing to take over: the members that run have a quorum with this one, without "
                        + String.join(", ", plan.lost())
                        + "; start this machine if it is stopped, and see `kvasir cluster health`";
    }

    private int apply(Stored stored, TakeOverFile file)
            throws IOException, InterruptedException, TimeoutException {
        TakeOverPlan plan = plan(stored, file.read());
        if (!plan.isNeeded()) {
            file.clear();
            screen.err().println(needless(plan));
            // A sole member is what a finished take-over leaves, so repeating that succeeds.
            return plan.peers().members().size() == 1 ? 0 : 1;
        }
        Preview.of(plan).forEach(screen.out()::println);
        Map<Consent, String> objections = plan.objections();
        objections.keySet().removeAll(consents());
        if (!objections.isEmpty()) {
            screen.err().println("nothing was changed. " + String.join(". ", objections.values()));
            return 1;
        }
        String question =
                plan.losesMachines()
                        ? "Are the lost machines off, and gone for good?"
                        : "Continue from the newest data that the machines have?";
        if (!confirmation.isGiven(screen, question)) {
            return 1;
        }
        TakeOverSteps steps = new TakeOverSteps(plan, consents());
        try (TakeOver takeOver =
                new TakeOver(screen, stored.directory(), file, stored.archive(), steps)) {
            takeOver.run(Deadline.after(seconds, TimeUnit.SECONDS));
        }
        printNextSteps(plan);
        return 0;
    }

    private void printNextSteps(TakeOverPlan plan) {
        screen.out()
                .println(
                        plan.losesMachines()
                                ? "the cluster serves again, but lacks copies until new machines have joined\nnext: kvasir machine token"
                                : "the cluster serves again, and now copies its data to the other machines\nnext: kvasir cluster health --wait 3600");
        if (plan.revokesJoins()) {
            screen.out()
                    .println(
                            "If the machines share a join secret, it is revoked: see `kvasir machine accept-secret --help`");
        }
        screen.out()
                .printf(
                        "Then %s: docs/DISASTER-RECOVERY.md#machines-of-kvasir-start%n",
                        plan.losesMachines()
                                ? "update the clients, check the tables and rotate secrets"
                                : "check the tables");
    }
}
