package io.kvasir.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A record, outside a data directory, that the directory has been a member of a cluster.
///
/// The mount point of a missing disk looks like a new directory. Without the record, a server would
/// create a second, empty cluster there, at the address of the real one. With it, an empty
/// directory can still join a cluster, as after the loss of a disk, but it helps to create none.
/// Only the operator deletes a record.
///
/// There is one file for each path, so any number of servers can share a state directory. If a link
/// leads to the data, both paths are recorded, because a later start may use either.
///
/// @param state the directory of the records
/// @param data the data directory
public record MembershipRecord(Path state, Path data) {
    public static final String VARIABLE = "KVASIR_STATE";

    public MembershipRecord {
        state = state.toAbsolutePath().normalize();
        data = data.toAbsolutePath().normalize();
    }

    /// The state directory that the environment names, if any.
    public static Optional<Path> namedState(Map<String, String> environment) {
        return Optional.ofNullable(environment.get(VARIABLE))
                .filter(named -> !named.isEmpty())
                .map(Path::of);
    }

    /// The state directory of `kvasir start`.
    public static Path usualState(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        return namedState(environment).orElse(Path.of(home, ".local/state/kvasir"));
    }

    /// Rejects a first start in the home directory, if the system's directory has been a member.
    /// The mount point of a missing disk may not be writable, which changes the default directory.
    /// Once the one in the home directory exists, it stays the default, also after the mount.
    ///
    /// @throws IOException in that case; a service manager then tries again
    public static void requireNoFallback(Map<String, String> environment) throws IOException {
        Path state = usualState(environment);
        Path usual = MachineDirectory.usual(environment).path();
        if (!environment.getOrDefault(MachineDirectory.VARIABLE, "").isEmpty()
                || new MembershipRecord(state, usual).explainMissingData().isPresent()) {
            return;
        }
        Optional<String> missing =
                new MembershipRecord(state, MachineDirectory.ofSystem().path())
                        .explainMissingData();
        if (missing.isPresent()) {
            throw new IOException(
                    missing.get() + ". If the disk is new, let this user write to it");
        }
    }

    /// Durable when this returns. Writes nothing if the record exists.
    public void store() throws IOException {
        for (Path path : paths()) {
            if (!Files.exists(file(path))) {
                create(state);
                String text = path + " has held the data of a Kvasir cluster.\n";
                DurableFiles.replace(file(path), ByteBuffer.wrap(text.getBytes(UTF_8)));
            }
        }
    }

    /// The message for a data directory that is empty; absent if it has never been a member.
    public Optional<String> explainMissingData() throws IOException {
        String files =
                paths().stream()
                        .map(this::file)
                        .filter(Files::exists)
                        .map(Path::toString)
                        .collect(Collectors.joining(" "));
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s has held the data of a cluster, but is empty now; mount its disk. To begin again with a new, empty cluster, delete %s and start again"
                                .formatted(data, files));
    }

    private List<Path> paths() throws IOException {
        return Stream.of(data, Files.exists(data) ? data.toRealPath() : data).distinct().toList();
    }

    private Path file(Path path) {
        return state.resolve("member-" + UUID.nameUUIDFromBytes(path.toString().getBytes(UTF_8)));
    }

    private static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent);
            Files.createDirectories(directory);
            DurableFiles.syncDirectory(parent);
        }
    }
}
