package io.kvasir.cli.context;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A reader of a secret from a terminal without echo, or from the first line of standard input. A
/// secret is never an argument, because other users of the machine can read arguments.
final class SecretInput {
    private SecretInput() {}

    static String read(String prompt) {
        @Nullable Console console = Screen.isInputTerminal() ? System.console() : null;
        if (console != null) {
            char[] typed = console.readPassword("%s", prompt);
            return required(typed == null ? null : new String(typed));
        }
        try {
            return required(
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                            .readLine());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String required(@Nullable String secret) {
        if (secret == null || secret.isBlank()) {
            throw new InvalidArgumentException(
                    "the secret access key is empty; type it at the prompt or pass it on"
                            + " standard input");
        }
        return secret.strip();
    }
}
