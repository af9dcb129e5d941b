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
    private byte @Nullable [] array;
    private int offset;

    private BackingArray(int size) {
        this.size = size;
    }

    /// Shares the string's array, or copies the string if it is not exactly one array.
    public static Bytes of(ByteString bytes) {
        byte[] array = find(bytes).array;
        return array != null && array.length == bytes.size()
                ? Bytes.ofOwned(array)
                : ItemCodec.fromWire(bytes);
    }

    /// Returns a cursor over an item, which is copied only if it is not a range of one array.
    public static ItemReader reader(ByteString item) {
        BackingArray found = find(item);
        return found.array == null
                ? ItemReader.of(ItemCodec.fromWire(item))
                : ItemReader.of(found.array, found.offset, found.offset + found.size);
    }

    private static BackingArray find(ByteString bytes) {
        BackingArray output = new BackingArray(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return output;
    }

    @Override
    public void writeLazy(byte[] array, int offset, int length) {
        if (length == size) {
            this.array = array;
            this.offset = offset;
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
