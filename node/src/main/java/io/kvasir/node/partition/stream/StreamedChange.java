package io.kvasir.node.partition.stream;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import java.util.Optional;

/// The stream payload of a change record, apart from the item's key and version. Each item is a
/// serialized `kvasir.v1.Item`.
///
/// @param stream the stream's number
/// @param expired whether the item was deleted by TTL
/// @param keyAttributes the item's key attributes
/// @param oldImage the item before the change, if the stream view type includes it
/// @param newImage the item after the change, likewise
public record StreamedChange(
        int stream,
        Kind kind,
        boolean expired,
        Bytes keyAttributes,
        Optional<Bytes> oldImage,
        Optional<Bytes> newImage) {
    private static final int KIND_MASK = 3;
    private static final int EXPIRED = 4;
    private static final int OLD_IMAGE = 8;
    private static final int NEW_IMAGE = 16;

    /// The type of change.
    public enum Kind {
        INSERT(1),
        MODIFY(2),
        REMOVE(3);

        private final int stored;

        Kind(int stored) {
            this.stored = stored;
        }

        private static Kind of(int stored) {
            for (Kind kind : values()) {
                if (kind.stored == stored) {
                    return kind;
                }
            }
            throw new IllegalStateException("unknown stream change type " + stored);
        }
    }

    /// The new image comes last and has no length prefix, so that `Entry` can omit it when it
    /// follows the item itself.
    void write(ByteWriter writer) {
        writer.varint(stream)
                .octet(
                        kind.stored
                                | (expired ? EXPIRED : 0)
                                | (oldImage.isPresent() ? OLD_IMAGE : 0)
                                | (newImage.isPresent() ? NEW_IMAGE : 0))
                .bytes(keyAttributes);
        oldImage.ifPresent(writer::bytes);
        newImage.ifPresent(writer::raw);
    }

    static StreamedChange read(ByteReader reader) {
        int stream = reader.varint32();
        int flags = reader.octet();
        return new StreamedChange(
                stream,
                Kind.of(flags & KIND_MASK),
                (flags & EXPIRED) != 0,
                reader.bytes(),
                (flags & OLD_IMAGE) == 0 ? Optional.empty() : Optional.of(reader.bytes()),
                (flags & NEW_IMAGE) == 0 ? Optional.empty() : Optional.of(reader.rest()));
    }

    StreamedChange withNewImage(Optional<Bytes> other) {
        return new StreamedChange(stream, kind, expired, keyAttributes, oldImage, other);
    }

    /// Returns the approximate size.
    public int bytes() {
        return keyAttributes.length()
                + oldImage.map(Bytes::length).orElse(0)
                + newImage.map(Bytes::length).orElse(0);
    }
}
