package io.kvasir.cli.machine;

import io.grpc.Deadline;
import io.kvasir.cli.cluster.HealthCommand;
import io.kvasir.cli.cluster.RecoverPartitionCommand;
import io.kvasir.cli.cluster.SurvivingMaps;
import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineRecovery;
import io.kvasir.machine.MemberCalls;
import io.kvasir.machine.Survivors;
import io.kvasir.machine.TakeOverFile;
import io.kvasir.machine.takeover.ArchiveState;
import io.kvasir.machine.takeover.Observation;
import io.kvasir.machine.takeover.Step;
import io.kvasir.machine.takeover.TakeOverRequest;
import io.kvasir.machine.takeover.TakeOverSteps;
import io.kvasir.model.Plural;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.FetchConfigResponse;
import io.kvasir.proto.v1.Node;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.runtime.file.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The loop of `kvasir machine take-over --apply`. It observes the machine and its cluster, and
/// carries out the step that [TakeOverSteps] chooses.
final class TakeOver implements AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Path SERVICE_DATA = Path.of("/var/lib/kvasir/machine");
    private static final Set<ErrorCode> TRANSIENT =
            Set.of(ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.OUTCOME_UNKNOWN);

    private final Screen screen;
    private final MachineDirectory directory;
    private final TakeOverFile file;
    private final SurvivorArchive archive;
    private final TakeOverSteps steps;
    private final Set<Long> described = new HashSet<>();
    private OptionalLong runsSinceNanos = OptionalLong.empty();
    private String shown = "";
    private boolean hasStartedService;
    private boolean isRecovered;
    private @Nullable KvasirClient client;
    private @Nullable RecoverClusterRequest recovery;

    TakeOver(
            Screen screen,
            MachineDirectory directory,
            TakeOverFile file,
            SurvivorArchive archive,
            TakeOverSteps steps) {
        this.screen = screen;
        this.directory = directory;
        this.file = file;
        this.archive = archive;
        this.steps = steps;
    }

    void run(Deadline end) throws IOException, InterruptedException, TimeoutException {
        List<String> authorities = directory.members().getAuthoritiesList();
        for (; !end.isExpired(); Thread.sleep(POLL)) {
            file.touch();
            Survivors survivors = Survivors.find(directory);
            Observation seen = observe(survivors);
            Step step = steps.next(seen);
            file.setValid(step instanceof Step.Restart);
            if (!authorities.contains(directory.members().getAuthorities(0))) {
                authorities = directory.members().getAuthoritiesList();
                screen.warn(
                        "the authority's key was lost; give all clients the output of `kvasir machine authority`");
            }
            try {
                if (perform(step, seen, survivors)) {
                    file.clear();
                    return;
                }
            } catch (KvasirException e) {
                if (!HealthCommand.isTransient(e)) {
                    throw e;
                }
                show("waiting: " + e.getMessage());
            } catch (RequestFailedException e) {
                if (!TRANSIENT.contains(e.code())) {
                    throw e;
                }
                show("waiting: " + e.getMessage());
            }
        }
        throw new TimeoutException();
    }

    private Observation observe(Survivors survivors) throws IOException {
        boolean runs = directory.endpoint().isPresent() && DirectoryLock.isTaken(directory.path());
        long nowNanos = System.nanoTime();
        if (runs && runsSinceNanos.isEmpty()) {
            runsSinceNanos = OptionalLong.of(nowNanos);
        }
        Optional<TakeOverRequest> request = file.own();
        return new Observation(
                survivors.rollCall(),
                runs,
                Duration.ofNanos(nowNanos - runsSinceNanos.orElse(nowNanos)),
                request,
                request.isEmpty() && steps.watchesArchive()
                        ? archive.readHeartbeats()
                        : new ArchiveState.None(),
                Optional.empty());
    }

    /// Returns whether the take-over has finished.
    private boolean perform(Step step, Observation seen, Survivors survivors)
            throws IOException, InterruptedException {
        switch (step) {
            case Step.Wait(String reason) -> show(reason);
            case Step.Start _ ->
                    start(
                            "waiting for this machine to start; if nothing starts it, run `kvasir start` in another terminal");
            case Step.Store store ->
                    file.write(store.lost(), steps.plan().requiredUsers(), store.followed());
            case Step.Restart _ ->
                    start(
                            "restarting this machine's servers; if it is stopped or runs an older release, start it again");
            case Step.Inspect _ -> {
                Observation inspected = seen.with(inspect(survivors));
                return perform(steps.next(inspected), inspected, survivors);
            }
            case Step.RecoverControlPlane(List<String> risks) -> recoverControlPlane(risks);
            case Step.RestoreUsers(long version) -> restoreUsers(survivors, version);
            case Step.Replace(List<PartitionRecovery> partitions) -> replace(partitions);
            case Step.Finish(List<String> removed) -> {
                return remove(removed);
            }
            case Step.Cancel(String reason) -> throw new InvalidArgumentException(reason);
            case Step.Stop stop -> {
                printRisks(stop.risks());
                stop.partitions().forEach(this::describe);
                throw new IOException(stop.reason());
            }
        }
        return false;
    }

    /// Prints what the command waits for whenever that changes.
    private void show(String reason) {
        if (!reason.equals(shown)) {
            shown = reason;
            screen.err().println(reason);
        }
    }

    /// Starts the Debian package's service, if this is its directory. A service with another one
    /// could create a new cluster.
    private void start(String reason) throws IOException, InterruptedException {
        if (!hasStartedService
                && !DirectoryLock.isTaken(directory.path())
                && Files.isDirectory(Path.of("/run/systemd/system"))
                && Files.exists(SERVICE_DATA)
                && Files.isSameFile(SERVICE_DATA, directory.path())) {
            hasStartedService = true;
            screen.err().println("running: systemctl start kvasir");
            new ProcessBuilder("systemctl", "--no-block", "start", "kvasir")
                    .inheritIO()
                    .start()
                    .waitFor();
        }
        show(reason);
    }

    private ClusterAdmin admin() {
        if (client == null) {
            client =
                    ClientSecurity.ofOwner(directory)
                            .applyTo(KvasirClient.builder())
                            .endpoints(directory.endpoint().stream().toList())
                            .timeout(Duration.ofSeconds(30))
                            .build();
        }
        return client.admin();
    }

    /// Reads the maps only after the restart, which sets the old control plane's directory aside.
    private RecoverClusterRequest recovery() throws IOException {
        if (recovery == null) {
            recovery =
                    RecoverClusterRequest.newBuilder()
                            .setMap(
                                    SurvivingMaps.readable(
                                            MachineRecovery.maps(directory, screen::warn),
                                            screen::warn))
                            .build();
        }
        return recovery;
    }

    private Observation.ControlPlane inspect(Survivors survivors) throws IOException {
        try (MemberCalls calls = survivors.calls(directory)) {
            if (!isRecovered) {
                RecoverClusterResponse found = admin().recoverCluster(recovery());
                isRecovered = found.getRecovered();
                if (!isRecovered) {
                    return new Observation.Empty(
                            found,
                            recovery().getMap().getNodesList().stream().map(Node::getId).toList());
                }
            }
            FetchConfigResponse config = calls.config();
            // The machines come first: a partition's replicas count only once their nodes are
            // alive.
            var machines = admin().machines().list().getMachinesList();
            var lost = admin().recoverPartitions(RecoverPartitionsRequest.getDefaultInstance());
            return new Observation.Serving(
                    machines,
                    admin().describe().getPartitionsList(),
                    lost.getPartitionsList(),
                    config.getConfig().getUsers().getVersion(),
                    config.getConfig().getUsers().getRestoredVersion(),
                    config.getRecoveredVersion());
        } catch (KvasirException e) {
            if (!HealthCommand.isTransient(e)) {
                throw e;
            }
            return new Observation.Unavailable(String.valueOf(e.getMessage()));
        }
    }

    private void printRisks(List<String> risks) {
        risks.forEach(risk -> screen.out().println("risk: " + risk));
    }

    private void recoverControlPlane(List<String> risks) throws IOException {
        printRisks(risks);
        RecoverClusterResponse done =
                admin().recoverCluster(
                                recovery().toBuilder().setApply(true).setForce(true).build());
        done.getNotesList().forEach(note -> screen.out().println("note: " + note));
        screen.out().println("the control plane has " + Plural.of(done.getTables(), "table"));
    }

    private void restoreUsers(Survivors survivors, long version) {
        show("restoring the archive's users");
        try (MemberCalls calls = survivors.calls(directory)) {
            calls.restoreConfig(archive.users(version, calls.users()));
        }
    }

    private void describe(PartitionRecovery partition) {
        if (described.add(partition.getPartition())) {
            RecoverPartitionCommand.print(partition, screen.out());
        }
    }

    private void replace(List<PartitionRecovery> accepted) {
        accepted.forEach(this::describe);
        RecoverPartitionsRequest.Builder request = RecoverPartitionsRequest.newBuilder();
        accepted.forEach(each -> request.addConfirmed(each.toBuilder().clearTables()));
        try {
            var _ = admin().recoverPartitions(request.build());
            show("replacing " + Plural.of(accepted.size(), "partition"));
        } catch (KvasirException e) {
            // Another operator, or a retry, may have replaced some. The next attempt plans again.
            show("planning again: " + e.getMessage());
        }
    }

    private boolean remove(List<String> machines) {
        try {
            machines.forEach(id -> admin().machines().remove(id, true));
            return true;
        } catch (KvasirException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                throw e;
            }
            show("waiting: " + e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
