package io.kvasir.engines.trigger;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A check of a shell command for a script that its interpreter cannot open.
///
/// The shell reports a missing program with status 127. `python3 missing.py` exits with 2 and `node
/// missing.js` with 1, just as a handler that rejects an event may, so the command line must be
/// inspected. Syntax that this check does not understand ends it without a finding.
final class MissingScript {
    private static final Pattern TOKEN =
            Pattern.compile("[;&|\\n]++|(?:[^\\s;&|'\"]++|'[^']*+'|\"[^\"]*+\")++");
    private static final Pattern SEPARATOR = Pattern.compile("[;&|\\n]+");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\w+}|\\$\\w+|^~(?=/)");
    private static final Pattern LITERAL = Pattern.compile("[^$`*?~<>(){}\\[\\\\]+");

    /// Words before the program: assignments, wrappers, and the duration of `timeout`.
    private static final Pattern PREFIX =
            Pattern.compile("(?s)\\w+=.*|(.*/)?(exec|env|nice|nohup|time|timeout)|[0-9.]+[smh]?");

    private static final Pattern INTERPRETER =
            Pattern.compile(
                    "(.*/)?((ba|da|k|z)?sh|python|pypy|node|nodejs|ruby|perl|php|lua|java)[0-9.]*");

    /// Options after which an interpreter takes its program from elsewhere than a file.
    private static final Pattern NO_SCRIPT =
            Pattern.compile("-[a-zA-Z]?[cemprs]|-|--eval|--print|-classpath");

    private static final Pattern SCRIPT_FILE =
            Pattern.compile(".*\\.((ba)?sh|py|[cm]?[jt]s|rb|pl|php|lua|jar|java)");

    private MissingScript() {}

    /// The first script, or directory of a `cd`, that is missing or unreadable.
    static Optional<Path> in(String command, Map<String, String> environment) {
        Path directory = Path.of("");
        try {
            for (List<String> words : simpleCommands(command, environment)) {
                boolean isCd = words.getFirst().equals("cd");
                Optional<String> operand =
                        isCd ? words.stream().skip(1).findFirst() : script(words);
                Optional<Path> path =
                        operand.filter(LITERAL.asMatchPredicate()).map(directory::resolve);
                if (path.isPresent() && !isReadable(path.get())) {
                    return path;
                }
                if (isCd && path.isPresent()) {
                    directory = path.get();
                } else if (isCd || words.getFirst().matches("(?s)[({].*|pushd|source|\\.")) {
                    break; // The working directory is unknown from here on.
                }
            }
        } catch (InvalidPathException e) {
            // The file system's encoding cannot represent the name.
        }
        return Optional.empty();
    }

    /// Node.js adds the extension itself.
    private static boolean isReadable(Path path) {
        return Files.isReadable(path) || Files.isReadable(Path.of(path + ".js"));
    }

    private static Optional<String> script(List<String> words) {
        if (!INTERPRETER.matcher(words.getFirst()).matches()) {
            return Optional.empty();
        }
        boolean isShell = words.getFirst().endsWith("sh");
        for (int i = 1; i < words.size(); i++) {
            String word = words.get(i);
            if (isShell ? word.matches("-[a-z]*[cs][a-z]*") : NO_SCRIPT.matcher(word).matches()) {
                break;
            }
            if (!word.startsWith("-")) {
                // Without an extension, it may be an option's value or a Java class.
                boolean isOperand = i == 1 && !words.getFirst().endsWith("java");
                return Optional.of(word)
                        .filter(_ -> isOperand || SCRIPT_FILE.matcher(word).matches());
            }
        }
        return Optional.empty();
    }

    /// The words of each command of a list or pipeline, from its program on.
    private static List<List<String>> simpleCommands(
            String command, Map<String, String> environment) {
        List<List<String>> commands = new ArrayList<>(List.of(new ArrayList<>()));
        for (String token : TOKEN.matcher(command).results().map(MatchResult::group).toList()) {
            if (SEPARATOR.matcher(token).matches()) {
                commands.add(new ArrayList<>());
            } else if (!commands.getLast().isEmpty() || !PREFIX.matcher(token).matches()) {
                commands.getLast().add(expand(token.replaceAll("[\"']", ""), environment));
            }
        }
        commands.removeIf(List::isEmpty);
        return commands;
    }

    private static String expand(String word, Map<String, String> environment) {
        return VARIABLE.matcher(word)
                .replaceAll(variable -> {
                    String name = variable.group().replace("~", "HOME").replaceAll("\\W", "");
                    return Matcher.quoteReplacement(
                            environment.getOrDefault(name, variable.group()));
                });
    }
}
