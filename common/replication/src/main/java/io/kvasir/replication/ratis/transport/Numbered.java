package io.kvasir.replication.ratis.transport;

import com.google.errorprone.annotations.Immutable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ExtensionRegistryLite;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller;

/// A Ratis request or response in a batch, with the number that correlates the two.
public record Numbered<M extends MessageLite>(long number, M message) {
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

        @Override
        public List<Numbered<M>> decode(byte[] bytes) throws IOException {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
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
