package io.kvasir.cli.item;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A reader of whole documents from files and standard input. Invalid UTF-8 is rejected, because
/// replacing bad bytes could make distinct texts equal.
public final class TextInput {
    private static final String STANDARD_INPUT = "-";

    private TextInput() {}

    /// @param file a path, or `-` for standard input
    /// @throws InvalidArgumentException if the input is not UTF-8
    public static String read(String file) throws IOException {
        return file.equals(STANDARD_INPUT)
                ? decoded("standard input", System.in.readAllBytes())
                : decoded(file, Files.readAllBytes(Path.of(file)));
    }

    static String decoded(String source, byte[] bytes) {
        ByteBuffer from = ByteBuffer.wrap(bytes);
        CharBuffer to = CharBuffer.allocate(bytes.length);
        CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(from, to, true);
        if (result.isError()) {
            throw new InvalidArgumentException(
                    "%s is not UTF-8: byte 0x%02X at offset %d"
                            .formatted(source, bytes[from.position()], from.position()));
        }
        return to.flip().toString();
    }
}
