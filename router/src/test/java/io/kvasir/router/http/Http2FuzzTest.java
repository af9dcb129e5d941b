package io.kvasir.router.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.runtime.limit.MemoryLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/// A search for HTTP/2 frames that cause an internal error or leave memory reserved. The connection
/// is in memory.
@Tag("fuzz")
class Http2FuzzTest {
    private static final int BODY_BYTES_MAX = 100_000;
    private static final String SETTINGS = "000000 04 00 00000000";
    private static final String POST = "000006 01 04 00000001 838684010168";
    private static final String GET = "000006 01 05 00000003 828684010168";
    private static final String DATA = "000002 00 00 00000001 7b7d";
    private static final String LAST_DATA = "000002 00 01 00000001 7b7d";
    private static final String TRAILERS = "000005 01 05 00000001 0001610162";
    private static final String RESET = "000004 03 00 00000001 00000008";
    private static final String SMALL_WINDOW = "000006 04 00 00000000 000400000001";
    private static final String WINDOW_UPDATE = "000004 08 00 00000001 00000001";

    static Stream<byte[]> seeds() {
        String large = ("004000 00 00 00000001" + "00".repeat(0x4000)).repeat(5);
        return Stream.of(
                        POST + GET + DATA + LAST_DATA,
                        POST + DATA + TRAILERS,
                        POST + DATA + POST + RESET,
                        POST + large + LAST_DATA,
                        SMALL_WINDOW + POST + DATA + LAST_DATA + WINDOW_UPDATE)
                .map(Http2FuzzTest::bytes);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "2m")
    void failsCleanlyAndReleasesMemory(byte[] frames) {
        MemoryLimit memory = new MemoryLimit(BODY_BYTES_MAX);
        UnsentResponses unsent = new UnsentResponses(16 << 20, () -> 0);
        HttpHandler echo =
                request ->
                        CompletableFuture.completedFuture(
                                new HttpReply(200, new LinkedHashMap<>(), request.body()));
        Http2Streams streams = Http2Streams.responding(echo, BODY_BYTES_MAX, memory, unsent, 0);
        List<String> internalErrors = new ArrayList<>();
        streams.connection()
                .addListener(
                        new Http2ConnectionAdapter() {
                            @Override
                            public void onGoAwaySent(int lastStream, long code, ByteBuf reason) {
                                if (code == Http2Error.INTERNAL_ERROR.code()) {
                                    internalErrors.add(reason.toString(StandardCharsets.UTF_8));
                                }
                            }
                        });
        EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer(), streams);

        channel.writeInbound(
                Http2CodecUtil.connectionPrefaceBuf(),
                Unpooled.copiedBuffer(bytes(SETTINGS), frames));
        channel.finishAndReleaseAll();

        assertThat(internalErrors).isEmpty();
        assertThat(unsent.bytes()).isZero();
        assertThat(memory.take(BODY_BYTES_MAX)).isTrue();
    }
}
