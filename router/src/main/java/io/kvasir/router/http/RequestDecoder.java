package io.kvasir.router.http;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.util.AsciiString;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Netty's HTTP/1.1 decoder, with header names in lower case. A client sends the same names in the
/// same order each time, so those of its last request are reused, with their hashes and strings.
final class RequestDecoder extends HttpRequestDecoder {
    private static final int FIRST_LINE_BYTES_MAX = 64 * 1024;
    private static final int CHUNK_BYTES_MAX = 64 * 1024;
    private static final int NAMES_MAX = 24;
    private static final int NAME_BYTES_MAX = 64;

    private record Name(AsciiString sent, AsciiString lowerCase) {}

    private final @Nullable Name[] names = new Name[NAMES_MAX];
    private int position;

    RequestDecoder() {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(FIRST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(NettyHttpServer.HEADERS_BYTES_MAX)
                        .setMaxChunkSize(CHUNK_BYTES_MAX)
                        .setTrailersFactory(
                                new IgnoredTrailers(
                                        DefaultHttpHeadersFactory.trailersFactory().newHeaders())));
    }

    /// Netty gives every body a table for trailers. Nothing reads them, so one table is enough.
    private record IgnoredTrailers(HttpHeaders table) implements HttpHeadersFactory {
        @Override
        public HttpHeaders newHeaders() {
            return table.clear();
        }

        @Override
        public HttpHeaders newEmptyHeaders() {
            return table.clear();
        }
    }

    @Override
    protected HttpMessage createMessage(String[] firstLine) throws Exception {
        position = 0;
        return super.createMessage(firstLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (position == NAMES_MAX || length > NAME_BYTES_MAX) {
            return new AsciiString(line, start, length, true).toLowerCase();
        }
        @Nullable Name name = names[position];
        if (name == null
                || !Arrays.equals(
                        name.sent().array(),
                        0,
                        name.sent().length(),
                        line,
                        start,
                        start + length)) {
            AsciiString sent = new AsciiString(line, start, length, true);
            name = new Name(sent, sent.toLowerCase());
            names[position] = name;
        }
        position++;
        return name.lowerCase();
    }
}
