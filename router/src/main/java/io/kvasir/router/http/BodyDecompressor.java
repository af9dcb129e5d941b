package io.kvasir.router.http;

import io.kvasir.model.Bytes;
import io.kvasir.runtime.limit.MemoryLimit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/// A decompressor for bodies with a `Content-Encoding`. Signatures and checksums cover the
/// compressed form. Small input can expand without bound, so output is counted as it is produced,
/// against both the body size limit and the shared memory budget.
public final class BodyDecompressor {
    private static final String HEADER = "content-encoding";
    private static final int PIECE_BYTES = 16 * 1024;
    private static final long TAKEN_FIRST_BYTES = 128 * 1024;

    private final int bodyBytesMax;
    private final MemoryLimit memory;

    /// @param memory the same budget that uncompressed bodies use
    public BodyDecompressor(int bodyBytesMax, MemoryLimit memory) {
        this.bodyBytesMax = bodyBytesMax;
        this.memory = memory;
    }

    /// The result of decompressing a body.
    public sealed interface Result {}

    /// @param takenBytes the reserved memory, to release when the request completes
    public record Plain(Bytes body, long takenBytes) implements Result {}

    public record TooLong(int bodyBytesMax) implements Result {}

    /// The memory budget is temporarily exhausted.
    public record NoMemory() implements Result {}

    public record Unreadable(String reason) implements Result {}

    /// Whether the body needs decompression, which must run off the event loop.
    public static boolean isCompressed(HttpRequest request) {
        return !encoding(request).isEmpty();
    }

    /// Returns the decompressed body.
    public Result plain(HttpRequest request) {
        String encoding = encoding(request);
        if (encoding.isEmpty()) {
            return new Plain(request.body(), 0);
        }
        InputStream compressed = new ByteArrayInputStream(request.body().array());
        try {
            return switch (encoding) {
                case "gzip", "x-gzip" ->
                        decompress(new GZIPInputStream(compressed), request.body().length());
                case "deflate" ->
                        decompress(new InflaterInputStream(compressed), request.body().length());
                default ->
                        new Unreadable(
                                "Content-Encoding "
                                        + encoding
                                        + " is not supported; gzip and deflate are");
            };
        } catch (EOFException e) {
            return new Unreadable(
                    "The body ends before its Content-Encoding, " + encoding + ", does");
        } catch (IOException e) {
            return new Unreadable("The body is not " + encoding + ", as its Content-Encoding says");
        }
    }

    public void giveBack(Plain done) {
        memory.giveBack(done.takenBytes());
    }

    private static String encoding(HttpRequest request) {
        @Nullable String named = request.header(HEADER);
        String encoding = named == null ? "" : named.strip().toLowerCase(Locale.ROOT);
        return encoding.equals("identity") ? "" : encoding;
    }

    /// @param compressedBytes already reserved when the body was read; counting them lets the
    ///   largest body fit at any compression ratio
    private Result decompress(InputStream body, int compressedBytes) throws IOException {
        ByteArrayOutputStream plain = new ByteArrayOutputStream(PIECE_BYTES);
        byte[] piece = new byte[PIECE_BYTES];
        long headroom = compressedBytes;
        long taken = 0;
        boolean done = false;
        try (body) {
            for (int read = body.read(piece); read >= 0; read = body.read(piece)) {
                int bytes = plain.size() + read;
                if (bytes > bodyBytesMax) {
                    return new TooLong(bodyBytesMax);
                }
                if (MemoryLimit.isLarge(bytes) && bytes > headroom) {
                    long more =
                            Math.min(
                                    Math.max(TAKEN_FIRST_BYTES, headroom), bodyBytesMax - headroom);
                    if (!memory.take(more)) {
                        return new NoMemory();
                    }
                    taken += MemoryLimit.isLarge(more) ? more : 0;
                    headroom += more;
                }
                plain.write(piece, 0, read);
            }
            done = true;
            return new Plain(Bytes.ofOwned(plain.toByteArray()), taken);
        } finally {
            if (!done) {
                memory.giveBack(taken);
            }
        }
    }
}
