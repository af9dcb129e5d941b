package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.lifecycle.Polling;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Loop-mounted ext4 file systems, one per storage node, that can be filled, made to fail, and
/// subjected to power cuts.
public final class LoopDisks implements AutoCloseable {
    private static final long DISK_BYTES = 1L << 30;
    private static final long PROBE_BYTES = 4L << 20;
    private static final int BLOCK_BYTES = 4096;
    private static final Pattern FREE_BLOCK = Pattern.compile("Free blocks found: (\\d+)");
    private static final Duration RELEASE_MAX = Duration.ofSeconds(20);
    private static final Duration RELEASE_POLL = Duration.ofMillis(100);
    private static final int FILL_BYTES = 1 << 20;
    private static final String FILLER = "filler";

    /// The name of the disk image in a node's directory.
    static final String IMAGE = "disk.ext4";

    private static final Path THROTTLES = Path.of("/sys/fs/cgroup/blkio");

    private final MountNamespace space;
    private final Map<String, Path> images = new LinkedHashMap<>();

    /// The disk offset at which file contents start, by node. The file system's journal and
    /// metadata tables precede it.
    private final Map<String, Long> contents = new LinkedHashMap<>();

    /// The mount point inside the namespace, by node.
    private final Map<String, Path> mounts = new LinkedHashMap<>();

    private LoopDisks(MountNamespace space) {
        this.space = space;
    }

    /// The missing prerequisite, if any.
    public static Optional<String> missing() {
        if (!Shell.isRoot()) {
            return Optional.of("only root can mount disks");
        }
        for (String command :
                List.of(
                        "losetup",
                        "mkfs.ext4",
                        "debugfs",
                        "mount",
                        "umount",
                        "e2fsck",
                        "fsfreeze")) {
            if (!Shell.has(command)) {
                return Optional.of(
                        "the command "
                                + command
                                + " is missing (Debian: e2fsprogs, mount,"
                                + " util-linux)");
            }
        }
        return MountNamespace.missing().or(() -> Probe.UNAVAILABLE_REASON);
    }

    /// A one-time check: in a container, even root may lack the permission.
    private static final class Probe {
        private static final Optional<String> UNAVAILABLE_REASON = unavailableReason();

        private static Optional<String> unavailableReason() {
            if (!Files.exists(Path.of("/dev/loop-control"))) {
                return Optional.of("this system has no loop devices");
            }
            try {
                Path image = Files.createTempFile("kvasir-probe-", ".ext4");
                Path mounted = Files.createTempDirectory("kvasir-probe-");
                try {
                    return unavailableReason(image, mounted);
                } finally {
                    Files.delete(image);
                    Files.delete(mounted);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static Optional<String> unavailableReason(Path image, Path mounted)
                throws IOException {
            try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
                file.setLength(PROBE_BYTES);
            }
            Shell.run("mkfs.ext4", "-q", "-F", image.toString());
            try (MountNamespace space = MountNamespace.open(mounted)) {
                Optional<String> unavailableReason =
                        space.unavailableReason(
                                "mount", "-o", "loop", image.toString(), mounted.toString());
                if (unavailableReason.isEmpty()) {
                    space.run("umount", mounted.toString());
                }
                return unavailableReason;
            }
        }
    }

    /// Creates and mounts a disk for each node, before the nodes start.
    ///
    /// @param space the namespace in which the nodes will run
    static LoopDisks mounted(List<ServerProcess> nodes, MountNamespace space) {
        LoopDisks disks = new LoopDisks(space);
        try {
            for (ServerProcess node : nodes) {
                disks.make(node);
            }
            return disks;
        } catch (RuntimeException | IOException e) {
            disks.close();
            throw e instanceof RuntimeException failure
                    ? failure
                    : new UncheckedIOException((IOException) e);
        }
    }

    private void make(ServerProcess node) throws IOException {
        Path image = node.data().resolveSibling(IMAGE);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(DISK_BYTES);
        }
        images.put(node.name(), image);
        Shell.run(
                "mkfs.ext4",
                "-q",
                "-F",
                "-b",
                Integer.toString(BLOCK_BYTES),
                "-E",
                "packed_meta_blocks=1",
                image.toString());
        contents.put(node.name(), BLOCK_BYTES * firstFreeBlock(image));
        Files.createDirectories(node.data());
        mount(node.name(), node.data());
        Files.deleteIfExists(directory(node).resolve("lost+found"));
    }

