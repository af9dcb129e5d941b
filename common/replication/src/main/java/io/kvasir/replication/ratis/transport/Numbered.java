package io.kvasir.replication.ratis.transport;

import com.google.errorprone.annotations.Immutable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ExtensionRegistryLite;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller;

/// A Ratis request or response in a batch, with the number that correlates the two.
public record Numbered<M extends MessageLite>(long number, M message) {
    private static final int BUFFER_BYTES = 64 << 10;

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
            int size = 0;
            for (Numbered<M> each : all) {
                size += CodedOutputStream.computeUInt64SizeNoTag(each.number());
                size += CodedOutputStream.computeMessageSizeNoTag(each.message());
            }
            byte[] bytes = new byte[size];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            for (Numbered<M> each : all) {
                out.writeUInt64NoTag(each.number());
                out.writeMessageNoTag(each.message());
            }
            return bytes;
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
            List<Numbered<M>> all = new ArrayList<>();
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
