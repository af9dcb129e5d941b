package io.kvasir.router.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the HPACK encoder, with Netty's decoder as the oracle.
class HeaderBlocksTest {
    private final HeaderBlocks encoder = new HeaderBlocks();
    private final DefaultHttp2HeadersDecoder decoder =
            new DefaultHttp2HeadersDecoder(true, 1 << 20);

    private Http2Headers sent(String value) throws Http2Exception {
        var headers = new LinkedHashMap<>(Map.of("X-Text", value));
        ReplyHead block = encoder.encode(new HttpReply(400, headers, Bytes.utf8("abc")));
        return decoder.decodeHeaders(1, Unpooled.wrappedBuffer(block.bytes(), 0, block.length()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 126, 127, 128, 254, 255, 256, 16_510, 16_511, 60_000})
    void encodesValuesOfAnyLength(int length) throws Http2Exception {
        Http2Headers headers = sent("x".repeat(length));

        assertThat(headers.status()).hasToString("400");
        assertThat(headers.get("x-text")).hasToString("x".repeat(length));
        assertThat(headers.get("content-length")).hasToString("3");
    }

    /// The low bytes of these characters are a line break, which would end an HTTP/1.1 header.
    @Test
    void replacesCharactersBeyondLatin1() throws Http2Exception {
        assertThat(sent("é\u010D\u010Ax").get("x-text")).hasToString("é??x");
    }

    @Test
    void confirmsASmallerTable() throws Http2Exception {
        decoder.maxHeaderTableSize(100);
        encoder.tableSizeChanged();

        assertThat(sent("a").get("x-text")).hasToString("a");
    }
}
