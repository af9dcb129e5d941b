package io.kvasir.archive.text;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The character encoding of a text. Detected from a byte order mark, or from zero bytes for
/// UTF-16. Anything else must be UTF-8 or be specified, because a wrong guess would silently change
/// data.
///
/// @param markBytes the length of the byte order mark
public record TextEncoding(Charset charset, int markBytes) {
    /// Replaces undecodable bytes. Valid text never contains this surrogate unpaired.
    private static final char UNREADABLE = '\uDFFF';

    private static final Charset WESTERN = Charset.forName("windows-1252");
    private static final int SHOWN_CHARS = 20;

    private static final String[][] MARKS = {
        {"UTF-32LE", "\u00ff\u00fe\0\0"},
        {"UTF-32BE", "\0\0\u00fe\u00ff"},
        {"UTF-8", "\u00ef\u00bb\u00bf"},
        {"UTF-16LE", "\u00ff\u00fe"},
        {"UTF-16BE", "\u00fe\u00ff"},
    };

    /// @param head the first bytes
    /// @param isWhole whether they are the entire input
    /// @param named the encoding that the user specified
    /// @throws InvalidArgumentException if the encoding is undetectable, or contradicts `named`
    public static TextEncoding of(byte[] head, boolean isWhole, Optional<Charset> named) {
        Optional<TextEncoding> reported = marked(head).or(() -> ofZeros(head));
        if (reported.isPresent()) {
            String name = reported.get().charset.name();
            if (named.isPresent() && !name.startsWith(named.get().name())) {
                throw new InvalidArgumentException(
                        "the first bytes show that the text is "
                                + name
                                + ", not "
                                + named.get().name());
            }
            return reported.get();
        }
        if (named.isPresent()) {
            return new TextEncoding(named.get(), 0);
        }
        requireUtf8(head, isWhole);
        return new TextEncoding(StandardCharsets.UTF_8, 0);
    }

    /// The encoding that the first bytes show, or else UTF-8.
    public static TextEncoding of(byte[] head) {
        return marked(head)
                .or(() -> ofZeros(head))
                .orElse(new TextEncoding(StandardCharsets.UTF_8, 0));
    }

    private static Optional<TextEncoding> marked(byte[] head) {
        String first = new String(head, 0, Math.min(head.length, 4), StandardCharsets.ISO_8859_1);
        for (String[] mark : MARKS) {
            if (first.startsWith(mark[1])) {
                return Optional.of(new TextEncoding(Charset.forName(mark[0]), mark[1].length()));
            }
        }
        return Optional.empty();
    }

    /// Input starts with a letter or bracket, so in UTF-16 one of the first two bytes is zero.
    private static Optional<TextEncoding> ofZeros(byte[] head) {
        if (head.length < 2 || (head[0] == 0) == (head[1] == 0)) {
            return Optional.empty();
        }
        return Optional.of(
                new TextEncoding(
                        head[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE, 0));
    }

    private static void requireUtf8(byte[] head, boolean isWhole) {
        ByteBuffer bytes = ByteBuffer.wrap(head);
        CoderResult result =
                StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(bytes, CharBuffer.allocate(head.length), isWhole);
        if (!result.isError()) {
            return;
        }
        int at = bytes.position();
        int from = at;
        while (from > 0 && at - from < SHOWN_CHARS && head[from - 1] >= ' ') {
            from--;
        }
        int to = at;
        while (to < head.length && to - at < SHOWN_CHARS && (head[to] < 0 || head[to] >= ' ')) {
            to++;
        }
        throw new InvalidArgumentException(
                "the text is not UTF-8 and its encoding cannot be detected: pass"
                        + " --encoding, such as windows-1252, in which line "
                        + lineOf(head, at)
                        + " reads '"
                        + new String(head, from, to - from, WESTERN)
                        + "', or utf-8 to reject only the invalid records");
    }

    private static long lineOf(byte[] head, int at) {
        return (new String(head, 0, at, StandardCharsets.ISO_8859_1) + "x").lines().count();
    }

    /// Decodes the bytes after the byte order mark. `isUnreadable` detects invalid bytes in the
    /// result.
    public Reader reader(InputStream bytes) throws IOException {
        bytes.skipNBytes(markBytes);
        return new InputStreamReader(
                bytes,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(UNREADABLE)));
    }

    /// Compares code points: the marker is also the second half of characters such as U+1F3FF.
    public static boolean isUnreadable(String text) {
        return text.indexOf(UNREADABLE) >= 0 && text.codePoints().anyMatch(c -> c == UNREADABLE);
    }

    /// The rejection reason for a record with invalid bytes.
    public String unreadable() {
        return "the record is not " + charset.name();
    }
}
