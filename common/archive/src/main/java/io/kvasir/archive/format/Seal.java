package io.kvasir.archive.format;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.kvasir.archive.store.NoSuchBucketException;
import io.kvasir.proto.internal.v1.SealPage;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The encrypted list of the hashes of the objects that an archive had before it had a key.
///
/// Encryption proves that a holder of the key wrote an object. An unencrypted object proves
/// nothing, so an encrypted archive accepts one only if a seal lists the hash of its name and
/// content. A writer of the archive can delete a seal, but not extend it.
///
/// A seal is a directory of *pages*. Each covers a range of names, and is named after the last, so
/// one listing finds the page of an object, and no reader or writer holds more than a few pages.
/// Every page is true by itself. Those of a stale worker may overlap the others, and the first page
/// at or after a name still covers it.
public final class Seal {
    private static final String ROOT = "seals/";

    /// The directories whose objects have content, in the order of their names.
    private static final List<String> DIRECTORIES =
            List.of("backup-data/", "backups/", MapCopies.ROOT, "recovery/");

    /// Kvasir's names. They have no dots, so a page's name can have those in place of slashes.
    private static final Pattern NAME = Pattern.compile("(?=.{1,200}$)[\\w-]+(/[\\w-]+)+");

    private static final int PAGE_NAMES_MAX = 1000;
    private static final int PAGES_CACHED_MAX = 64;

    /// @param last the last name that was listed
    /// @param objects the number that were sealed
    public record Step(String last, int objects) {}

    private final BackupStore archive;
    private final Cache<String, Set<ByteString>> pages =
            CacheBuilder.newBuilder().maximumSize(PAGES_CACHED_MAX).build();

    Seal(BackupStore archive) {
        this.archive = archive;
    }

    /// Whether an archive has backups or recovery data, and no cluster encrypts there. Otherwise a
    /// router without a key may only have been given none by mistake.
    public static boolean hasBackupsAndNoKey(BackupStore archive) {
        try {
            return Stream.of("backups/", "recovery/")
                            .anyMatch(directory -> !archive.listFirst(directory, 1).isEmpty())
                    && ArchiveMarks.all(archive).stream()
                            .noneMatch(marks -> marks.showKey(marks.list()));
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchBucketException) {
                return false;
            }
            throw e;
        }
    }

    /// Adds a page with the next objects to a seal. Safe to repeat.
    ///
    /// @param after the last name of the previous step; empty for the first
    /// @return empty if no object follows
    public static Optional<Step> extend(BackupStore archive, String id, String after) {
        for (String directory : DIRECTORIES) {
            boolean isBegun = after.startsWith(directory);
            if (isBegun || after.compareTo(directory) < 0) {
                String start = isBegun ? after.substring(directory.length()) : "";
                List<String> names =
                        archive.listAfter(directory, start, PAGE_NAMES_MAX).stream()
                                .map(directory::concat)
                                .toList();
                if (!names.isEmpty()) {
                    return Optional.of(new Step(names.getLast(), write(archive, id, names)));
                }
            }
        }
        return Optional.empty();
    }

    private static int write(BackupStore archive, String id, List<String> listed) {
        List<String> names = listed.stream().filter(NAME.asMatchPredicate()).toList();
        SealPage.Builder page = SealPage.newBuilder();
        Iterator<Optional<ByteString>> hashes = archive.readAhead().map(names, archive::plainHash);
        hashes.forEachRemaining(hash -> hash.ifPresent(page::addHashes));
        if (page.getHashesCount() > 0) {
            // The dash sorts before every other character of a name.
            archive.put(ROOT + id + "/" + flat(names.getLast()) + "-", page.build());
        }
        return page.getHashesCount();
    }

    boolean lists(String name, ByteString hash) {
        if (pages.asMap().values().stream().anyMatch(page -> page.contains(hash))) {
            return true;
        }
        for (String id : archive.directories(ROOT)) {
            String directory = ROOT + id + "/";
            for (String page : archive.listAfter(directory, flat(name), 1)) {
                if (read(directory + page).contains(hash)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// A page that is corrupt, forged, or from a cluster with another key lists nothing.
    private Set<ByteString> read(String name) {
        try {
            Set<ByteString> hashes =
                    Set.copyOf(archive.getAuthentic(name, SealPage.parser()).getHashesList());
            pages.put(name, hashes);
            return hashes;
        } catch (CorruptArchiveException _) {
            return Set.of();
        }
    }

    private static String flat(String name) {
        return name.replace('/', '.');
    }
}
