package io.kvasir.replication.ratis.transport;

import com.google.errorprone.annotations.Immutable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ExtensionRegistryLite;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller;
import org.jspecify.annotations.Nullable;

/// A Ratis request or response in a batch, with the number that correlates the two.
public record Numbered<M extends MessageLite>(long number, M message) {
    private static final int BUFFER_BYTES = 64 << 10;

    /// The buffer for the fields between entries' data. Longer data bypasses it.
    private static final int HEADER_BYTES = 128;

    private static final InputStream DRAINED = new ByteArrayInputStream(new byte[0]);

    /// Only network threads parse these messages.
    private static final ThreadLocal<byte[]> BUFFERS =
            ThreadLocal.withInitial(() -> new byte[BUFFER_BYTES]);

    /// The wire format is a sequence of a varint number, a varint length and the message.
    static <M extends MessageLite> Marshaller<List<Numbered<M>>> marshaller(Parser<M> parser) {
        return new Sequence<>(parser);
    }

    @Immutable
    private record Sequence<M extends MessageLite>(@SuppressWarnings("Immutable") Parser<M> parser)
            implements ArrayMarshaller<List<Numbered<M>>> {
        @Override
        public byte[] encode(List<Numbered<M>> all) throws IOException {
            byte[] bytes = new byte[size(all)];
            write(all, CodedOutputStream.newInstance(bytes));
            return bytes;
        }

        @Override
        public InputStream stream(List<Numbered<M>> all) {
            return new Unsent(all);
        }

        private int size(List<Numbered<M>> all) {
            int size = 0;
            for (Numbered<M> each : all) {
                size += CodedOutputStream.computeUInt64SizeNoTag(each.number());
                size += CodedOutputStream.computeMessageSizeNoTag(each.message());
            }
            return size;
        }

        private void write(List<Numbered<M>> all, CodedOutputStream out) throws IOException {
            for (Numbered<M> each : all) {
                out.writeUInt64NoTag(each.number());
                out.writeMessageNoTag(each.message());
            }
            out.flush();
        }

        /// A message that is encoded straight into the transport's buffer, unless it is read.
        private final class Unsent extends InputStream implements KnownLength, Drainable {
            private final List<Numbered<M>> all;
            private final int size;

            /// Null until the message is read or drained.
            private @Nullable InputStream rest;

            Unsent(List<Numbered<M>> all) {
                this.all = all;
                this.size = size(all);
            }

            @Override
            public int available() throws IOException {
                return rest == null ? size : rest.available();
            }

            @Override
            public int read() throws IOException {
                return rest().read();
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return rest().read(target, offset, length);
            }

            private InputStream rest() throws IOException {
                if (rest == null) {
                    rest = new ByteArrayInputStream(encode(all));
                }
                return rest;
            }

            @Override
            public int drainTo(OutputStream target) throws IOException {
                if (rest != null) {
                    return (int) rest.transferTo(target);
                }
                rest = DRAINED;
                write(all, CodedOutputStream.newInstance(target, Math.min(size, HEADER_BYTES)));
                return size;
            }
        }

        /// Parsing copies what it keeps, so a small message needs no array of its own.
        @Override
        public List<Numbered<M>> parse(InputStream stream) {
            try {
                if (!(stream instanceof KnownLength) || stream.available() > BUFFER_BYTES) {
                    return ArrayMarshaller.super.parse(stream);
                }
                byte[] buffer = BUFFERS.get();
                return decode(
                        CodedInputStream.newInstance(
                                buffer, 0, stream.readNBytes(buffer, 0, stream.available())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public List<Numbered<M>> decode(byte[] bytes) throws IOException {
            return decode(CodedInputStream.newInstance(bytes));
        }

        private List<Numbered<M>> decode(CodedInputStream in) throws IOException {
            List<Numbered<M>> all = new ArrayList<>(2);
            while (!in.isAtEnd()) {
                long number = in.readUInt64();
                all.add(
                        new Numbered<>(
                                number,
                                in.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry())));
            }
            return all;
        }
    }
}
