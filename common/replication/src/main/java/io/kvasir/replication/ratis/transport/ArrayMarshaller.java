package io.kvasir.replication.ratis.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller;

/// A marshaller that allocates only the bytes of its message. With plain streams, gRPC and the JDK
/// allocate up to 16 KB of buffers for each message, however short.
public interface ArrayMarshaller<T> extends Marshaller<T> {
    byte[] encode(T message) throws IOException;

    T decode(byte[] bytes) throws IOException;

    @Override
    default InputStream stream(T message) {
        try {
            return new Encoded(encode(message));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    default T parse(InputStream stream) {
        try {
            return decode(stream instanceof KnownLength ? known(stream) : stream.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] known(InputStream stream) throws IOException {
        byte[] bytes = new byte[stream.available()];
        if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw new IOException("a message is shorter than its " + bytes.length + " bytes");
        }
        return bytes;
    }

    /// A stream that gRPC drains without an intermediate buffer.
    final class Encoded extends ByteArrayInputStream implements KnownLength, Drainable {
        private Encoded(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int left = count - pos;
            target.write(buf, pos, left);
            pos = count;
            return left;
        }
    }
}
