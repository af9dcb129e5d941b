package io.kvasir.cli.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The secrets of one release, with compare-and-set. Methods throw [UncheckedIOException].
public interface SecretStore {
    int ATTEMPTS_MAX = 10;

    /// @param version changes with each write
    record Secret(Map<String, String> data, String version) {
        public static final Secret ABSENT = new Secret(Map.of(), "");

        /// Omits the values.
        @Override
        public String toString() {
            return data.keySet().toString();
        }
    }

    Secret read(String name);

    /// Creates the secret, or sets these entries in it.
    ///
    /// @return false if the stored secret does not have this version
    boolean write(String name, Secret secret);

    /// Returns the stored entries.
    ///
    /// @param change receives no entries if the secret is absent, and is called again after a
    ///   concurrent write
    default Map<String, String> update(String name, UnaryOperator<Map<String, String>> change) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Secret stored = read(name);
            Map<String, String> next = change.apply(stored.data());
            if (next.equals(stored.data()) || write(name, new Secret(next, stored.version()))) {
                return next;
            }
        }
        throw new UncheckedIOException(
                new IOException("another program keeps changing the secret " + name));
    }

    /// Returns the stored entries, which are the given ones only if there were none.
    default Map<String, String> createIfAbsent(String name, Map<String, String> data) {
        return update(name, stored -> stored.isEmpty() ? data : stored);
    }
}