    private static long firstFreeBlock(Path image) {
        Matcher free = FREE_BLOCK.matcher(Shell.run("debugfs", "-R", "ffb 1", image.toString()));
        if (!free.find()) {
            throw new IllegalStateException(image + " has no free block");
        }
        return Long.parseLong(free.group(1));
    }

    private void mount(String node, Path directory) {
        space.run(
                "mount",
                "-o",
                "loop,errors=remount-ro",
                String.valueOf(images.get(node)),
                directory.toString());
        mounts.put(node, directory);
    }

    private Path mount(ServerProcess node) {
        Path directory = mounts.get(node.name());
        if (directory == null) {
            throw new IllegalArgumentException(node.name() + " has no loop disk");
        }
        return directory;
    }

    /// The path of the node's disk as seen from this process.
    private Path directory(ServerProcess node) {
        return space.reached(mount(node));
    }

    /// Discards unsynced data and fails all further I/O.
    public void cutPower(ServerProcess node) throws IOException {
        FileSystemShutdown.now(directory(node));
    }

    /// Fails all disk reads and writes of file contents; only the page cache remains readable. The
    /// file system itself sees no error.
    public void failContent(ServerProcess node) throws IOException {
        LoopDevice.show(device(node), Objects.requireNonNull(contents.get(node.name())));
    }

    /// Triggers writeback of the files' dirty pages, as the kernel does periodically. A writeback
    /// that must update file system metadata blocks until the disk works again.
    ///
    /// @return the number of files whose writeback has failed so far
    public static long writeBack(List<Path> files, Duration timeout) throws InterruptedException {
        AtomicLong failed = new AtomicLong();
        Thread writer =
                Thread.ofPlatform()
                        .daemon()
                        .name("write-back")
                        .start(() ->
                                files.stream()
                                        .filter(file -> !isWrittenBack(file))
                                        .forEach(_ -> failed.incrementAndGet()));
        writer.join(timeout);
        return failed.get();
    }

