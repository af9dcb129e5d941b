package io.kvasir.chaos.fault;

import io.kvasir.model.Bytes;
import io.kvasir.runtime.file.DirectoryContent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// An injector of corruption into the files of a stopped node. One kind stays undetected until the
/// file is read.
final class FileCorruption {
    enum Kind {
        TORN_LOG,
        FLIPPED_LOG,
        FLIPPED_JOURNAL,
        LOST_LOG,
        FLIPPED_TABLE
    }

    private static final int CUT_BYTES_MAX = 200;

    /// The number of bytes around a flipped bit that are used to recognize the file later.
    private static final int AROUND_BYTES = 64;

    private final RandomGenerator random;

    /// Bits that were flipped in tables.
    private final List<Flip> flips = new ArrayList<>();

    /// @param around the corrupted bytes starting at `from`
    /// @param whole the original bytes
    private record Flip(Path file, long from, Bytes around, Bytes whole) {}

    FileCorruption(RandomGenerator random) {
        this.random = random;
    }

    /// @return a description of the corruption, or a note that there was nothing to corrupt
    String inflict(Kind kind, Path data) throws IOException {
        List<Path> files =
                switch (kind) {
                    case TORN_LOG, LOST_LOG -> files(data, "glob:**/log_inprogress*");
                    case FLIPPED_LOG -> files(data, "glob:**/log_*");
                    // One of the journal's two files may be empty.
                    case FLIPPED_JOURNAL ->
                            files(data, "glob:**/journal/*").stream()
                                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                                    .stream()
                                    .toList();
                    case FLIPPED_TABLE -> files(data, "glob:**/*.sst");
                };
        if (files.isEmpty()) {
            return "there was no file to damage";
        }
        Path file = files.get(random.nextInt(files.size()));
        String name = data.relativize(file).toString();
        if (kind == Kind.LOST_LOG) {
            Path group =
                    Objects.requireNonNull(Objects.requireNonNull(file.getParent()).getParent());
            DirectoryContent.delete(group);
            return data.relativize(group) + " deleted";
        }
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            long written = written(open);
            if (written == 0) {
                return name + " is empty: left as it is";
            }
            if (kind == Kind.TORN_LOG) {
                long left = Math.max(0, written - 1 - random.nextInt(CUT_BYTES_MAX));
                open.setLength(left);
                return name + " cut from " + written + " to " + left + " bytes";
            }
            long at = random.nextLong(written);
            open.seek(at);
            int before = open.read();
            long from = Math.max(0, at - AROUND_BYTES);
            Bytes whole = read(open, from);
            open.seek(at);
            open.write(before ^ (1 << random.nextInt(Byte.SIZE)));
            if (kind == Kind.FLIPPED_TABLE) {
                flips.add(new Flip(file, from, read(open, from), whole));
            }
            return name + ": a bit flipped in byte " + at + " of " + written;
        }
    }

    /// Reverts the corruption of tables that still exist. It may be undetected so far, in which
    /// case corrupting another replica would leave two corrupt at once.
    void mendTables() throws IOException {
        for (Flip flip : flips) {
            if (!Files.exists(flip.file())) {
                continue;
            }
            try (RandomAccessFile open = new RandomAccessFile(flip.file().toFile(), "rw")) {
                if (read(open, flip.from()).equals(flip.around())) {
                    open.seek(flip.from());
                    open.write(flip.whole().array());
                }
            }
        }
        flips.clear();
    }

    private static Bytes read(RandomAccessFile file, long from) throws IOException {
        byte[] bytes = new byte[Math.clamp(file.length() - from, 0, 2 * AROUND_BYTES)];
        file.seek(from);
        file.readFully(bytes);
        return Bytes.ofOwned(bytes);
    }

    /// The length up to the last non-zero byte, because a log file is longer than its contents.
    private static long written(RandomAccessFile file) throws IOException {
        byte[] all = new byte[(int) Math.min(file.length(), 64 << 20)];
        file.seek(0);
        file.readFully(all);
        int end = all.length;
        while (end > 0 && all[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static List<Path> files(Path directory, String pattern) throws IOException {
        PathMatcher wanted = directory.getFileSystem().getPathMatcher(pattern);
        try (Stream<Path> walk = Files.walk(directory)) {
            return walk.filter(Files::isRegularFile)
                    .filter(wanted::matches)
                    .sorted(Comparator.comparing(Path::toString))
                    .toList();
        }
    }
}
