package io.kvasir.runtime.config;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A setting that the cluster can hold. None affects how a server reaches the control plane, and
/// each is valid independently of the others.
public enum ClusterSetting {
    ARCHIVES(Type.TEXT, Effect.AT_ONCE, "router"),
    AUDIT(Type.TEXT, Effect.AT_ONCE, "router"),
    AUTOMATIC_BALANCE(Type.FLAG, Effect.AT_ONCE, "control-plane"),
    AUTOMATIC_MERGE(Type.FLAG, Effect.AT_ONCE, "control-plane"),
    AUTOMATIC_SPLIT(Type.FLAG, Effect.AT_ONCE, "control-plane"),
    BACKUP_SCHEDULE(Type.TEXT, Effect.AT_ONCE, "router"),
    COPY_RATE(Type.SIZE, Effect.AT_ONCE, "node"),
    DYNAMODB_ACCOUNT(Type.ACCOUNT, Effect.AT_RESTART, "router"),
    DYNAMODB_REGION(Type.REGION, Effect.AT_RESTART, "router"),
    ENCRYPTED_VOLUMES(Type.FLAG, Effect.AT_RESTART, "router"),
    ENFORCE_CAPACITY(Type.TEXT, Effect.AT_ONCE, "control-plane"),
    LEADER_LEASES(Type.FLAG, Effect.AT_RESTART, "node"),
    MERGE_AFTER(Type.DURATION, Effect.AT_ONCE, "control-plane"),
    MERGE_SIZE(Type.SIZE, Effect.AT_ONCE, "control-plane"),
    MOVES_MAX(Type.TEXT, Effect.AT_ONCE, "control-plane"),
    REPAIR_AFTER(Type.DURATION, Effect.AT_ONCE, "control-plane"),
    SCRUB_PERIOD(Type.DURATION, Effect.AT_ONCE, "node"),
    SLOW_REQUEST(Type.DURATION, Effect.AT_ONCE, "router", "node"),
    SPLIT_READ_UNITS(Type.TEXT, Effect.AT_ONCE, "control-plane"),
    SPLIT_SETTLE(Type.DURATION, Effect.AT_ONCE, "control-plane"),
    SPLIT_SIZE(Type.SIZE, Effect.AT_ONCE, "control-plane"),
    SPLIT_WRITE_UNITS(Type.TEXT, Effect.AT_ONCE, "control-plane"),
    STALENESS_MAX(Type.DURATION, Effect.AT_RESTART, "node"),
    STRICT_ARNS(Type.FLAG, Effect.AT_RESTART, "router"),
    STRONG_INDEX_READS(Type.FLAG, Effect.AT_RESTART, "router");

    private static final int VALUE_CHARS_MAX = 8192;
    private static final Duration DURATION_MAX = Duration.ofDays(3650);

    /// A smaller size has probably lost its unit.
    private static final long BYTES_MIN = 64 << 10;

    private static final long BYTES_MAX = 1L << 50;

    private enum Type {
        TEXT,
        FLAG,
        DURATION,
        SIZE,
        ACCOUNT,
        REGION
    }

    private enum Effect {
        AT_ONCE,
        AT_RESTART
    }

    private final Type type;
    private final Effect effect;

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
    private final List<String> roles;

    ClusterSetting(Type type, Effect effect, String... roles) {
        this.type = type;
        this.effect = effect;
        this.roles = List.of(roles);
    }

    /// Reads the setting `cluster-config`.
    ///
    /// @return the server's own settings, if the cluster's are to override them
    public static Optional<Settings> overridable(Settings own) {
        if (!own.flag("cluster-config", false)) {
            return Optional.empty();
        }
        if (!own.text("tls", "off").equals("require")) {
            throw new SettingsException(
                    "cluster-config needs tls: require, because servers exchange the users' secrets");
        }
        return Optional.of(own);
    }

    /// @throws InvalidArgumentException if the cluster cannot hold this setting
    public static ClusterSetting named(String key) {
        return Stream.of(values())
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "'%s' is not a shared setting; those are: %s"
                                        .formatted(
                                                ErrorText.value(key),
                                                Stream.of(values())
                                                        .map(ClusterSetting::key)
                                                        .collect(Collectors.joining(", ")))));
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The roles of the servers that use it.
    public List<String> roles() {
        return roles;
    }

    public boolean needsRestart() {
        return effect == Effect.AT_RESTART;
    }

    /// Checks the form of a value. Routers and control planes also parse their own settings.
    ///
    /// @throws InvalidArgumentException if it is invalid
    public void check(String value) {
        if (value.isBlank() || value.length() > VALUE_CHARS_MAX) {
            throw new InvalidArgumentException(
                    "setting %s must have 1 to %d characters; reset it to remove its value"
                            .formatted(key(), VALUE_CHARS_MAX));
        }
        Settings one =
                Settings.load(Optional.empty(), Map.of(), Map.of())
                        .overriddenBy(Map.of(key(), value));
        try {
            switch (type) {
                case TEXT -> {}
                case FLAG -> one.flag(key(), false);
                case DURATION -> one.duration(key(), Duration.ZERO, Duration.ZERO, DURATION_MAX);
                case SIZE -> {
                    long bytes = one.bytes(key(), 0);
                    require(
                            bytes >= BYTES_MIN && bytes <= BYTES_MAX,
                            value,
                            "from 64KB to 1048576GB");
                }
                case ACCOUNT -> require(value.matches("[0-9]{12}"), value, "12 digits");
                case REGION ->
                        require(
                                value.matches("[a-z][a-z0-9-]{0,31}"),
                                value,
                                "up to 32 lower-case letters, digits and dashes, such as eu-west-1");
            }
        } catch (SettingsException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    private void require(boolean holds, String value, String rule) {
        if (!holds) {
            throw new InvalidArgumentException(
                    "setting %s is '%s'; it must be %s"
                            .formatted(key(), ErrorText.value(value), rule));
        }
    }
}
