package io.kvasir.runtime.config;

import io.kvasir.model.error.ErrorText;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import java.time.Duration;
import java.util.List;

/// The values that the cluster accepts for a [ClusterSetting].
sealed interface SettingValues {
    /// @throws SettingsException if the value of the key is not among them
    void check(Settings given, String key);

    /// The outermost values, beginning with the one that makes servers do the most work.
    List<String> extremes();

    private static void require(boolean holds, Settings given, String key, String rule) {
        if (!holds) {
            throw new SettingsException(
                    "setting %s is '%s'; it must be %s"
                            .formatted(key, ErrorText.value(given.text(key, "")), rule));
        }
    }

    record Flag() implements SettingValues {
        @Override
        public void check(Settings given, String key) {
            var _ = given.flag(key, false);
        }

        /// `true` comes twice, so that a feature also meets the upper ends of its thresholds.
        @Override
        public List<String> extremes() {
            return List.of("true", "true", "false");
        }
    }

    record Count(int min, int max) implements SettingValues {
        @Override
        public void check(Settings given, String key) {
            var _ = given.integer(key, min, min, max);
        }

        @Override
        public List<String> extremes() {
            return List.of(Integer.toString(min), Integer.toString(max));
        }
    }

    /// From zero to `max`.
    record Time(Duration max) implements SettingValues {
        /// Far from an overflow in nanoseconds.
        static final Time ANY = new Time(Duration.ofDays(3650));

        @Override
        public void check(Settings given, String key) {
            var _ = given.duration(key, Duration.ZERO, Duration.ZERO, max);
        }

        /// Zero often switches a feature off, so the shortest time that does not comes first.
        @Override
        public List<String> extremes() {
            return List.of("1ms", max.toSeconds() + "s", "0s");
        }
    }

    record Size() implements SettingValues {
        /// A smaller size has probably lost its unit.
        private static final long BYTES_MIN = 64 << 10;

        private static final long BYTES_MAX = 1L << 50;

        @Override
        public void check(Settings given, String key) {
            long bytes = given.bytes(key, 0);
            require(bytes >= BYTES_MIN && bytes <= BYTES_MAX, given, key, "from 64KB to 1048576GB");
        }

        @Override
        public List<String> extremes() {
            return List.of(Long.toString(BYTES_MIN), Long.toString(BYTES_MAX));
        }
    }

    record Choice(List<String> extremes) implements SettingValues {
        @Override
        public void check(Settings given, String key) {
            require(
                    extremes.contains(given.text(key, "")),
                    given,
                    key,
                    "one of " + String.join(", ", extremes));
        }
    }

    /// @param rule describes the pattern, for the error message
    record Matching(String pattern, String rule, List<String> extremes) implements SettingValues {
        @Override
        public void check(Settings given, String key) {
            require(given.text(key, "").matches(pattern), given, key, rule);
        }
    }

    /// Text with its own grammar, which the router that takes a change checks.
    record Parsed(List<String> extremes) implements SettingValues {
        @Override
        public void check(Settings given, String key) {}
    }
}
