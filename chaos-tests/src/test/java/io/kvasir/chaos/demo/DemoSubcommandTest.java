package io.kvasir.chaos.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DemoSubcommandTest {
    private static final PrintStream NOWHERE =
            new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    private static final CommandLine KVASIR = Kvasir.commandLine(Screen.plain(NOWHERE, NOWHERE));

    @Test
    void parsesADemo() {
        CommandLine parsed =
                KVASIR.parseArgs("demo", "import", "--records", "5").asCommandLineList().getLast();

        assertThat(parsed.getCommandSpec().userObject())
                .isInstanceOfSatisfying(
                        Method.class, found -> assertThat(found.getName()).isEqualTo("runImport"));
    }

    @Test
    void isListedAmongTheBuiltInCommands() {
        assertThat(KVASIR.getSubcommands().keySet())
                .containsSequence("export", "demo", "rehearse")
                .containsSubsequence("help", "verify");
    }
}
