package io.kvasir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.terminal.Screen;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class CommandPathTest {
    private static final PrintStream NOWHERE =
            new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    private static final Screen SCREEN = Screen.plain(NOWHERE, NOWHERE);
    private static final CommandLine ALL = Kvasir.commandLine(SCREEN);

    static Stream<String> commands() {
        return below(ALL).map(each -> each.getCommandSpec().qualifiedName()).distinct();
    }

    private static Stream<CommandLine> below(CommandLine command) {
        return command.getSubcommands().values().stream()
                .flatMap(each -> Stream.concat(Stream.of(each), below(each)));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void usageIsUnchangedWithoutSiblings(String name) {
        List<String> words = Stream.of(name.split(" ")).skip(1).toList();

        CommandLine alone = last(commandLineFor(words), words);

        assertThat(alone.getUsageMessage()).isEqualTo(last(ALL, words).getUsageMessage());
    }

    @Test
    void omitsSiblingCommands() {
        CommandLine command = commandLineFor(List.of("item", "get", "Music"));

        assertThat(below(command))
                .extracting(CommandLine::getCommandName)
                .containsExactly("item", "get");
    }

    @Test
    void keepsAllSubcommandsAfterAMisspelling() {
        CommandLine item = last(commandLineFor(List.of("item", "gte")), List.of("item"));

        assertThat(item.getSubcommands()).containsKeys("get", "put", "query");
    }

    @Test
    void thePathAndTheFullTreeRunTheSameCommand() {
        List<String> words = List.of("table", "ttl", "Music", "Until");

        for (CommandLine root : List.of(commandLineFor(words), ALL)) {
            CommandLine parsed =
                    root.parseArgs(words.toArray(String[]::new)).asCommandLineList().getLast();

            assertThat(parsed.getCommandSpec().userObject())
                    .isInstanceOfSatisfying(
                            Method.class, found -> assertThat(found.getName()).isEqualTo("expire"));
        }
    }

    private static CommandLine commandLineFor(List<String> words) {
        return Kvasir.commandLineFor(words.toArray(String[]::new), SCREEN);
    }

    private static CommandLine last(CommandLine first, List<String> words) {
        CommandLine command = first;
        for (String word : words) {
            command = command.getSubcommands().get(word);
        }
        return command;
    }
}
