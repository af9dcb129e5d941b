package io.kvasir.cli;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The check that the JVM has decoded all arguments. It substitutes U+FFFD for invalid bytes, so
/// distinct keys would arrive as the same text.
final class ArgumentEncoding {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private ArgumentEncoding() {}

    /// @throws InvalidArgumentException if an argument has a U+FFFD that the user did not type
    static void requireDecoded(String[] arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].indexOf('\uFFFD') >= 0
                    && !isAsTyped(arguments[i], arguments.length - i)) {
                throw new InvalidArgumentException(
                        "argument %d is not valid text in the locale's encoding, %s; pass it as UTF-8, with LC_ALL set to a UTF-8 locale that `locale -a` lists"
                                .formatted(i + 1, System.getProperty("native.encoding")));
            }
        }
    }

    /// Whether an argument is exactly the bytes that the process was started with, as the operating
    /// system reports them. False on a system that does not report them.
    ///
    /// @param fromEnd the argument's position; 1 for the last
    private static boolean isAsTyped(String argument, int fromEnd) {
        try {
            // Latin-1 maps each byte to one character. Every word ends with a NUL.
            List<String> words =
                    List.of(
                            Files.readString(COMMAND_LINE, StandardCharsets.ISO_8859_1)
                                    .split("\0", -1));
            int at = words.size() - 1 - fromEnd;
            String encoded =
                    new String(
                            argument.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            return at >= 0 && words.get(at).equals(encoded);
        } catch (IOException e) {
            return false;
        }
    }
}
