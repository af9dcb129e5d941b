package io.kvasir.control.state;

import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;

/// The users and shared settings in the cluster state.
///
/// @param recoveredVersion the state's version after its last recovery; 0 if there was none
public record HeldConfig(ConfigDocument users, ConfigDocument settings, long recoveredVersion) {
    public static final HeldConfig NONE =
            new HeldConfig(
                    ConfigDocument.getDefaultInstance(), ConfigDocument.getDefaultInstance(), 0);

    public static HeldConfig of(ClusterConfig wire) {
        return new HeldConfig(wire.getUsers(), wire.getSettings(), 0);
    }

    public ClusterConfig toWire() {
        return ClusterConfig.newBuilder().setUsers(users).setSettings(settings).build();
    }

    HeldConfig recoveredAt(long version) {
        return new HeldConfig(users, settings, version);
    }

    /// Takes the newer of each part.
    HeldConfig merged(HeldConfig other) {
        return new HeldConfig(
                newer(users, other.users),
                newer(settings, other.settings),
                Math.max(recoveredVersion, other.recoveredVersion));
    }

    private static ConfigDocument newer(ConfigDocument one, ConfigDocument other) {
        return other.getVersion() > one.getVersion() ? other : one;
    }

    /// Whether a copy has a version that was lost before the last recovery. A change after the
    /// recovery has a higher version, and so ends this.
    public boolean misses(ConfigDocument own, long copyVersion) {
        return own.getVersion() < copyVersion && copyVersion < recoveredVersion;
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return "users " + users.getVersion() + ", settings " + settings.getVersion();
    }
}
