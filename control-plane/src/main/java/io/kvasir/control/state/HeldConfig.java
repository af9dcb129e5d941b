package io.kvasir.control.state;

import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;

/// The users, shared settings and named secrets in the cluster state.
///
/// @param recoveredVersion the state's version after its last recovery; 0 if there was none
public record HeldConfig(
        ConfigDocument users,
        ConfigDocument settings,
        ConfigDocument secrets,
        long recoveredVersion) {
    public static final HeldConfig NONE =
            new HeldConfig(
                    ConfigDocument.getDefaultInstance(),
                    ConfigDocument.getDefaultInstance(),
                    ConfigDocument.getDefaultInstance(),
                    0);

    public static HeldConfig of(ClusterConfig wire) {
        return new HeldConfig(wire.getUsers(), wire.getSettings(), wire.getSecrets(), 0);
    }

    public ClusterConfig toWire() {
        var wire = ClusterConfig.newBuilder().setUsers(users).setSettings(settings);
        return (secrets.getVersion() == 0 ? wire : wire.setSecrets(secrets)).build();
    }

    /// Returns the document that the request replaces.
    public ConfigDocument changedBy(ChangeConfigRequest request) {
        return request.hasUsers() ? users : request.hasSecrets() ? secrets : settings;
    }

    HeldConfig recoveredAt(long version) {
        return new HeldConfig(users, settings, secrets, version);
    }

    /// Takes the newer of each part.
    HeldConfig merged(HeldConfig other) {
        return new HeldConfig(
                newer(users, other.users),
                newer(settings, other.settings),
                newer(secrets, other.secrets),
                Math.max(recoveredVersion, other.recoveredVersion));
    }

    private static ConfigDocument newer(ConfigDocument one, ConfigDocument other) {
        return other.getVersion() > one.getVersion() ? other : one;
    }

    /// Whether a server's copy is newer than the cluster's own document and dates from before the
    /// last recovery, which means that the recovery lost it. Any change after the recovery gives
    /// the document a higher version than such a copy, and the result is then false.
    public boolean misses(ConfigDocument own, long copyVersion) {
        return own.getVersion() < copyVersion && copyVersion < recoveredVersion;
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return "users "
                + users.getVersion()
                + ", settings "
                + settings.getVersion()
                + ", entries "
                + secrets.getVersion();
    }
}
