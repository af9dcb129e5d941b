package io.kvasir.proto;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Access to the array of a `ByteString`, which protobuf reveals only to a `ByteOutput`.
public final class BackingArray extends ByteOutput {
    private final int size;
    private @Nullable Bytes whole;

    private BackingArray(int size) {
        this.size = size;
    }

    /// Shares the string's array, or copies the string if it is not exactly one array.
    public static Bytes of(ByteString bytes) {
        BackingArray output = new BackingArray(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return output.whole == null ? ItemCodec.fromWire(bytes) : output.whole;
    }

    @Override
    public void writeLazy(byte[] array, int offset, int length) {
        if (length == size && array.length == size) {
            whole = Bytes.ofOwned(array);
        }
    }

    @Override
    public void writeLazy(ByteBuffer buffer) {}

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] array, int offset, int length) {}

    @Override
    public void write(ByteBuffer buffer) {}
}
