package io.kvasir.archive.store;

import com.google.common.collect.Comparators;
import io.kvasir.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.Stream;

/// An object store with one file per object. It follows no symbolic link below its root.
///
/// The root may be a mount point, and the volume can go away between any two system calls. So no
/// check before a write can keep it out of the bare mount point. Instead, a volume has an
/// *identity*, the empty directory `.identity/ID`, and the store of [#onVolume] reaches every file
/// by the path `ROOT/.identity/ID/../../KEY`. The kernel resolves that only while the volume is
/// there.
public final class DirectoryObjectStore implements ObjectStore {
    /// Holds objects until they are complete.
    private static final String INCOMING = ".incoming";

    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private static final String IDENTITIES = ".identity";

    private static final int MOVE_ATTEMPTS_MAX = 5;

    private final Path root;

    /// The path by which the root is accessed.
    private final Path base;

    /// @param root created by the first write
    public DirectoryObjectStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
        this.base = this.root;
    }

    private DirectoryObjectStore(Path root, Path base) {
        this.root = root;
        this.base = base;
    }

    /// Returns a store that changes nothing while the root lacks this identity. Its writes then
    /// fail, but it appears empty, so ask [#hasIdentity] after each call.
    public DirectoryObjectStore onVolume(String identity) {
        return new DirectoryObjectStore(root, pathOf(identity).resolve("../.."));
    }

    /// The directory that gives the root this identity.
    public Path pathOf(String identity) {
        return root.resolve(IDENTITIES).resolve(identity);
    }

    public boolean hasIdentity(String identity) throws IOException {
        return attributes(resolve(IDENTITIES + "/" + identity))
                .filter(BasicFileAttributes::isDirectory)
                .isPresent();
    }

    /// One of the root's identities. It has several if they were created at the same time.
    public Optional<String> identity() throws IOException {
        return directories(IDENTITIES + "/").stream().findFirst();
    }

    /// Gives the root a new identity, and returns it.
    public String identify() throws IOException {
        String identity = UUID.randomUUID().toString();
        try {
            createDirectories(pathOf(identity));
        } catch (IOException e) {
            throw cannotWrite(root, e);
        }
        return identity;
    }

    public Path root() {
        return root;
    }

    /// Whether the directory is missing or empty, like the mount point of a volume that is not
    /// mounted. This is never true once an object has been written.
    public boolean isBare() throws IOException {
        try (Stream<Path> children = Files.list(base)) {
            return children.allMatch(
                    child -> child.endsWith("lost+found") || child.endsWith(INCOMING));
        } catch (NoSuchFileException e) {
            return true;
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        Path target = resolve(ObjectKeys.check(key));
        Path incoming = resolve(INCOMING);
        Path temporary = incoming.resolve(UUID.randomUUID().toString());
        try {
            createDirectories(incoming);
            deleteAbandoned(incoming);
            new ArchivePermissions(root).createFile(temporary);
            DurableFiles.write(temporary, ByteBuffer.wrap(content));
            moveIntoPlace(temporary, target);
        } catch (IOException e) {
            var _ = temporary.toFile().delete();
            throw cannotWrite(root.resolve(key), e);
        }
    }

    /// A deletion can remove the target's directory while that is still empty.
    private void moveIntoPlace(Path temporary, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createDirectories(parent(target));
                DurableFiles.rename(temporary, target);
                return;
            } catch (NoSuchFileException e) {
                if (attempt == MOVE_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static IOException cannotWrite(Path file, IOException cause) {
        String reason =
                cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
        return new IOException("cannot write " + file + ": " + reason, cause);
    }

    @Override
    public InputStream open(String key) throws IOException {
        Path file = resolve(ObjectKeys.check(key));
        if (attributes(file).filter(BasicFileAttributes::isRegularFile).isEmpty()) {
            throw ObjectKeys.missing(key);
        }
        return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        List<Entry> entries = new ArrayList<>();
        String directory = ObjectKeys.checkPrefix(prefix).substring(0, prefix.lastIndexOf('/') + 1);
        collect(resolve(directory), prefix, entries);
        entries.sort(Comparator.comparing(Entry::key));
        return entries;
    }

    private void collect(Path directory, String prefix, List<Entry> entries) throws IOException {
        for (Path child : children(directory)) {
            String key = base.relativize(child).toString();
            BasicFileAttributes file =
                    key.startsWith(prefix) && !key.equals(INCOMING)
                            ? attributes(child).orElse(null)
                            : null;
            if (file != null && file.isDirectory()) {
                collect(child, prefix, entries);
            } else if (file != null && file.isRegularFile()) {
                entries.add(
                        new Entry(
                                key,
                                file.size(),
                                Long.toHexString(file.lastModifiedTime().toMillis())));
                ObjectKeys.checkListing(prefix, entries.size());
            }
        }
    }

    @Override
    public List<String> firstKeys(String directory, int limit) throws IOException {
        try (Stream<Path> files = Files.list(resolve(ObjectKeys.checkPrefix(directory)))) {
            return files.map(file -> directory + file.getFileName())
                    .collect(Comparators.least(limit, Comparator.<String>naturalOrder()));
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
    }

    /// Visits the paths in the order of their keys, so that it opens only the directories needed.
    @Override
    public List<String> keysAfter(String directory, String after, int limit) throws IOException {
        List<String> keys = new ArrayList<>();
        Queue<String> paths = new PriorityQueue<>();
        addChildren(resolve(ObjectKeys.checkPrefix(directory)), directory, after, paths);
        while (keys.size() < limit && !paths.isEmpty()) {
            String key = paths.remove();
            BasicFileAttributes file = attributes(base.resolve(key)).orElse(null);
            if (file != null && file.isDirectory()) {
                addChildren(base.resolve(key), key + "/", after, paths);
            } else if (file != null && file.isRegularFile() && key.compareTo(after) > 0) {
                keys.add(key);
            }
        }
        return keys;
    }

    private static void addChildren(
            Path directory, String prefix, String after, Queue<String> paths) throws IOException {
        for (Path child : children(directory)) {
            String key = prefix + child.getFileName();
            // `0` follows `/`, so this text is above all keys below the child.
            if ((key + "0").compareTo(after) > 0) {
                paths.add(key);
            }
        }
    }

    /// May include empty ones, which a crash or an earlier release has left.
    @Override
    public List<String> directories(String prefix) throws IOException {
        return children(resolve(ObjectKeys.checkPrefix(prefix))).stream()
                .filter(child ->
                        Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                                && !child.endsWith(INCOMING)
                                && !child.endsWith(IDENTITIES))
                .map(child -> String.valueOf(child.getFileName()))
                .sorted()
                .toList();
    }

    /// Also removes the directories that it empties, or each expired backup would leave one, and
    /// slow down every listing. The root's own stay, so that it never looks bare.
    @Override
    public void delete(String key) throws IOException {
        Path file = resolve(ObjectKeys.check(key));
        if (!Files.deleteIfExists(file)) {
            return;
        }
        Path directory = parent(file);
        while (!directory.equals(base)
                && !parent(directory).equals(base)
                && directory.toFile().delete()) {
            directory = parent(directory);
        }
        syncNearest(directory);
    }

    /// Another deletion may have removed the directory, and has not necessarily synced that yet.
    private void syncNearest(Path directory) throws IOException {
        try {
            DurableFiles.syncDirectory(directory);
        } catch (NoSuchFileException e) {
            if (directory.equals(base)) {
                throw e;
            }
            syncNearest(parent(directory));
        }
    }

    private Path resolve(String key) throws IOException {
        Path file = base.resolve(key);
        for (Path step = file; !step.equals(base); step = parent(step)) {
            if (Files.isSymbolicLink(step)) {
                throw new AccessDeniedException(
                        base.relativize(step).toString(),
                        null,
                        "symbolic links in an archive are not followed");
            }
        }
        return file;
    }

    private static void deleteAbandoned(Path incoming) throws IOException {
        Instant limit = Instant.now().minus(ABANDONED_AFTER);
        for (Path file : children(incoming)) {
            if (attributes(file)
                    .filter(old ->
                            old.isRegularFile()
                                    && old.lastModifiedTime().toInstant().isBefore(limit))
                    .isPresent()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            List<Path> children = new ArrayList<>();
            for (Path child : stream) {
                children.add(child);
                ObjectKeys.checkListing(directory.toString(), children.size());
            }
            return children;
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
    }

    private static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(
                    Files.readAttributes(
                            file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /// Never creates the identity that the base leads through.
    private void createDirectories(Path directory) throws IOException {
        if (Files.exists(directory) || (directory.equals(base) && !base.equals(root))) {
            return;
        }
        createDirectories(parent(directory));
        try {
            if (directory.startsWith(root)) {
                new ArchivePermissions(root).createDirectory(directory);
            } else {
                Files.createDirectory(directory);
            }
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
        DurableFiles.syncDirectory(parent(directory));
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    @Override
    public String toString() {
        return "file:" + root;
    }
}
