package io.kvasir.proto;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// gRPC's protobuf marshaller, except that it encodes in one of the [ScratchBuffers]. gRPC
/// allocates a buffer of up to 4 KB for each message.
public final class BufferedMarshaller<T extends Message> implements Marshaller<T> {
    /// Larger messages are cheaper to write through gRPC's buffer than to copy whole.
    private static final int BYTES_MAX = 32 * 1024;

    private static final InputStream DRAINED = new ByteArrayInputStream(new byte[0]);

    private final Marshaller<T> standard;

    public BufferedMarshaller(T defaultInstance) {
        this.standard = ProtoUtils.marshaller(defaultInstance);
    }

    @Override
    public InputStream stream(T message) {
        InputStream stream = standard.stream(message);
        return message.getSerializedSize() > BYTES_MAX ? stream : new Unsent(message, stream);
    }

    /// In-process calls pass the message itself.
    @Override
    public T parse(InputStream stream) {
        return standard.parse(stream instanceof Unsent unsent ? unsent.standard() : stream);
    }

    /// A message that a transport either reads or drains.
    private static final class Unsent extends FilterInputStream implements Drainable, KnownLength {
        private final Message message;

        Unsent(Message message, InputStream standard) {
            super(standard);
            this.message = message;
        }

        InputStream standard() {
            return in;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int length = available();
            if (length < message.getSerializedSize()) {
                return (int) transferTo(target);
            }
            byte[] buffer = ScratchBuffers.take(length);
            message.writeTo(CodedOutputStream.newInstance(buffer, 0, length));
            target.write(buffer, 0, length);
            ScratchBuffers.giveBack(buffer);
            in = DRAINED;
            return length;
        }
    }
}
