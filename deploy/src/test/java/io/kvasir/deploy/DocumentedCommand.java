package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/// A command that a document shows.
final class DocumentedCommand {
    private static final Pattern DIRECTORY = Pattern.compile("(deploy|docs|examples)/.+");

    /// Shared by all commands, because building the parser takes longer than parsing them all.
    private static final CommandLine KVASIR = kvasir();

    private DocumentedCommand() {}

    private static CommandLine kvasir() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        return Kvasir.commandLine(Screen.plain(nowhere, nowhere));
    }

    /// @param words the words of one simple command; running text may omit its parameters
    static void check(List<String> words) {
        String program = words.getFirst().replaceFirst("^\\./", "");
        int inContainer = words.indexOf("--");
        if (program.equals("kvasir")) {
            checkKvasir(words.subList(1, words.size()));
        } else if (program.equals("mvnw")) {
            words.forEach(DocumentedCommand::checkMaven);
            checkModules(words);
        } else if (program.equals("kubectl") && inContainer > 0) {
            check(words.subList(inContainer + 1, words.size()));
        }
        for (String word : words) {
            if (DIRECTORY.matcher(word).matches() && !word.contains("/target/")) {
                assertThat(Repository.ROOT.resolve(word)).exists();
            }
            if (word.matches("(?s)[\\[{].*[]}]")) {
                assertThatCode(() -> new ObjectMapper().readTree(word))
                        .as(word)
                        .doesNotThrowAnyException();
            }
        }
    }

    private static void checkKvasir(List<String> arguments) {
        String shown = "kvasir " + String.join(" ", arguments);
        try {
            KVASIR.parseArgs(arguments.toArray(String[]::new));
        } catch (MissingParameterException e) {
            boolean isNamed = arguments.stream().allMatch(word -> word.matches("[a-z-]+"));
            assertThat(isNamed).as(shown + ": " + e.getMessage()).isTrue();
        } catch (ParameterException e) {
            throw new AssertionError(shown + ": " + e.getMessage(), e);
        }
    }

    private static void checkModules(List<String> words) {
        int named = words.indexOf("-pl");
        if (named > 0) {
            for (String module : words.get(named + 1).split(",", -1)) {
                assertThat(Repository.ROOT.resolve(module).resolve("pom.xml")).exists();
            }
        }
    }

    private static void checkMaven(String word) {
        if (word.startsWith("-Dtest=")) {
            for (String test : word.substring("-Dtest=".length()).split(",", -1)) {
                String name = "/" + test.replaceFirst("#.*", "") + ".java";
                assertThat(Repository.files(name)).as(word).isNotEmpty();
            }
        }
        if (word.startsWith("-Drun=")) {
            String name = word.substring("-Drun=".length()).replace('.', '/') + ".java";
            assertThat(Repository.files("/io/kvasir/examples/" + name)).as(word).isNotEmpty();
        }
    }
}
