package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.Scorer;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.format.StoredValue;
import java.nio.ByteBuffer;

/// The stored attributes of a vector index entry: a marker (1 B), the dimensions (2 B), a
/// [PackedVector], and the other attributes as a serialized `kvasir.v1.Item`. The marker is not a
/// valid protobuf tag, so no item begins with it. The layout must never change.
public record VectorEntry(Bytes stored) {
    private static final byte MARKER = 0;
    private static final int VECTOR_OFFSET = 1 + Short.BYTES;

    static VectorEntry of(PackedVector vector, Bytes attributes) {
        return new VectorEntry(
                Bytes.ofOwned(
                        ByteBuffer.allocate(
                                        VECTOR_OFFSET
                                                + vector.bytes().length()
                                                + attributes.length())
                                .put(MARKER)
                                .putShort((short) vector.dimensions())
                                .put(vector.bytes().array())
                                .put(attributes.array())
                                .array()));
    }

    /// Whether stored attributes are those of a vector index entry.
    public static boolean is(Bytes stored) {
        return !stored.isEmpty() && stored.array()[0] == MARKER;
    }

    public static boolean is(StoredValue value) {
        return value.attributeBytes() > 0 && value.array()[StoredItem.HEADER_BYTES] == MARKER;
    }

    /// Scores the entry in an encoded `StoredItem` without copying it.
    ///
    /// @throws InvalidArgumentException if it is not an entry of the scorer's dimensions
    public static double score(Bytes value, Scorer scorer) {
        ByteBuffer entry = ByteBuffer.wrap(value.array()).position(StoredItem.HEADER_BYTES);
        if (!entry.hasRemaining()
                || entry.get() != MARKER
                || entry.getShort() != scorer.dimensions()) {
            throw new InvalidArgumentException(
                    "the searched keys are not those of a vector index of "
                            + scorer.dimensions()
                            + " dimensions");
        }
        return scorer.score(value.array(), entry.position());
    }

    public PackedVector vector() {
        return new PackedVector(stored.first(attributesOffset()).from(VECTOR_OFFSET));
    }

    /// Returns all attributes except the vector, as a serialized `kvasir.v1.Item`.
    public Bytes attributes() {
        return stored.from(attributesOffset());
    }

    private int attributesOffset() {
        return VECTOR_OFFSET + PackedVector.bytesOf(ByteBuffer.wrap(stored.array()).getShort(1));
    }
}
