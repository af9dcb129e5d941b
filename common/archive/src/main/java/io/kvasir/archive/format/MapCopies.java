package io.kvasir.archive.format;

import io.kvasir.proto.v1.MapUpdate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The copies of clusters' partition maps in an archive, from which lost control planes are
/// rebuilt. A copy of a later history is newer than any of an earlier one, whatever its version.
public final class MapCopies {
    public static final String ROOT = "maps/";
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}/" + CopyNames.NAME);

    private MapCopies() {}

    /// Stores a full map, and deletes the oldest copies of its history.
    public static void write(BackupStore archive, long history, MapUpdate map) {
        CopyNames names = names(archive, map.getCluster());
        archive.put(names.name(history, map.getVersion()), map);
        names.deleteOldest(history);
    }

    public static List<Long> clusters(BackupStore archive) {
        return archive.list(ROOT).stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> HexFormat.fromHexDigitsToLong(name, 0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    public static Optional<MapUpdate> newest(BackupStore archive, long cluster) {
        return newest(archive, cluster, Long.MAX_VALUE);
    }

    /// Like [#newest], but throws [CorruptArchiveException] unless a holder of the first key wrote
    /// it.
    public static Optional<MapUpdate> newestAuthentic(BackupStore archive, long cluster) {
        return names(archive, cluster)
                .newest(Long.MAX_VALUE, name -> archive.getCurrent(name, MapUpdate.parser()));
    }

    /// Returns the last map of each history before this one, unless it is unreadable.
    public static List<MapUpdate> abandoned(BackupStore archive, long cluster, long history) {
        return names(archive, cluster).histories().stream()
                .filter(earlier -> earlier < history)
                .flatMap(earlier -> readable(archive, cluster, earlier).stream())
                .toList();
    }

    private static Optional<MapUpdate> readable(BackupStore archive, long cluster, long history) {
        try {
            return newest(archive, cluster, history);
        } catch (CorruptArchiveException _) {
            return Optional.empty();
        }
    }

    /// Returns the history of the newest copy.
    public static Optional<Long> history(BackupStore archive, long cluster) {
        return names(archive, cluster).histories().stream().findFirst();
    }

    public static void deleteAbandoned(BackupStore archive, long cluster, long history) {
        names(archive, cluster).deleteBefore(history);
    }

    private static Optional<MapUpdate> newest(BackupStore archive, long cluster, long historyMax) {
        return names(archive, cluster)
                .newest(historyMax, name -> archive.get(name, MapUpdate.parser()));
    }

    private static CopyNames names(BackupStore archive, long cluster) {
        return new CopyNames(archive, directory(cluster));
    }

    static String directory(long cluster) {
        return ROOT + BackupStore.hex(cluster) + "/";
    }
}
