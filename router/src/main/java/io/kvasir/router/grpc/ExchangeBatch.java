package io.kvasir.router.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import io.kvasir.proto.ScratchBuffers;
import io.kvasir.proto.internal.v1.RawExchangeRequest;
import io.kvasir.proto.internal.v1.RawExchangeRequests;
import io.kvasir.runtime.limit.MemoryLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// The requests in one message of `Exchange`. They are parsed on arrival, which saves a copy of
/// each, unless the message is large or irregular. One of the lists is empty.
record ExchangeBatch(List<RawExchangeRequest> parsed, List<ByteString> unparsed) {
    int size() {
        return parsed.size() + unparsed.size();
    }

    /// Whether parsing the requests takes too long for an event loop.
    boolean isLarge() {
        long largest = 0;
        long total = 0;
        for (int i = 0; i < unparsed.size(); i++) {
            largest = Math.max(largest, unparsed.get(i).size());
            total += unparsed.get(i).size();
        }
        return MemoryLimit.isLargeBatch(largest, total);
    }

    static final class Parser implements Marshaller<ExchangeBatch> {
        private static final int REQUEST_TAG =
                RawExchangeRequests.REQUESTS_FIELD_NUMBER << 3
                        | WireFormat.WIRETYPE_LENGTH_DELIMITED;

        private final Marshaller<RawExchangeRequests> standard =
                ProtoUtils.marshaller(RawExchangeRequests.getDefaultInstance());

        @Override
        public ExchangeBatch parse(InputStream stream) {
            try {
                return stream instanceof KnownLength && !MemoryLimit.isLarge(stream.available())
                        ? parsed(stream, stream.available())
                        : unparsed(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /// The parser copies all that it keeps, so the buffer can be reused.
        private ExchangeBatch parsed(InputStream stream, int bytes) throws IOException {
            byte[] buffer = ScratchBuffers.take(bytes);
            int length = stream.readNBytes(buffer, 0, bytes);
            try {
                CodedInputStream in = CodedInputStream.newInstance(buffer, 0, length);
                List<RawExchangeRequest> requests = new ArrayList<>(1);
                while (!in.isAtEnd()) {
                    if (in.readTag() != REQUEST_TAG) {
                        throw new InvalidProtocolBufferException("unknown field");
                    }
                    requests.add(
                            in.readMessage(
                                    RawExchangeRequest.parser(),
                                    ExtensionRegistryLite.getEmptyRegistry()));
                }
                return new ExchangeBatch(requests, List.of());
            } catch (InvalidProtocolBufferException irregular) {
                return unparsed(new ByteArrayInputStream(buffer, 0, length));
            } finally {
                ScratchBuffers.giveBack(buffer);
            }
        }

        private ExchangeBatch unparsed(InputStream stream) {
            return new ExchangeBatch(List.of(), standard.parse(stream).getRequestsList());
        }

        @Override
        public InputStream stream(ExchangeBatch value) {
            throw new UnsupportedOperationException("the server never serializes requests");
        }
    }
}
