package io.kvasir.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.control.machine.Admissions;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.router.app.Router;
import io.kvasir.router.auth.CredentialsFile;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.file.DirectoryLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The data directory of a machine, which only its owner can enter. Each file is replaced
/// atomically and durably.
public record MachineDirectory(Path path) {
    public static final String VARIABLE = "KVASIR_DATA";
    private static final Path SYSTEM = Path.of("/var/lib/kvasir");

    static final String FLAGS = "flags";
    static final String KEY = "machine.key";
    static final String REQUEST = "machine.csr";
    static final String CERTIFICATE = "machine.crt";
    static final String AUTHORITIES = "ca.crt";

    /// The file with the member list. A first start writes it last, and the machine is a member as
    /// soon as this file exists.
    static final String MEMBERS = "members";

    /// The file with the initial registry of a new or recovered cluster. The agent sends it to the
    /// empty control plane, and the machine deletes it once the control plane has responded.
    static final String SEED = "seed";

    /// A marker file that a join writes first. If the join is interrupted, a later start without a
    /// token fails instead of creating a separate cluster.
    static final String JOINING = "joining";

    /// The host of a move that the operator has requested, until it is confirmed. A restart in
    /// between needs no `--host`.
    static final String MOVING = "moving";

    /// The file with the age of this directory, and those that the other members have announced.
    static final String AGES = "ages";

    static final String OWNER = "owner.key";

    /// The router's local gRPC address, while the machine runs.
    static final String ENDPOINT = "endpoint";

    private static final String LAST_ENDPOINT = "last-endpoint";

    static final String NODE = "node";
    static final String MAP = "map";

    /// The names that do not count as data, because an interrupted first start or a new file system
    /// may have left them.
    private static final Set<String> WITHOUT_DATA =
            Set.of(
                    FLAGS,
                    KEY,
                    REQUEST,
                    CERTIFICATE,
                    AUTHORITIES,
                    MEMBERS,
                    SEED,
                    JOINING,
                    "lock",
                    "lost+found");

    public MachineDirectory {
        path = path.toAbsolutePath().normalize();
    }

    /// The default directory where `/var/lib/kvasir` can be written.
    public static MachineDirectory ofSystem() {
        return new MachineDirectory(SYSTEM.resolve("machine"));
    }

    /// The directory that applies without `--data`. The `kvasir` script finds it the same way.
    public static MachineDirectory usual(Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "");
        if (!named.isEmpty()) {
            return new MachineDirectory(Path.of(named));
        }
        Path own =
                Path.of(
                        environment.getOrDefault("HOME", "/nonexistent"),
                        ".local/share/kvasir/machine");
        boolean isSystem =
                !Files.exists(own, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(SYSTEM);
        return isSystem ? ofSystem() : new MachineDirectory(own);
    }

    /// Creates the directory if needed, and locks it.
    ///
    /// @throws InvalidArgumentException if it holds other data, or belongs to another user
    DirectoryLock open() throws IOException {
        if (Files.isSymbolicLink(path) && !Files.exists(path)) {
            throw new InvalidArgumentException(
                    path
                            + " links to the missing "
                            + Files.readSymbolicLink(path)
                            + "; mount its disk. Without the link, this would be a new machine without data");
        }
        Files.createDirectories(path);
        List<String> others = namesWithData();
        if (!has(MEMBERS) && has(KEY) && has(NODE)) {
            throw new InvalidArgumentException(
                    path
                            + " has a machine's data, but no file `members`; copy that from another member");
        }
        if (!has(MEMBERS) && !others.isEmpty()) {
            throw new InvalidArgumentException(
                    path
                            + " has other data ("
                            + others.getFirst()
                            + ") and no file `members`; pass another directory as --data");
        }
        String owner = Files.getOwner(has(MEMBERS) ? file(KEY) : path).getName();
        if (has(MEMBERS)
                && "root".equals(System.getProperty("user.name"))
                && !owner.equals("root")) {
            throw new InvalidArgumentException(
                    path
                            + " belongs to "
                            + owner
                            + ", who could not use root's files; run this with: runuser -u "
                            + owner
                            + " --");
        }
        var mode = PosixFilePermissions.fromString("rwx------");
        if (!Files.getPosixFilePermissions(path).equals(mode)) {
            Files.setPosixFilePermissions(path, mode);
        }
        DurableFiles.syncDirectory(path);
        DurableFiles.syncDirectory(path.resolve(".."));
        return DirectoryLock.take(path);
    }

