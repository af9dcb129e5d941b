package io.kvasir.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/// The rules for object keys. They are the same in all stores, so that an archive can be copied
/// between them, and no key leads out of its archive.
public final class ObjectKeys {
    private static final int KEY_BYTES_MAX = 1024;
    private static final int SEGMENT_BYTES_MAX = 255;

    private ObjectKeys() {}

    /// @throws InvalidArgumentException if the key is not allowed
    public static String check(String key) {
        return check(key, false);
    }

    /// @throws InvalidArgumentException if no allowed key starts with the prefix
    public static String checkPrefix(String prefix) {
        return check(prefix, true);
    }

    private static String check(String key, boolean isPrefix) {
        if (key.getBytes(UTF_8).length > KEY_BYTES_MAX) {
            throw invalid(key, "more than " + KEY_BYTES_MAX + " bytes");
        }
        if (key.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
            throw invalid(key, "a backslash or a control character");
        }
        String[] segments = key.split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            String segment = segments[i];
            if (segment.isEmpty()
                    ? !isPrefix || i < segments.length - 1
                    : segment.equals(".") || segment.equals("..")) {
                throw invalid(key, "a path segment that is empty, '.' or '..'");
            }
            if (segment.getBytes(UTF_8).length > SEGMENT_BYTES_MAX) {
                throw invalid(key, "a path segment of more than " + SEGMENT_BYTES_MAX + " bytes");
            }
        }
        return key;
    }

    static void checkListing(String prefix, int entries) throws IOException {
        if (entries > ObjectStore.LIST_ENTRIES_MAX) {
            throw new IOException(
                    "more than "
                            + ObjectStore.LIST_ENTRIES_MAX
                            + " objects have the prefix '"
                            + prefix
                            + "'");
        }
    }

    static NoSuchFileException missing(String key) {
        return new NoSuchFileException(key, null, "the object does not exist");
    }

    private static InvalidArgumentException invalid(String key, String fault) {
        return new InvalidArgumentException(
                "an object key must not have " + fault + ": '" + key + "'");
    }
}
