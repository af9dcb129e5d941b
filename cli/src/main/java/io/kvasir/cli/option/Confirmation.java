package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The confirmation prompt before an irreversible change. It appears only on a terminal.
public final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt, which appears only on a terminal.")
    private boolean isGiven;

    public boolean willAsk(Screen screen) {
        return !isGiven && screen.isErrTerminal() && Screen.isInputTerminal();
    }

    public boolean isGiven(Screen screen, String prompt) throws IOException {
        if (!willAsk(screen)) {
            return true;
        }
        screen.err().print(prompt + " [y/N] ");
        screen.err().flush();
        @Nullable String input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine();
        if (input != null && input.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
            return true;
        }
        screen.err().println("canceled; nothing was changed");
        return false;
    }
}
