package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.Deployment;
import io.kvasir.proto.HealthAdvice;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that the product's messages name commands that exist, and that none that can appear under
/// `kvasir start` names a command that is rejected there, or an empty directory.
///
/// Messages have no common list, so this test reads the string literals of the sources.
class AdviceTest {
    private static final Pattern UNFIT =
            Pattern.compile(
                    String.join(
                            "|",
                            "control-plane (add|remove)\\b",
                            "kvasir node remove",
                            "kvasir certificates (issue|renew)",
                            "empty (data )?director",
                            "empty (it|the whole)",
                            "\\bsudo\\b"));

    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*//.*$");
    private static final Pattern LITERAL =
            Pattern.compile("\"\"\"([\\s\\S]*?)\"\"\"|\"((?:[^\"\\\\\\n]++|\\\\.)*+)\"");
    private static final Pattern COMMAND = Pattern.compile("`(kvasir( [a-z][a-z-]*)+)[ `]");
    private static final Pattern HEALTH_CODE =
            Pattern.compile("\\b(?:degraded|unavailable|notice|add)\\(\\s*\"([a-z-]+)\"");

    /// A text that says that it is for separate servers, or that only they get.
    private static final Pattern FOR_SEPARATE_SERVERS =
            Pattern.compile("(case SEPARATE_SERVERS ->\\s*\"|\"With separate servers)[^\"]*\"");

    /// Under `kvasir start`, the problems of the roster are not reported.
    private static final Set<String> SEPARATE_ONLY = Set.of("Roster.java");

    private static final Set<String> TOOLS = Set.of("tools", "chaos-tests", "examples");

    private record Statement(Path file, String code) {
        /// Its string literals, with a mark in place of whatever is between them.
        String text() {
            return LITERAL.matcher(code.replaceAll("\"\\s*\\+\\s*\"", ""))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.joining("…"));
        }

        /// The text as it appears under `kvasir start`.
        String textForMachines() {
            String text =
                    new Statement(file, FOR_SEPARATE_SERVERS.matcher(code).replaceAll("")).text();
            return HEALTH_CODE
                    .matcher(code)
                    .results()
                    .findFirst()
                    .map(match -> fitted(match.group(1), text))
                    .orElse(text);
        }
    }

    private static final List<Statement> STATEMENTS =
            Repository.files(".java").stream()
                    .filter(file -> file.toString().contains("/src/main/"))
                    .filter(file ->
                            !TOOLS.contains(Repository.ROOT.relativize(file).getName(0).toString()))
                    .flatMap(AdviceTest::statements)
                    .toList();

    private static Stream<Statement> statements(Path file) {
        return Stream.of(COMMENT.matcher(Repository.text(file)).replaceAll("").split(";\n"))
                .filter(code -> code.contains("\""))
                .map(code -> new Statement(file, code));
    }

    private static String fitted(String code, String step) {
        HealthReport report = HealthReports.of(List.of(HealthReports.degraded(code, "", step)));
        return HealthAdvice.fitted(report, Deployment.MACHINES).getProblems(0).getNextStep();
    }

    @Test
    void noAdviceUnderStartNamesARejectedCommandOrAnEmptyDirectory() {
        assertThat(STATEMENTS)
                .as("the search finds the advice for separate servers")
                .anyMatch(each -> UNFIT.matcher(each.text()).find());
        assertThat(
                        STATEMENTS.stream()
                                .filter(each ->
                                        !SEPARATE_ONLY.contains(
                                                each.file().getFileName().toString()))
                                .map(each ->
                                        each.file().getFileName() + ": " + each.textForMachines())
                                .filter(UNFIT.asPredicate()))
                .as("make these depend on the Deployment, or add a step to HealthAdvice")
                .isEmpty();
    }

    @Test
    void everyCommandInAMessageExists() {
        List<String> commands =
                STATEMENTS.stream()
                        .flatMap(each -> COMMAND.matcher(each.text()).results())
                        .map(match -> match.group(1))
                        .distinct()
                        .toList();

        assertThat(commands).contains("kvasir machine remove");
        commands.forEach(command -> DocumentedCommand.check(List.of(command.split(" "))));
    }
}
