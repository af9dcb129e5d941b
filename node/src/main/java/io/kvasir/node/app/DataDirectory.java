package io.kvasir.node.app;

import io.kvasir.files.DurableFiles;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.replication.age.AgeFiles;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The node's data directory, locked while the node runs and marked with its identity. The storage
/// id is generated when an empty directory is first used and lasts as long as its contents.
final class DataDirectory implements NodeRecords, AutoCloseable {
    private static final String LOCK = "lock";
    private static final String IDENTITY = "identity.properties";
    private static final String NODE = "node";
    private static final String NAME = "name";
    private static final String CLUSTER = "cluster";
    private static final String LEVEL = "level";
    private static final String STORAGE = "storage";
    private static final String REVERTED = "reverted";

    /// The property for the Raft port, recorded once the log directory has been initialized.
    static final String RAFT_PORT = "raft-port";

    private final Path root;
    private final FileChannel lock;
    private final Properties identity;

    private DataDirectory(Path root, FileChannel lock, Properties identity) {
        this.root = root;
        this.lock = lock;
        this.identity = identity;
    }

    /// @param random generates the storage id of a new directory
    /// @throws IllegalStateException if the directory is in use, belongs to another node, or is
    ///   incomplete
    static DataDirectory open(
            Path root, NodeId node, Deployment deployment, RandomGenerator random) {
        try {
            boolean isPrivate = OwnerOnly.directory(root);
            FileChannel lock = lock(root);
            try {
                DurableFiles.syncDirectory(root);
                DataDirectory directory =
                        new DataDirectory(root, lock, identity(root, node, deployment, random));
                if (!isPrivate) {
                    directory.closeSubdirectories();
                }
                directory.renewIfReverted(random);
                return directory;
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use the data directory " + root, e);
        }
    }

    /// Protects the items in a root that the node cannot close, such as that of a mounted volume.
    private void closeSubdirectories() throws IOException {
        OwnerOnly.requireDirectory(store());
        OwnerOnly.requireDirectory(raft());
    }

    private static FileChannel lock(Path root) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        @Nullable FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            throw new IllegalStateException(
                    "the data directory " + root + " is in use by another node");
        }
        return channel;
    }

    private static Properties identity(
            Path root, NodeId node, Deployment deployment, RandomGenerator random)
            throws IOException {
        Path file = root.resolve(IDENTITY);
        Properties identity = new Properties();
        if (!Files.exists(file)) {
            if (holdsAnything(store(root)) || holdsAnything(raft(root))) {
                throw new IllegalStateException(
                        "the data directory "
                                + root
                                + " holds data but no "
                                + IDENTITY
                                + ", so its owner is unknown; restore the file, or "
                                + deployment.rebuild());
            }
            Files.createDirectories(store(root));
            Files.createDirectories(raft(root));
            identity.setProperty(NODE, node.value());
            identity.setProperty(STORAGE, newStorageId(random));
            write(file, identity);
            return identity;
        }
        try (InputStream in = Files.newInputStream(file)) {
            identity.load(in);
        }
        Level level = Level.ofWire(Integer.parseInt(identity.getProperty(LEVEL, "0")));
        if (!Level.OF_BUILD.has(level)) {
            throw new IllegalStateException(
                    "the data directory "
                            + root
                            + " belongs to a cluster at level "
                            + level
                            + ", but this build supports "
                            + Level.OF_BUILD
                            + " at most; start a newer version");
        }
        String owner = identity.getProperty(NAME, identity.getProperty(NODE));
        if (!node.value().equals(owner)) {
            throw new IllegalStateException(
                    "the data directory "
                            + root
                            + " belongs to node "
                            + owner
                            + ", but the setting id is "
                            + node);
        }
        if (!Files.exists(store(root))
                || !Files.exists(raft(root))
                || hasLostLogs(root, identity)) {
            throw new IllegalStateException(
                    "the data directory "
                            + root
                            + " has lost its store or Raft logs, so the node must not vote: "
                            + deployment.rebuild()
                            + ", or, if it may hold a last copy, see docs/DISASTER-RECOVERY.md#damaged-replicas");
        }
        return identity;
    }

    /// A node that has run leaves files in its log directory. If there are none, the directory was
    /// wiped or is the mount point of a missing disk.
    private static boolean hasLostLogs(Path root, Properties identity) throws IOException {
        return identity.containsKey(RAFT_PORT) && !holdsAnything(raft(root));
    }

    private static boolean holdsAnything(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            return entries.iterator().hasNext();
        }
    }

    private static String newStorageId(RandomGenerator random) {
        return String.format("%012x", random.nextLong() & 0xFFFF_FFFF_FFFFL);
    }

    /// Gives a disk that went back in time a new storage id, which makes it a new member of every
    /// group. Its replicas stay as damaged ones, until their groups have a quorum without them, or
    /// an operator recovers from them. The verdict goes last, so a crash only repeats the steps.
    private void renewIfReverted(RandomGenerator random) throws IOException {
        AgeFiles ages = new AgeFiles(raft());
        if (ages.isReverted()) {
            new GroupFiles(raft()).doubtAll();
            identity.setProperty(STORAGE, newStorageId(random));
            identity.setProperty(REVERTED, "true");
            writeIdentity();
            ages.reset();
        }
    }

    /// Whether it may still have replicas from before it went back in time.
    boolean wasReverted() {
        return identity.containsKey(REVERTED);
    }

    void forgetRevert() {
        if (identity.remove(REVERTED) != null) {
            writeIdentity();
        }
    }

    Path forkedItems() {
        return root.resolve("forked");
    }

    StorageId storageId() {
        return new StorageId(identity.getProperty(STORAGE));
    }

    @Override
    public Optional<ClusterId> cluster() {
        return Optional.ofNullable(identity.getProperty(CLUSTER)).map(ClusterId::parse);
    }

    @Override
    public Level level() {
        return Level.ofWire(Integer.parseInt(identity.getProperty(LEVEL, "0")));
    }

    @Override
    public void join(ClusterId cluster, Level level) {
        identity.setProperty(NAME, identity.getProperty(NAME, identity.getProperty(NODE)));
        // Locks out builds that predate cluster feature versions. They compare this property with
        // their node name, reject the mismatch and print the value, which is the remedy.
        identity.setProperty(NODE, "(start a newer version)");
        identity.setProperty(CLUSTER, cluster.toString());
        identity.setProperty(LEVEL, level.toString());
        writeIdentity();
    }

    Path store() {
        return store(root);
    }

    Path raft() {
        return raft(root);
    }

    /// The file that [DelayProbes] syncs to measure the disk's latency. Its content is never used.
    Path syncProbe() {
        return root.resolve("sync-probe");
    }

    /// A number persisted by an earlier run, such as a port.
    Optional<Integer> remembered(String name) {
        return Optional.ofNullable(identity.getProperty(name)).map(Integer::parseInt);
    }

    void remember(String name, int value) {
        String text = Integer.toString(value);
        if (!text.equals(identity.setProperty(name, text))) {
            writeIdentity();
        }
    }

    private void writeIdentity() {
        try {
            write(root.resolve(IDENTITY), identity);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the identity in " + root, e);
        }
    }

    @Override
    public Optional<byte[]> read(String file) {
        try {
            Path path = root.resolve(file);
            return Files.exists(path) ? Optional.of(Files.readAllBytes(path)) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + " in " + root, e);
        }
    }

    @Override
    public void write(String file, byte[] bytes) {
        try {
            DurableFiles.replace(root.resolve(file), ByteBuffer.wrap(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + " in " + root, e);
        }
    }

    private static void write(Path file, Properties properties) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : properties.stringPropertyNames().stream().sorted().toList()) {
            text.append(name).append('=').append(properties.getProperty(name)).append('\n');
        }
        DurableFiles.replace(file, StandardCharsets.UTF_8.encode(text.toString()));
    }

    private static Path store(Path root) {
        return root.resolve("store");
    }

    private static Path raft(Path root) {
        return root.resolve("raft");
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unlock the data directory " + root, e);
        }
    }
}