    /// Lists all of the node's log files. Their directories are unreadable while the disk fails.
    public List<Path> logFiles(ServerProcess node) throws IOException {
        try (Stream<Path> all =
                Files.walk(directory(node).resolve(node.isMachine() ? "node/raft" : "raft"))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static boolean isWrittenBack(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(false);
            return true;
        } catch (NoSuchFileException e) {
            return true; // It was deleted meanwhile.
        } catch (IOException e) {
            return false;
        }
    }

    /// Restores the disk. Data that failed to be written exists only in the page cache, which
    /// treats it as written.
    public void mendContent(ServerProcess node) throws IOException {
        LoopDevice.show(device(node), 0);
    }

    public boolean hasUnreadableFile(ServerProcess node) {
        String readAll = "find \"$0\" -type f -exec cat {} + >/dev/null";
        return space.unavailableReason("sh", "-c", readAll, mount(node).toString()).isPresent();
    }

    /// Triggers a file system error, which makes the file system read-only.
    public void breakDown(ServerProcess node) throws IOException {
        Files.writeString(
                Path.of("/sys/fs/ext4", device(node).getFileName().toString(), "trigger_fs_error"),
                "broken for a test\n");
    }

    /// Makes the disk usable again after a power cut or a file system error. It must not be in use.
    public void remount(ServerProcess node) throws IOException {
        Path directory = mount(node);
        // A killed process's open files are released shortly after it exits.
        awaitRelease(() -> space.unavailableReason("umount", directory.toString()));
        mounts.remove(node.name());
        // So is a container's copy of the mount, which does not prevent the unmount. Until then,
        // e2fsck would corrupt the file system, and a new mount would reuse the failed one.
        awaitRelease(() ->
                attached(node)
                        .map(device -> node.name() + "'s disk " + device + " is still in use"));
        // 1: errors were corrected.
        Shell.run(
                "/bin/sh", "-c", "e2fsck -p -f '" + images.get(node.name()) + "' || [ $? -eq 1 ]");
        mount(node.name(), directory);
    }

    private static void awaitRelease(Supplier<Optional<String>> obstacle) {
        if (!Polling.until(() -> obstacle.get().isEmpty(), RELEASE_POLL, RELEASE_MAX)) {
            obstacle.get()
                    .ifPresent(reason -> {
                        throw new IllegalStateException(reason);
                    });
        }
    }

    /// Freezes the disk. Writers block, and cannot be killed, until it is thawed.
    public void freeze(ServerProcess node) {
        space.run("fsfreeze", "--freeze", mount(node).toString());
    }

    /// Safe to call if the disk is not frozen.
    public void thaw(ServerProcess node) {
        thaw(mount(node));
    }

    /// Thaws all disks.
    void thawAll() {
        mounts.values().forEach(this::thaw);
    }

    private void thaw(Path directory) {
        var _ = space.unavailableReason("fsfreeze", "--unfreeze", directory.toString());
    }

    /// @return the number of bytes written until the disk was full
    public long fill(ServerProcess node) throws IOException {
        Path filler = directory(node).resolve(FILLER);
        // A large write fails while a few blocks are free, and a small file would still fit.
        return appendUntilFull(filler, FILL_BYTES) + appendUntilFull(filler, BLOCK_BYTES);
    }

    private static long appendUntilFull(Path file, int bytesPerWrite) {
        byte[] bytes = new byte[bytesPerWrite];
        long written = 0;
        try (OutputStream out =
                Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (written < DISK_BYTES) {
                out.write(bytes);
                written += bytes.length;
            }
        } catch (IOException e) {
            // Full.
        }
        return written;
    }

    public void free(ServerProcess node) throws IOException {
        Files.deleteIfExists(directory(node).resolve(FILLER));
    }

    /// The reason why disks cannot be throttled here; empty if they can.
    public static Optional<String> whyNotThrottled() {
        return Files.exists(THROTTLES.resolve("blkio.throttle.write_iops_device"))
                ? Optional.empty()
                : Optional.of("this system has no control group that limits writes to a disk");
    }

    /// Limits the node's disk writes per second.
    public void throttle(ServerProcess node, int writesPerSecond) throws IOException {
        Path group = THROTTLES.resolve(CpuQuota.GROUP_PREFIX + node.name());
        Files.createDirectories(group);
        String number = Shell.run("lsblk", "-n", "-d", "-o", "MAJ:MIN", device(node).toString());
        Files.writeString(
                group.resolve("blkio.throttle.write_iops_device"),
                number.strip() + " " + writesPerSecond);
        Files.writeString(group.resolve("cgroup.procs"), node.pid().orElseThrow().toString());
    }

    public void unthrottle(ServerProcess node) throws IOException {
        Path group = THROTTLES.resolve(CpuQuota.GROUP_PREFIX + node.name());
        if (node.pid().isPresent()) {
            Files.writeString(THROTTLES.resolve("cgroup.procs"), node.pid().get().toString());
        }
        Files.deleteIfExists(group);
    }

    private Path device(ServerProcess node) {
        return attached(node)
                .orElseThrow(() -> new IllegalStateException(node.name() + " has no loop device"));
    }

    /// The kernel detaches a loop device when its last mount is gone.
    private Optional<Path> attached(ServerProcess node) {
        String line = Shell.run("losetup", "-n", "-O", "NAME", "-j", image(node).toString());
        return line.isBlank() ? Optional.empty() : Optional.of(Path.of(line.strip()));
    }

    private Path image(ServerProcess node) {
        Path image = images.get(node.name());
        if (image == null) {
            throw new IllegalArgumentException(node.name() + " has no loop disk");
        }
        return image;
    }

    /// Empties a node's data directory, which may be a mount point.
    static void wipe(Path data) throws IOException {
        if (!Files.exists(data)) {
            return;
        }
        List<Path> content;
        try (Stream<Path> list = Files.list(data)) {
            content = list.toList();
        }
        for (Path each : content) {
            DirectoryContent.delete(each);
        }
    }

    /// Unmounts all disks and removes their images. Idempotent.
    @Override
    public void close() {
        thawAll();
        for (Path directory : mounts.values()) {
            var _ = space.unavailableReason("umount", "-l", directory.toString());
        }
        mounts.clear();
        for (Path image : images.values()) {
            try {
                Files.deleteIfExists(image);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        images.clear();
    }
}
