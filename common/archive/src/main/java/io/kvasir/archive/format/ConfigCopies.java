package io.kvasir.archive.format;

import io.kvasir.proto.internal.v1.ClusterConfig;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The copies of clusters' users and settings in an encrypted archive.
public final class ConfigCopies {
    public static final String ROOT = MapCopies.ROOT + "config/";

    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{16}");
    private static final int COPIES_MAX = 3;

    private ConfigCopies() {}

    /// Stores a copy, and deletes its cluster's oldest ones. Does nothing unless the archive is
    /// encrypted and the cluster holds something. The named secrets are left out: they include the
    /// archive's next key, which must not be readable with the present one.
    public static void write(BackupStore archive, ClusterConfig config) {
        long version = config.getUsers().getVersion() + config.getSettings().getVersion();
        if (archive.isEncrypted() && version > 0) {
            archive.put(
                    directory(config.getCluster()) + BackupStore.hex(version),
                    config.toBuilder().clearSecrets().build());
            newestFirst(archive, config.getCluster()).skip(COPIES_MAX).forEach(archive::delete);
        }
    }

    public static List<Long> clusters(BackupStore archive) {
        return archive.directories(ROOT).stream()
                .filter(NUMBER.asMatchPredicate())
                .map(HexFormat::fromHexDigitsToLong)
                .toList();
    }

    public static Optional<ClusterConfig> newest(BackupStore archive, long cluster) {
        return newestFirst(archive, cluster)
                .findFirst()
                .map(name -> archive.getAuthentic(name, ClusterConfig.parser()));
    }

    private static Stream<String> newestFirst(BackupStore archive, long cluster) {
        return archive.list(directory(cluster)).reversed().stream()
                .filter(NUMBER.asMatchPredicate())
                .map(directory(cluster)::concat);
    }

    private static String directory(long cluster) {
        return ROOT + BackupStore.hex(cluster) + "/";
    }
}
