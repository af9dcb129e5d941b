package io.kvasir.model.key;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import org.jspecify.annotations.Nullable;

/// A contiguous range of the global key space, from `start` (inclusive) to `end` (exclusive). A
/// null end is unbounded.
public record KeyRange(Bytes start, @Nullable Bytes end) {
    public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    public KeyRange {
        if (end != null && start.compareTo(end) >= 0) {
            throw new InvalidArgumentException(
                    "A key range from "
                            + GlobalKey.shown(start)
                            + " to "
                            + GlobalKey.shown(end)
                            + " is empty");
        }
    }

    /// Returns the range of all keys with this prefix.
    public static KeyRange ofPrefix(Bytes prefix) {
        return new KeyRange(prefix, prefix.prefixEnd());
    }

    public boolean contains(Bytes key) {
        return key.compareTo(start) >= 0 && isBelowEnd(key);
    }

    public boolean contains(KeyRange other) {
        return other.start.compareTo(start) >= 0
                && (end == null || (other.end != null && other.end.compareTo(end) <= 0));
    }

    public boolean overlaps(KeyRange other) {
        return isBelowEnd(other.start) && other.isBelowEnd(start);
    }

    /// Returns the overlap of two ranges, or null if they are disjoint.
    public @Nullable KeyRange intersection(KeyRange other) {
        if (!overlaps(other)) {
            return null;
        }
        Bytes from = start.compareTo(other.start) >= 0 ? start : other.start;
        Bytes to =
                end == null || (other.end != null && other.end.compareTo(end) < 0)
                        ? other.end
                        : end;
        return new KeyRange(from, to);
    }

    /// Returns the range that remains after reading `key`.
    ///
    /// @param backward whether the read is in descending order
    /// @return null if nothing remains
    public @Nullable KeyRange behind(Bytes key, boolean backward) {
        if (backward) {
            return key.compareTo(start) <= 0 ? null : new KeyRange(start, key);
        }
        Bytes from = key.successor();
        return isBelowEnd(from) ? new KeyRange(from, end) : null;
    }

    private boolean isBelowEnd(Bytes key) {
        return end == null || key.compareTo(end) < 0;
    }

    @Override
    public String toString() {
        return "["
                + GlobalKey.shown(start)
                + ", "
                + (end == null ? "∞" : GlobalKey.shown(end))
                + ")";
    }
}
