package io.kvasir.archive.format;

import io.kvasir.proto.v1.MapUpdate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The copies of clusters' partition maps in an archive, from which lost control planes are
/// rebuilt.
public final class MapCopies {
    public static final String ROOT = "maps/";
    private static final Pattern NAME = Pattern.compile("maps/[0-9a-f]{16}/[0-9a-f]{16}");
    private static final int COPIES_MAX = 3;

    private MapCopies() {}

    /// Stores a full map, and deletes its cluster's oldest copies.
    public static void write(BackupStore archive, MapUpdate map) {
        archive.put(directory(map.getCluster()) + BackupStore.hex(map.getVersion()), map);
        names(archive, directory(map.getCluster())).reversed().stream()
                .skip(COPIES_MAX)
                .forEach(archive::delete);
    }

    public static List<Long> clusters(BackupStore archive) {
        return names(archive, ROOT).stream()
                .map(name ->
                        HexFormat.fromHexDigitsToLong(name, ROOT.length(), name.lastIndexOf('/')))
                .distinct()
                .toList();
    }

    public static Optional<MapUpdate> newest(BackupStore archive, long cluster) {
        return newestName(archive, cluster).map(name -> archive.get(name, MapUpdate.parser()));
    }

    /// Like [#newest], but throws [CorruptArchiveException] unless a holder of a key wrote it.
    public static Optional<MapUpdate> newestAuthentic(BackupStore archive, long cluster) {
        return newestName(archive, cluster)
                .map(name -> archive.getAuthentic(name, MapUpdate.parser()));
    }

    private static Optional<String> newestName(BackupStore archive, long cluster) {
        return names(archive, directory(cluster)).reversed().stream().findFirst();
    }

    private static List<String> names(BackupStore archive, String directory) {
        return archive.list(directory).stream()
                .map(name -> directory + name)
                .filter(NAME.asMatchPredicate())
                .toList();
    }

    static String directory(long cluster) {
        return ROOT + BackupStore.hex(cluster) + "/";
    }
}
