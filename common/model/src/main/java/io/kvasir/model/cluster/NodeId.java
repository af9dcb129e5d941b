package io.kvasir.model.cluster;

import io.kvasir.model.error.InvalidArgumentException;

/// The name of a storage node: 1 to 63 characters of `a-z 0-9 -`, like a host name. It survives the
/// replacement of the machine or disk.
public record NodeId(String value) implements Comparable<NodeId> {
    private static final int CHARS_MAX = 63;

    public NodeId {
        if (!isName(value)) {
            throw new InvalidArgumentException(
                    "node id '"
                            + value
                            + "' must have 1 to "
                            + CHARS_MAX
                            + " characters of a-z, 0-9 and '-'");
        }
    }

    private static boolean isName(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= CHARS_MAX;
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
