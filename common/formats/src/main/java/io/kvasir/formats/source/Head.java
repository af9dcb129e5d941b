package io.kvasir.formats.source;

import io.kvasir.archive.text.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.zip.CRC32;

/// The first bytes of the input, used to detect its format.
///
/// @param isWhole whether they are the entire input
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Head(byte[] bytes, boolean isWhole) {
    private static final int BYTES_MAX = 1024 * 1024;

    /// Enough if a pipe has no more data available yet.
    private static final int BYTES_MIN = 4 * 1024;

    /// @param content reset to its previous position on return
    /// @param isPipe whether to settle for the available bytes, since more may be slow to arrive
    static Head of(InputStream content, boolean isPipe) throws IOException {
        content.mark(BYTES_MAX);
        byte[] head = new byte[BYTES_MAX];
        int length = 0;
        int read = 0;
        while (read >= 0
                && length < BYTES_MAX
                && !(isPipe && content.available() == 0 && isEnough(head, length))) {
            read = content.read(head, length, BYTES_MAX - length);
            length += Math.max(0, read);
        }
        content.reset();
        return new Head(Arrays.copyOf(head, length), read < 0);
    }

    private static boolean isEnough(byte[] head, int length) {
        int at = 0;
        while (at < length && head[at] != '\n') {
            at++;
        }
        return length >= BYTES_MIN && at < length;
    }

    /// A checksum that depends only on the bytes, not on how fast they arrive.
    String fingerprint() {
        CRC32 sum = new CRC32();
        sum.update(bytes, 0, Math.min(bytes.length, BYTES_MIN));
        return Long.toHexString(sum.getValue());
    }

    String text(TextEncoding encoding) {
        StringWriter text = new StringWriter();
        try {
            var _ = encoding.reader(new ByteArrayInputStream(bytes)).transferTo(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
