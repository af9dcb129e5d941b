package io.kvasir.archive.format;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.kvasir.proto.internal.v1.ArchiveFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// The keys that a reader wants. Objects that cannot hold any of them are not fetched.
///
/// @param after the exclusive start; empty for the first key
/// @param before the exclusive end; empty for none
/// @param prefixes key prefixes that include the hash; empty for all keys. They are kept sorted,
///   and without those that another one covers.
public record KeySelection(ByteString after, ByteString before, List<ByteString> prefixes) {

    public static final Comparator<ByteString> ORDER =
            ByteString.unsignedLexicographicalComparator();
    public static final KeySelection ALL = withPrefixes(List.of());

    public static KeySelection withPrefixes(List<ByteString> prefixes) {
        return new KeySelection(ByteString.EMPTY, ByteString.EMPTY, List.of()).narrowedTo(prefixes);
    }

    /// Replaces the prefixes by others, in any order.
    KeySelection narrowedTo(List<ByteString> others) {
        List<ByteString> sorted = new ArrayList<>();
        for (ByteString prefix : others.stream().sorted(ORDER).toList()) {
            if (sorted.isEmpty() || !prefix.startsWith(sorted.getLast())) {
                sorted.add(prefix);
            }
        }
        return new KeySelection(after, before, sorted);
    }

    public KeySelection startingAfter(ByteString key) {
        return new KeySelection(key, before, prefixes);
    }

    static long hash(ByteString key) {
        return key.size() < Long.BYTES ? 0 : key.asReadOnlyByteBuffer().getLong();
    }

    boolean contains(ByteString key) {
        return ORDER.compare(key, after) > 0
                && (before.isEmpty() || ORDER.compare(key, before) < 0)
                && (prefixes.isEmpty() || hasPrefixOf(key));
    }

    private boolean hasPrefixOf(ByteString key) {
        int found = Collections.binarySearch(prefixes, key, ORDER);
        return found >= 0 || (found < -1 && key.startsWith(prefixes.get(-found - 2)));
    }

    boolean overlaps(ArchiveFile file) {
        return Long.compareUnsigned(hash(after), file.getHashMax()) <= 0
                && (before.isEmpty() || Long.compareUnsigned(file.getHashMin(), hash(before)) <= 0)
                && (prefixes.isEmpty() || hasPrefixIn(file));
    }

    private boolean hasPrefixIn(ArchiveFile file) {
        int found =
                Collections.binarySearch(
                        prefixes, ByteString.copyFrom(Longs.toByteArray(file.getHashMin())), ORDER);
        int first = found >= 0 ? found : -found - 1;
        return first < prefixes.size()
                && Long.compareUnsigned(hash(prefixes.get(first)), file.getHashMax()) <= 0;
    }
}
