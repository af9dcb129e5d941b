package io.kvasir.archive.format;

import com.google.protobuf.ByteString;
import io.kvasir.proto.internal.v1.ArchiveFile;
import java.util.Comparator;
import java.util.List;

/// The keys that a reader wants. Objects that cannot hold any of them are not fetched.
///
/// @param after the exclusive start; empty for the first key
/// @param before the exclusive end; empty for none
/// @param prefixes key prefixes that include the hash; empty for all keys
public record KeySelection(ByteString after, ByteString before, List<ByteString> prefixes) {
    public static final KeySelection ALL = withPrefixes(List.of());

    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    public static KeySelection withPrefixes(List<ByteString> prefixes) {
        return new KeySelection(ByteString.EMPTY, ByteString.EMPTY, prefixes);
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
                && (prefixes.isEmpty() || prefixes.stream().anyMatch(key::startsWith));
    }

    boolean overlaps(ArchiveFile file) {
        return Long.compareUnsigned(hash(after), file.getHashMax()) <= 0
                && (before.isEmpty() || Long.compareUnsigned(file.getHashMin(), hash(before)) <= 0)
                && (prefixes.isEmpty()
                        || prefixes.stream().anyMatch(prefix -> covers(file, hash(prefix))));
    }

    private static boolean covers(ArchiveFile file, long hash) {
        return Long.compareUnsigned(file.getHashMin(), hash) <= 0
                && Long.compareUnsigned(hash, file.getHashMax()) <= 0;
    }
}
