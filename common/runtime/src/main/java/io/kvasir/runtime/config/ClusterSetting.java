package io.kvasir.runtime.config;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.config.SettingValues.Choice;
import io.kvasir.runtime.config.SettingValues.Count;
import io.kvasir.runtime.config.SettingValues.Flag;
import io.kvasir.runtime.config.SettingValues.Matching;
import io.kvasir.runtime.config.SettingValues.Parsed;
import io.kvasir.runtime.config.SettingValues.Size;
import io.kvasir.runtime.config.SettingValues.Time;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The declaration of each setting that the cluster can hold: its key, its valid values, when it
/// takes effect, and on which servers. None affects how a server reaches the control plane, and
/// each is valid independently of the others.
///
/// To add one, declare it here, and read it through this enum where the server builds its
/// configuration. The commands, the rollout and health then know it, and `ClusterConfigIT` runs a
/// cluster with its [#extremes].
///
/// A server's own value may be outside the cluster's limits where earlier releases allowed that.
public enum ClusterSetting {
    ARCHIVES(new Parsed(List.of(manyArchives(), "a=file:archive")), Effect.AT_ONCE, "router"),
    AUDIT(new Choice(List.of("all", "writes", "off")), Effect.AT_ONCE, "router"),
    AUTOMATIC_BALANCE(new Flag(), Effect.AT_ONCE, "control-plane"),
    AUTOMATIC_MERGE(new Flag(), Effect.AT_ONCE, "control-plane"),
    AUTOMATIC_SPLIT(new Flag(), Effect.AT_ONCE, "control-plane"),
    BACKUP_SCHEDULE(
            new Parsed(List.of("10s=500", "monthly=1,at=23:59", "off")), Effect.AT_ONCE, "router"),
    COPY_RATE(new Size(), Effect.AT_ONCE, "node"),
    DYNAMODB_ACCOUNT(
            new Matching("[0-9]{12}", "12 digits", List.of("0".repeat(12), "9".repeat(12))),
            Effect.AT_RESTART,
            "router"),
    DYNAMODB_REGION(
            new Matching(
                    "[a-z][a-z0-9-]{0,31}",
                    "up to 32 lower-case letters, digits and dashes, such as eu-west-1",
                    List.of("a" + "-".repeat(31), "a")),
            Effect.AT_RESTART,
            "router"),
    ENCRYPTED_VOLUMES(new Flag(), Effect.AT_ONCE, "router"),
    ENFORCE_CAPACITY(
            new Choice(List.of("all", "maximums", "off")), Effect.AT_ONCE, "control-plane"),
    LEADER_LEASES(new Flag(), Effect.AT_RESTART, "node"),
    MERGE_AFTER(Time.ANY, Effect.AT_ONCE, "control-plane"),
    MERGE_SIZE(new Size(), Effect.AT_ONCE, "control-plane"),
    MOVES_MAX(new Count(1, 10_000), Effect.AT_ONCE, "control-plane"),
    REPAIR_AFTER(Time.ANY, Effect.AT_ONCE, "control-plane"),
    SCRUB_PERIOD(Time.ANY, Effect.AT_ONCE, "node"),
    SLOW_REQUEST(new Time(Duration.ofMinutes(1)), Effect.AT_ONCE, "router", "node"),
    SPLIT_READ_UNITS(new Count(1, 1_000_000_000), Effect.AT_ONCE, "control-plane"),
    SPLIT_SETTLE(Time.ANY, Effect.AT_ONCE, "control-plane"),
    SPLIT_SIZE(new Size(), Effect.AT_ONCE, "control-plane"),
    SPLIT_WRITE_UNITS(new Count(1, 1_000_000_000), Effect.AT_ONCE, "control-plane"),
    STALENESS_MAX(Time.ANY, Effect.AT_RESTART, "node"),
    STRICT_ARNS(new Flag(), Effect.AT_RESTART, "router"),
    STRONG_INDEX_READS(new Flag(), Effect.AT_RESTART, "router");

    private static final int VALUE_CHARS_MAX = 8192;

    private enum Effect {
        AT_ONCE,
        AT_RESTART
    }

    @SuppressWarnings("ImmutableEnumChecker") // Records of immutable values.
    private final SettingValues values;

    private final Effect effect;
    private final String key = name().toLowerCase(Locale.ROOT).replace('_', '-');

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
    private final List<String> roles;

    ClusterSetting(SettingValues values, Effect effect, String... roles) {
        this.values = values;
        this.effect = effect;
        this.roles = List.of(roles);
    }

    private static String manyArchives() {
        return IntStream.range(0, 50)
                .mapToObj(i -> "a%d=file:archive/%d".formatted(i, i))
                .collect(Collectors.joining(","));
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
        return key;
    }

    /// The roles of the servers that use it.
    public List<String> roles() {
        return roles;
    }

    public boolean needsRestart() {
        return effect == Effect.AT_RESTART;
    }

    /// The outermost valid values, beginning with the one that makes servers do the most work.
    /// Directories in them are relative.
    public List<String> extremes() {
        return values.extremes();
    }

    public boolean flag(Settings settings, boolean fallback) {
        return settings.flag(key(), fallback);
    }

    public int integer(Settings settings, int fallback) {
        Count range = (Count) values;
        return settings.integer(key(), fallback, range.min(), range.max());
    }

    public Duration duration(Settings settings, Duration fallback) {
        return values.equals(Time.ANY)
                ? settings.duration(key(), fallback)
                : settings.duration(key(), fallback, Duration.ZERO, ((Time) values).max());
    }

    public long bytes(Settings settings, long fallback) {
        return settings.bytes(key(), fallback);
    }

    public String text(Settings settings, String fallback) {
        return settings.text(key(), fallback);
    }

    /// Checks a value for the cluster. Routers and control planes also parse their own settings.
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
            values.check(one, key());
        } catch (SettingsException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }
}
