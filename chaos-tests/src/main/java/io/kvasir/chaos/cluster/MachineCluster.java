package io.kvasir.chaos.cluster;

import io.kvasir.chaos.tls.Connections;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.transport.Credentials;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The first start of a cluster whose processes are machines of `kvasir start`, and an operator's
/// actions on them.
public record MachineCluster(DisposableCluster cluster) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(250);

    /// Prepares the machines, their network and their disks, without starting them.
    public static DisposableCluster create(
            Path directory, int count, Backend backend, boolean needsDisks, Build build) {
        List<String> ports =
                Stream.of(MachineSettings.Port.values())
                        .map(MachineSettings.Port::setting)
                        .toList();
        return DisposableCluster.create(
                LocalCluster.ofMachines(
                        directory, count, ports, new LoopbackPorts(new SecureRandom())),
                backend,
                needsDisks,
                List.of(),
                build);
    }

    /// Starts the machines in order, so that the cluster gives each the name of its process.
    ///
    /// @param connections get the administrator's access key, and for direct clients the first
    ///   machine's certificate
    public void start(Connections connections) throws IOException {
        ServerProcess first = cluster.all().getFirst();
        first.change("initial-partitions", Integer.toString(cluster.all().size()));
        MachineDirectory directory = start(first);
        TlsFiles files =
                TlsFiles.of(
                        copy(first, directory.tls().certificate().orElseThrow()),
                        copy(first, directory.tls().key().orElseThrow()),
                        copy(first, directory.authorities()));
        await("the first user", () -> directory.userKey("admin").isPresent());
        var admin = directory.userKey("admin").orElseThrow();
        try (KvasirClient client =
                KvasirClient.builder()
                        .endpoints(List.of(cluster.endpoints().getFirst()))
                        .tls(files.authority().orElseThrow())
                        .credentials(admin.getKey(), admin.getValue())
                        .timeout(TIMEOUT)
                        .build()) {
            Path token =
                    Files.writeString(
                            first.settings().resolveSibling("token"),
                            client.admin().machines().createJoinToken(Duration.ofHours(1)));
            for (ServerProcess other : cluster.all().subList(1, cluster.all().size())) {
                other.change("join-file", token);
                start(other);
            }
            await(
                    "three control planes",
                    () -> client.describeCluster().getControlPlanesCount() == 3);
        }
        connections.useTls(files, files, cluster.controlPlaneAddresses());
        connections.authenticate(new Credentials(admin.getKey(), admin.getValue()));
    }

    /// Erases the whole directory of a stopped machine.
    public void wipe(ServerProcess machine) throws IOException {
        LoopDisks.wipe(data(machine));
    }

    /// Copies the directory of a running machine. The process is stopped meanwhile, so the copy is
    /// what a crash at that moment would have left.
    public void snapshot(ServerProcess machine) throws IOException {
        String pid = machine.pid().orElseThrow().toString();
        DirectoryContent.delete(snapshotOf(machine));
        Shell.run("/bin/sh", "-c", "kill -STOP " + pid);
        try {
            await(machine.name() + " to stop", () -> isStopped(pid));
            copyContent(data(machine), snapshotOf(machine));
        } finally {
            Shell.run("/bin/sh", "-c", "kill -CONT " + pid);
        }
    }

    /// A thread completes its system call before it stops. Only Linux shows that.
    private static boolean isStopped(String pid) {
        File[] threads = new File("/proc/" + pid + "/task").listFiles();
        try {
            for (File thread : threads == null ? new File[0] : threads) {
                if (!Files.readString(thread.toPath().resolve("status")).contains("State:\tT")) {
                    return false;
                }
            }
            return true;
        } catch (IOException threadHasEnded) {
            return false;
        }
    }

    /// Replaces the directory of a stopped machine with its [#snapshot].
    public void revert(ServerProcess machine) throws IOException {
        wipe(machine);
        copyContent(snapshotOf(machine), data(machine));
        DirectoryContent.delete(snapshotOf(machine));
        // A later power cut must lose only what the machine itself has not synced.
        if (cluster.disks().isPresent()) {
            Shell.run("sync", "--file-system", data(machine).toString());
        }
    }

    private static Path snapshotOf(ServerProcess machine) {
        return machine.data().resolveSibling("snapshot");
    }

    private static void copyContent(Path from, Path to) {
        Shell.run("cp", "-a", from + "/.", to.toString());
    }

    private Path data(ServerProcess machine) {
        return cluster.backend().mounts().reached(machine.data());
    }

    /// Runs `kvasir machine take-over --apply` on all survivors at once, as the manual says. It may
    /// give up no keys and no tables. Its output is kept beside each machine's log.
    ///
    /// @throws IllegalStateException if a command fails
    public void takeOver(List<ServerProcess> survivors, Duration limit)
            throws IOException, InterruptedException {
        List<String> arguments =
                List.of(
                        "machine",
                        "take-over",
                        "--apply",
                        "--accept-old-users",
                        "--time-limit=" + limit.toSeconds());
        List<Process> commands = new ArrayList<>();
        try {
            for (ServerProcess each : survivors) {
                commands.add(
                        each.command(arguments)
                                .redirectErrorStream(true)
                                .redirectOutput(takeOverLog(each).toFile())
                                .start());
            }
            for (int i = 0; i < commands.size(); i++) {
                Process command = commands.get(i);
                if (!command.waitFor(limit.plus(TIMEOUT)) || command.exitValue() != 0) {
                    throw new IllegalStateException(
                            "the take-over failed on %s: %s"
                                    .formatted(
                                            survivors.get(i).name(),
                                            Files.readString(takeOverLog(survivors.get(i)))));
                }
            }
        } finally {
            commands.forEach(Process::destroyForcibly);
        }
    }

    private static Path takeOverLog(ServerProcess machine) {
        return machine.log().resolveSibling("take-over.log");
    }

    /// Starts a wiped machine, and records the id that the cluster gives it.
    public void startAfterWipe(ServerProcess machine) throws IOException {
        machine.addId(start(machine).self().getId());
    }

    private MachineDirectory start(ServerProcess machine) throws IOException {
        MachineDirectory directory = new MachineDirectory(data(machine));
        machine.change("archives", "verify=file:" + cluster.archive().path());
        machine.start();
        await(machine.name(), () -> directory.endpoint().isPresent() || !machine.isRunning());
        if (machine.isRunning()) {
            machine.change("tls-authority", copy(machine, directory.authorities()));
            machine.change("dynamodb-credentials", copy(machine, directory.ownerKeyFile()));
        }
        machine.awaitReady(TIMEOUT);
        return directory;
    }

    /// Disk faults must not reach the files of the run's clients.
    private static Path copy(ServerProcess machine, Path file) throws IOException {
        return Files.copy(
                file,
                machine.settings().resolveSibling(file.getFileName()),
                StandardCopyOption.REPLACE_EXISTING);
    }

    private static void await(String what, BooleanSupplier condition) {
        if (!Polling.until(condition, POLL, TIMEOUT)) {
            throw new IllegalStateException("timed out waiting for " + what);
        }
    }
}
