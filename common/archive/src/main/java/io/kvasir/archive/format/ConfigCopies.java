package io.kvasir.archive.format;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The copies of clusters' users and settings in an encrypted archive.
public final class ConfigCopies {
    public static final String ROOT = MapCopies.ROOT + "config/";

    /// Stands in a copy for the session keys if all were withheld. It is too short to be one.
    public static final String WITHHELD = "withheld";

    public static final String WITHHELD_WARNING =
            "the newest secrets were withheld from the archive; give the users that lack a key a new one with `kvasir user rotate`, and check the console's client secret";

    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{16}");

    private static final Comparator<ClusterConfig> AGE =
            Comparator.<ClusterConfig>comparingLong(copy -> copy.getUsers().getVersion())
                    .thenComparingLong(copy -> copy.getSettings().getVersion());

    private ConfigCopies() {}

    /// Stores a copy, and deletes the oldest ones of its history. Does nothing unless the archive
    /// is encrypted and the cluster holds something, or may have held something before it went
    /// back. The named secrets are left out: they include the archive's next key, which must not be
    /// readable with the present one.
    public static void write(BackupStore archive, long history, ClusterConfig config) {
        long version = config.getUsers().getVersion() + config.getSettings().getVersion();
        if (archive.isEncrypted() && (version > 0 || history > 0)) {
            CopyNames names = names(archive, config.getCluster());
            archive.put(names.name(history, version), config.toBuilder().clearSecrets().build());
            names.deleteOldest(history);
        }
    }

    public static List<Long> clusters(BackupStore archive) {
        return archive.directories(ROOT).stream()
                .filter(NUMBER.asMatchPredicate())
                .map(HexFormat::fromHexDigitsToLong)
                .toList();
    }

    /// Returns the newest copy of the newest history that has one. Versions of different histories
    /// cannot be compared. Roles need a session key, so a random one replaces [#WITHHELD].
    ///
    /// @throws CorruptArchiveException unless a holder of the first key wrote it
    public static Optional<ClusterConfig> newest(BackupStore archive, long cluster) {
        return stored(archive, cluster).map(ConfigCopies::withSessionKey);
    }

    /// Replaces [#WITHHELD] by a random key.
    public static ClusterConfig withSessionKey(ClusterConfig copy) {
        if (!copy.getUsers().hasWithholding()) {
            return copy;
        }
        String key = HexFormat.of().formatHex(ArchiveKeys.generate().toByteArray());
        String text = copy.getUsers().getText().replace(sessionKeys(WITHHELD), sessionKeys(key));
        return copy.toBuilder().setUsers(copy.getUsers().toBuilder().setText(text)).build();
    }

    private static String sessionKeys(String key) {
        return "\"sessionKeys\":[\"" + key + "\"]";
    }

    /// Like [#newest], but returns the copy as it was written.
    public static Optional<ClusterConfig> stored(BackupStore archive, long cluster) {
        return names(archive, cluster)
                .newest(Long.MAX_VALUE, name -> archive.getCurrent(name, ClusterConfig.parser()));
    }

    /// Reads the newest copy with any key, because a lost cluster's is not rewritten after its
    /// successor's rotation.
    static Optional<ClusterConfig> withAnyKey(BackupStore archive, long cluster) {
        return names(archive, cluster)
                .newest(Long.MAX_VALUE, name -> archive.getAuthentic(name, ClusterConfig.parser()));
    }

    /// Replaces the users and the settings by those of the newest copy, if that can be read and has
    /// a higher version of them.
    ///
    /// @return empty if the newest copy is ahead, but has a retired key. It may be forged, so it
    ///   must not be rewritten with the first key. It may be true, so it must not be hidden.
    public static Optional<ClusterConfig> withNewer(BackupStore archive, ClusterConfig config) {
        if (!archive.isEncrypted()) {
            return Optional.of(config);
        }
        long cluster = config.getCluster();
        return readable(() -> stored(archive, cluster))
                .map(archived -> withNewer(archived, config))
                .or(() ->
                        readable(() -> withAnyKey(archive, cluster))
                                        .filter(retired -> AGE.compare(retired, config) > 0)
                                        .isPresent()
                                ? Optional.empty()
                                : Optional.of(config));
    }

    private static Optional<ClusterConfig> readable(Supplier<Optional<ClusterConfig>> read) {
        try {
            return read.get();
        } catch (CorruptArchiveException | InvalidArgumentException _) {
            return Optional.empty();
        }
    }

    /// Replaces the users and the settings by those of another copy that have a higher version.
    public static ClusterConfig withNewer(ClusterConfig archived, ClusterConfig config) {
        ClusterConfig.Builder newer = config.toBuilder();
        if (archived.getUsers().getVersion() > config.getUsers().getVersion()) {
            newer.setUsers(archived.getUsers());
        }
        if (archived.getSettings().getVersion() > config.getSettings().getVersion()) {
            newer.setSettings(archived.getSettings());
        }
        return newer.build();
    }

    /// Returns the history of the newest copy.
    public static Optional<Long> history(BackupStore archive, long cluster) {
        return names(archive, cluster).histories().stream().findFirst();
    }

    /// Returns the last copy of each history before that of [#newest].
    public static List<ClusterConfig> abandoned(BackupStore archive, long cluster) {
        CopyNames names = names(archive, cluster);
        return names.histories().stream()
                .skip(1)
                .flatMap(history ->
                        names
                                .newest(
                                        history,
                                        name -> archive.getAuthentic(name, ClusterConfig.parser()))
                                .stream())
                .toList();
    }

    public static void deleteAbandoned(BackupStore archive, long cluster, long history) {
        names(archive, cluster).deleteBefore(history);
    }

    private static CopyNames names(BackupStore archive, long cluster) {
        return new CopyNames(archive, ROOT + BackupStore.hex(cluster) + "/");
    }
}