    /// Replaces this path with a symbolic link to another directory. It is left as it is if it is a
    /// directory with content, or a link to a machine that has joined or is joining a cluster.
    ///
    /// @return whether this path now leads to the other directory
    public boolean linkTo(MachineDirectory other) {
        try {
            Files.createDirectories(other.path);
            if (Files.exists(path)) {
                if (Files.isSameFile(path, other.path)) {
                    return true;
                }
                if (Files.isSymbolicLink(path)
                        ? isMember() || has(JOINING)
                        : !List.of("lock").containsAll(names())) {
                    return false;
                }
                DirectoryContent.delete(path);
            }
            Files.createDirectories(path.resolveSibling(""));
            Files.createSymbolicLink(path, other.path);
            // If a power failure lost the link, the next start would create another cluster.
            DurableFiles.syncDirectory(path.resolveSibling(""));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private List<String> namesWithData() throws IOException {
        return names().stream()
                .filter(name -> !WITHOUT_DATA.contains(name.replaceFirst("^new-", "")))
                .toList();
    }

    List<String> names() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.map(each -> each.getFileName().toString()).sorted().toList();
        }
    }

    Path file(String name) {
        return path.resolve(name);
    }

    boolean has(String name) {
        return Files.exists(file(name));
    }

    String text(String name) {
        return new String(bytes(name), UTF_8);
    }

    byte[] bytes(String name) {
        try {
            return Files.readAllBytes(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(String name, String text) throws IOException {
        write(name, text.getBytes(UTF_8));
    }

    /// Writes a file unless it already has this content, so that a machine can start on a full
    /// disk.
    void write(String name, byte[] content) throws IOException {
        if (!has(name) || !Arrays.equals(bytes(name), content)) {
            DurableFiles.replace(file(name), ByteBuffer.wrap(content));
            Files.setPosixFilePermissions(
                    file(name),
                    PosixFilePermissions.fromString(
                            name.endsWith(".crt") ? "rw-r--r--" : "rw-------"));
        }
    }

    void delete(String name) throws IOException {
        if (Files.deleteIfExists(file(name))) {
            DurableFiles.syncDirectory(path);
        }
    }

    /// Publishes the router's address, even on a full disk. The address is kept in a second file,
    /// which stays when the machine stops. The endpoint file is a hard link to it, and so needs no
    /// free space.
    void publishEndpoint(String address) throws IOException {
        write(LAST_ENDPOINT, address);
        try {
            Files.createLink(file(ENDPOINT), file(LAST_ENDPOINT));
        } catch (IOException noHardLinks) {
            write(ENDPOINT, address);
        }
    }

    /// Stores a member list, but keeps the locations that are newer in the stored one.
    void store(MemberList members) throws IOException {
        write(AUTHORITIES, String.join("", members.getAuthoritiesList()));
        write(MEMBERS, new Members(members).withLocations(storedLocations()).list().toByteArray());
    }

    private Map<String, Location> storedLocations() {
        try {
            return new Members(members()).locations();
        } catch (InvalidArgumentException missingOrCorrupt) {
            return Map.of();
        }
    }

    public boolean isMember() {
        return has(MEMBERS);
    }

    public MemberList members() {
        if (!has(MEMBERS)) {
            throw new InvalidArgumentException(
                    path
                            + " is not the directory of a machine, or belongs to another user; set "
                            + VARIABLE
                            + ", or run this as root");
        }
        try {
            return MemberList.parseFrom(bytes(MEMBERS));
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException(
                    file(MEMBERS) + " is corrupt; copy it from another member");
        }
    }

    /// This machine's entry in the stored list.
    public Machine self() {
        return Admissions.withKey(members(), new MemberSigner().keyOf(text(REQUEST)))
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                file(MEMBERS)
                                        + " does not list this machine; copy it from another member"));
    }

    Path controlPlane(long appointment) {
        return file("control-plane-" + appointment);
    }

    public Path node() {
        return file(NODE);
    }

    public Path authorities() {
        return file(AUTHORITIES);
    }

    public TlsFiles tls() {
        return TlsFiles.of(file(CERTIFICATE), file(KEY), authorities());
    }

    /// Empty if the machine was stopped, or the directory is another user's.
    public Optional<String> endpoint() {
        return Optional.of(ENDPOINT).filter(this::has).map(this::text);
    }

    /// Whether a machine has locked the directory, but its router does not serve yet. The lock
    /// alone does not show that: a separate storage node finds its directory by the same
    /// environment variable. Such a node's directory has data, but no member list.
    public boolean isStarting() {
        try {
            return !has(ENDPOINT)
                    && DirectoryLock.isTaken(path)
                    && (namesWithData().isEmpty() || has(MEMBERS));
        } catch (IOException e) {
            return false;
        }
    }

    public Path ownerKeyFile() {
        return file(OWNER);
    }

    /// The id and secret of an administrator that only this machine's router knows.
    public Map.Entry<String, String> ownerKey() {
        return CredentialsFile.read(file(OWNER)).entrySet().iterator().next();
    }

    /// The id and secret of a cluster user's newest key, from the router's copy.
    public Optional<Map.Entry<String, String>> userKey(String name) {
        try {
            return Router.storedUsers(file(MAP))
                    .flatMap(users ->
                            users.named(name)
                                    .filter(user -> !user.keyIds().isEmpty())
                                    .map(user -> user.keyIds().getLast())
                                    .map(id ->
                                            Map.entry(id, users.secrets().getOrDefault(id, ""))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
