package io.kvasir.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.kvasir.files.DurableFiles;
import io.kvasir.machine.takeover.TakeOverRequest;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The file through which `kvasir machine take-over` asks its machine for a new control plane, and
/// in which it remembers the lost machines and the required users until it has finished.
///
/// The command may run as root, and the machine may be running. The command therefore changes no
/// other file, and leaves the rest to the machine's own process ([TakeOverRestart]).
///
/// It locks two bytes of the file. The first keeps a second operator out. The second makes the
/// request valid, so that a machine never acts on that of a command which has ended: the lost
/// machines may have been repaired since.
///
/// A process loses its locks when it closes any channel of the file, so the command reads it only
/// through this object.
public final class TakeOverFile implements AutoCloseable {
    static final String NAME = "take-over";
    private static final long COMMAND_BYTE = 0;
    private static final long REQUEST_BYTE = 1;
    private static final int BYTES_MAX = 64 << 10;
    private static final Duration FRESH_MAX = Duration.ofDays(1);

    private final MachineDirectory directory;
    private final FileChannel channel;
    private boolean hasWritten;
    private @Nullable FileLock validity;

    private TakeOverFile(MachineDirectory directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /// @throws InvalidArgumentException if another command has it
    public static TakeOverFile lock(MachineDirectory directory) throws IOException {
        Path path = directory.file(NAME);
        FileChannel channel = FileChannel.open(path, CREATE, READ, WRITE, NOFOLLOW_LINKS);
        if (channel.tryLock(COMMAND_BYTE, 1, false) == null || !Files.exists(path)) {
            channel.close();
            throw new InvalidArgumentException(
                    "another `kvasir machine take-over --apply` is running on this machine");
        }
        Files.getFileAttributeView(path, FileOwnerAttributeView.class, NOFOLLOW_LINKS)
                .setOwner(Files.getOwner(directory.file(MachineDirectory.KEY)));
        return new TakeOverFile(directory, channel);
    }

    /// The request of a command that has not finished, for a process without the lock.
    public static Optional<TakeOverRequest> unfinished(MachineDirectory directory)
            throws IOException {
        try (FileChannel channel = FileChannel.open(directory.file(NAME))) {
            return parse(channel);
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /// Whether the file's command ended so long ago that it says nothing about who has survived. A
    /// date far in the future counts too, because the clock may have been corrected since.
    public static boolean isOutdated(MachineDirectory directory, Instant now) throws IOException {
        try {
            Instant written = Files.getLastModifiedTime(directory.file(NAME)).toInstant();
            return Duration.between(written, now).abs().compareTo(FRESH_MAX) > 0;
        } catch (NoSuchFileException none) {
            return false;
        }
    }

    /// The request for which a command is waiting now.
    static Optional<TakeOverRequest> pending(MachineDirectory directory) {
        if (!directory.has(NAME)) {
            return Optional.empty();
        }
        try (FileChannel channel = FileChannel.open(directory.file(NAME))) {
            return isValid(channel)
                    ? parse(channel)
                            .filter(each -> each.failure().isEmpty())
                            .filter(each -> each.recovery() == directory.members().getRecovery())
                    : Optional.empty();
        } catch (IOException notHandedOver) {
            return Optional.empty();
        }
    }

    private static boolean isValid(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(REQUEST_BYTE, 1, true) == null;
        } catch (OverlappingFileLockException inThisProcess) {
            return true;
        }
    }

    static void reject(MachineDirectory directory, String reason) throws IOException {
        Files.writeString(directory.file(NAME), reason + "\n", APPEND);
    }

    /// The lines are the recovery with any version of the users, the lost machines, the followed
    /// one, and the failure.
    private static Optional<TakeOverRequest> parse(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
        channel.read(bytes, 0);
        String[] lines = UTF_8.decode(bytes.flip()).toString().split("\n", 4);
        if (lines.length < 4 || !lines[0].matches("[0-9a-f]{1,16}( [0-9a-f]{1,16})?")) {
            return Optional.empty();
        }
        String[] numbers = (lines[0] + " 0").split(" ", 3);
        return Optional.of(
                new TakeOverRequest(
                        Long.parseUnsignedLong(numbers[0], 16),
                        lines[1].isEmpty() ? List.of() : List.of(lines[1].split(" ")),
                        Long.parseUnsignedLong(numbers[1], 16),
                        Optional.of(lines[2]).filter(id -> !id.isEmpty()),
                        Optional.of(lines[3]).filter(text -> !text.isEmpty())));
    }

    /// The request, if this command has stored it.
    public Optional<TakeOverRequest> own() throws IOException {
        return hasWritten ? read() : Optional.empty();
    }

    public Optional<TakeOverRequest> read() throws IOException {
        return parse(channel);
    }

    /// Stores a request, which is not valid yet.
    public void write(List<String> lost, long usersVersion, Optional<String> followed)
            throws IOException {
        String text =
                "%x%s\n%s\n%s\n"
                        .formatted(
                                directory.members().getRecovery(),
                                usersVersion == 0 ? "" : " " + Long.toHexString(usersVersion),
                                String.join(" ", lost),
                                followed.orElse(""));
        channel.truncate(0);
        for (ByteBuffer bytes = UTF_8.encode(text); bytes.hasRemaining(); ) {
            channel.write(bytes, bytes.position());
        }
        channel.force(true);
        DurableFiles.syncDirectory(directory.path());
        hasWritten = true;
    }

    /// The machine acts on the stored request only while it is valid.
    public void setValid(boolean isValid) throws IOException {
        if (isValid && validity == null) {
            validity = channel.lock(REQUEST_BYTE, 1, false);
        } else if (!isValid && validity != null) {
            validity.release();
            validity = null;
        }
    }

    /// Records that no take-over is in progress.
    public void clear() throws IOException {
        channel.truncate(0);
    }

    /// Renews the date of the request that this command has stored. A command can wait for a day
    /// and then be killed, and its repetition must not find the file [outdated][#isOutdated].
    public void touch() throws IOException {
        // Setting the date would open the file again, and so release the locks.
        ByteBuffer first = ByteBuffer.allocate(1);
        if (hasWritten && channel.read(first, 0) == 1) {
            channel.write(first.flip(), 0);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            if (channel.size() == 0) {
                directory.delete(NAME);
            }
        }
    }
}
