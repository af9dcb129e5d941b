package io.kvasir.runtime.config;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// A server's own settings, overridden by those of the cluster's that it has applied. A value that
/// it cannot apply is reported, and neither stops the server nor holds up other values.
///
/// @param <C> the server's configuration
public final class AppliedSettings<C> {
    private final String role;
    private final Settings own;
    private final Function<Settings, C> parse;
    private volatile Map<String, String> inForce = Map.of();
    private volatile C current;

    /// The settings that [#current] was parsed from.
    private Settings inUse;

    public AppliedSettings(String role, Settings own, Function<Settings, C> parse) {
        this.role = role;
        this.own = own;
        this.parse = parse;
        this.inUse = own.overriddenBy(Map.of());
        this.current = parse.apply(inUse);
    }

    public C current() {
        return current;
    }

    public boolean hasApplied(ClusterSetting setting, ConfigDocument wanted) {
        return Objects.equals(inForce.get(setting.key()), wanted.getValuesMap().get(setting.key()));
    }

    /// Removes the overridden settings from a self-check, because the servers' own values of them
    /// may differ.
    public void check(SelfCheck.Builder check) {
        inForce.keySet().forEach(check::removeSettings);
    }

    /// Returns the configuration that these values would give, without applying it.
    ///
    /// @throws InvalidArgumentException if one is invalid
    public C preview(Map<String, String> values) {
        try {
            return parse.apply(own.overriddenBy(values));
        } catch (SettingsException | IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    /// Applies the settings that need a restart. Call it before the server is built, and [#update]
    /// before it serves.
    public C atStart(ConfigDocument wanted) {
        var _ = apply(wanted, true, _ -> {});
        return current;
    }

    /// Applies the other settings, and retries those that failed before.
    ///
    /// @param server changes the running server, or throws without an effect
    public DocumentState update(ConfigDocument wanted, Consumer<C> server) {
        return apply(wanted, false, server);
    }

    private synchronized DocumentState apply(
            ConfigDocument wanted, boolean isStarting, Consumer<C> server) {
        List<String> problems = new ArrayList<>();
        for (ClusterSetting setting : ClusterSetting.values()) {
            String key = setting.key();
            String value = wanted.getValuesMap().get(key);
            if (!setting.roles().contains(role) || Objects.equals(value, inForce.get(key))) {
                continue;
            }
            Map<String, String> next = new HashMap<>(inForce);
            next.compute(key, (_, _) -> value);
            try {
                Settings settings = own.overriddenBy(next);
                C config = parse.apply(settings);
                if (setting.needsRestart() == isStarting
                        || (setting.needsRestart() && hasValueInUse(settings, key))) {
                    server.accept(config);
                    current = config;
                    inUse = settings;
                    inForce = Map.copyOf(next);
                    ProcessRecord.addSettings(role, settings);
                } else {
                    problems.add(key + " needs a restart");
                }
            } catch (RuntimeException e) {
                problems.add("cannot apply " + key + ": " + e.getMessage());
            }
        }
        return DocumentState.newBuilder()
                .setVersion(wanted.getVersion())
                .setProblem(String.join("; ", problems))
                .build();
    }

    /// A value that the server already runs with needs no restart.
    private boolean hasValueInUse(Settings parsed, String key) {
        return value(parsed, key).filter(value(inUse, key).orElse("")::equals).isPresent();
    }

    private static Optional<String> value(Settings parsed, String key) {
        return parsed.described().stream()
                .filter(each -> each.key().equals(key))
                .map(Settings.Described::value)
                .findFirst();
    }
}
