package io.kvasir.replication.search;

import io.kvasir.files.DiskProbe;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// A model of what a disk has not synced, and what a power cut may therefore undo.
///
/// A file keeps the bytes that it had at its last sync, and any prefix of the rest. A directory
/// returns to any listing that it has had since its last sync, which undoes its latest creations,
/// renames and deletions. Each file and each directory does so independently of all others. A crash
/// of the process undoes nothing, and syncs nothing.
///
/// A hard link outside the server's directory keeps each file that a listing names. That link is
/// also the file's identity, which a rename does not change.
final class PageCache {
    /// Stands for a subdirectory in a listing.
    private static final Path DIRECTORY = Path.of("");

    private record Listing(long number, Map<String, Path> files) {}

    private final Path links;
    private final SyncedRecords records;
    private final Map<Object, Path> linksByInode = new HashMap<>();
    private final Map<Path, Long> syncedBytes = new HashMap<>();

    /// The listings of each directory, in order. The first is durable.
    private final Map<Path, List<Listing>> listings = new HashMap<>();

    /// The effect of the sync that each thread is in.
    private final Map<Thread, Effect> syncing = new HashMap<>();

    private long lastNumber;

    private interface Effect {
        void run() throws IOException;
    }

    /// @param links a directory for this object's use, on the same file system
    PageCache(Path links, SyncedRecords records) throws IOException {
        this.links = Files.createDirectories(links);
        this.records = records;
    }

    synchronized void reached(DiskProbe step, Path path) throws IOException {
        try {
            switch (step) {
                case CHANGING -> changing(path);
                case SYNCING -> {
                    syncing.remove(Thread.currentThread());
                    syncing.put(
                            Thread.currentThread(),
                            Files.isDirectory(path) ? directorySync(path) : fileSync(path));
                }
                case SYNCED -> {
                    Effect effect = syncing.remove(Thread.currentThread());
                    if (effect != null) {
                        effect.run();
                    }
                }
            }
        } catch (NoSuchFileException removed) {
            // The group is being deleted.
        }
    }

    private void changing(Path file) throws IOException {
        // Appends are frequent, and change no name.
        if (!SyncedRecords.isAppendedTo(file)) {
            var _ = observe(file.getParent());
        }
        if (Files.exists(file)) {
            Path link = link(file);
            syncedBytes.computeIfPresent(
                    link, (_, synced) -> Math.min(synced, link.toFile().length()));
        }
    }

    private Effect fileSync(Path file) throws IOException {
        Path link = link(file);
        long bytes = Files.size(link);
        return () -> {
            syncedBytes.put(link, bytes);
            records.syncedContent(file, link, bytes);
        };
    }

    private Effect directorySync(Path directory) throws IOException {
        Listing synced = observe(directory);
        return () -> {
            List<Listing> all = listings.getOrDefault(directory, new ArrayList<>());
            List<Listing> earlier = all.stream().filter(e -> e.number() < synced.number()).toList();
            all.removeAll(earlier);
            earlier.forEach(each -> forgetDeleted(directory, each, synced));
            for (var file : synced.files().entrySet()) {
                if (file.getKey().equals(SyncedRecords.VOTE) && isSynced(file.getValue())) {
                    records.syncedVote(directory, file.getValue());
                }
            }
        };
    }

    /// A later subdirectory of the same name is another one.
    private void forgetDeleted(Path directory, Listing before, Listing after) {
        before.files()
                .forEach((name, link) -> {
                    if (link.equals(DIRECTORY) && !after.files().containsKey(name)) {
                        listings.keySet().removeIf(e -> e.startsWith(directory.resolve(name)));
                    }
                });
    }

    private boolean isSynced(Path link) throws IOException {
        return syncedBytes.getOrDefault(link, 0L) >= Files.size(link);
    }

    private Listing observe(Path directory) throws IOException {
        Map<String, Path> files = list(directory);
        List<Listing> all =
                listings.computeIfAbsent(
                        directory, _ -> new ArrayList<>(List.of(new Listing(0, Map.of()))));
        if (!all.getLast().files().equals(files)) {
            all.add(new Listing(++lastNumber, files));
        }
        return all.getLast();
    }

    /// Begins again if another thread renames or deletes a file meanwhile.
    private Map<String, Path> list(Path directory) throws IOException {
        while (true) {
            List<Path> names;
            try (Stream<Path> all = Files.list(directory)) {
                names = all.toList();
            }
            try {
                Map<String, Path> files = new HashMap<>();
                for (Path file : names) {
                    files.put(file.getFileName().toString(), link(file));
                }
                return files;
            } catch (NoSuchFileException changed) {
                // The next listing has the change.
            }
        }
    }

    private Path link(Path file) throws IOException {
        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
        if (attributes.isDirectory()) {
            return DIRECTORY;
        }
        Path known = linksByInode.get(attributes.fileKey());
        if (known != null) {
            return known;
        }
        // The name may refer to another file by now.
        Path link = Files.createLink(links.resolve(Long.toString(++lastNumber)), file);
        Object inode = Files.readAttributes(link, BasicFileAttributes.class).fileKey();
        return linksByInode.computeIfAbsent(inode, _ -> link);
    }

    /// The file that a power cut cannot take from a name; empty if there is none.
    synchronized Optional<Path> synced(Path file) {
        return Optional.ofNullable(listings.get(file.getParent()))
                .map(all -> all.getFirst().files().get(file.getFileName().toString()));
    }

    /// Takes all that is below a directory as durable.
    synchronized void syncAll(Path directory) throws IOException {
        Map<String, Path> files = list(directory);
        listings.put(directory, new ArrayList<>(List.of(new Listing(0, files))));
        for (var file : files.entrySet()) {
            if (file.getValue().equals(DIRECTORY)) {
                syncAll(directory.resolve(file.getKey()));
            } else {
                syncedBytes.put(file.getValue(), Files.size(file.getValue()));
            }
        }
    }

    /// Undoes some of what is not synced below a directory. The rest is durable afterwards.
    synchronized void cutPower(Path directory) throws IOException {
        undo(directory);
        listings.clear();
        syncAll(directory);
    }

    private void undo(Path directory) throws IOException {
        Map<String, Path> now = observe(directory).files();
        List<Listing> all = listings.get(directory);
        var random = ThreadLocalRandom.current();
        var kept = all.get(random.nextBoolean() ? 0 : random.nextInt(all.size())).files();
        if (!kept.equals(now)) {
            Journal.count("directories undone by a power cut");
        }
        for (var file : now.entrySet()) {
            if (!file.getValue().equals(kept.get(file.getKey()))) {
                Search.delete(directory.resolve(file.getKey()));
            }
        }
        for (var file : kept.entrySet()) {
            Path path = directory.resolve(file.getKey());
            if (file.getValue().equals(DIRECTORY)) {
                undo(Files.createDirectories(path));
            } else {
                if (!Files.exists(path)) {
                    Files.copy(file.getValue(), path);
                }
                loseUnsynced(path, syncedBytes.getOrDefault(file.getValue(), 0L));
            }
        }
    }

    private static void loseUnsynced(Path file, long synced) throws IOException {
        long size = Files.size(file);
        if (size > synced && !SyncedRecords.isFormatted(file)) {
            long part = ThreadLocalRandom.current().nextLong(synced, size);
            try (var content = new RandomAccessFile(file.toFile(), "rw")) {
                content.setLength(
                        List.of(synced, part, size).get(ThreadLocalRandom.current().nextInt(3)));
            }
        }
    }
}
