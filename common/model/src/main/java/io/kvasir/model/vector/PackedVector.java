package io.kvasir.model.vector;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A vector in the form that indexes store and searches send: its Euclidean norm (8 B), then its
/// components (4 B each), all little-endian. The layout must never change.
public record PackedVector(Bytes bytes) {
    /// @throws InvalidArgumentException if a component is not finite
    public static PackedVector of(float... vector) {
        double squares = 0;
        for (float component : vector) {
            squares += (double) component * component;
        }
        if (!Double.isFinite(squares)) {
            throw invalid();
        }
        ByteBuffer packed =
                ByteBuffer.allocate(bytesOf(vector.length)).order(ByteOrder.LITTLE_ENDIAN);
        packed.putDouble(Math.sqrt(squares)).asFloatBuffer().put(vector);
        return new PackedVector(Bytes.ofOwned(packed.array()));
    }

    /// Returns DynamoDB's error for a search vector with a component that is not a float.
    public static InvalidArgumentException invalid() {
        return new InvalidArgumentException(
                "Search vector contains invalid values. All values in the search vector must be a"
                        + " 32-bit floating-point number attribute");
    }

    public static int bytesOf(int dimensions) {
        return Double.BYTES + dimensions * Float.BYTES;
    }

    public int dimensions() {
        return (bytes.length() - Double.BYTES) / Float.BYTES;
    }

    public float[] components() {
        float[] components = new float[dimensions()];
        unpack(bytes.array(), 0, components, components.length);
        return components;
    }

    /// Copies the components of a packed vector, and returns its norm.
    static double unpack(byte[] source, int offset, float[] into, int dimensions) {
        ByteBuffer packed =
                ByteBuffer.wrap(source, offset, bytesOf(dimensions)).order(ByteOrder.LITTLE_ENDIAN);
        double norm = packed.getDouble();
        packed.asFloatBuffer().get(into, 0, dimensions);
        return norm;
    }
}
