package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.Warning;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that docs/TROUBLESHOOTING.md explains every health code, and none that does not exist.
///
/// The codes have no common list. Each is a constant of [Warning], or a string literal that is the
/// first argument of a method that builds a `HealthProblem`, so this test reads the sources.
class TroubleshootingDocumentTest {
    private static final Pattern BUILDS_PROBLEMS = Pattern.compile("\\bHealth(Reports|Problem)\\b");
    private static final Pattern CODE =
            Pattern.compile(
                    "\\b(?:degraded|unavailable|notice|add|setCode)\\(\\s*\"([a-z]+(?:-[a-z]+)*)\"");

    /// The columns are code, verdict, meaning and remedy.
    private static final List<List<String>> ROWS =
            Markdown.of(Repository.ROOT.resolve("docs/TROUBLESHOOTING.md")).rows();

    private static NavigableSet<String> codesInSources() {
        NavigableSet<String> codes = new TreeSet<>();
        Stream.of(Warning.values()).map(Warning::code).forEach(codes::add);
        Repository.files(".java").stream()
                .filter(file -> file.toString().contains("/src/main/"))
                .map(Repository::text)
                .filter(text -> BUILDS_PROBLEMS.matcher(text).find())
                .flatMap(text -> CODE.matcher(text).results())
                .forEach(match -> codes.add(match.group(1)));
        return codes;
    }

    @Test
    void listsEveryHealthCodeOnce() {
        assertThat(ROWS)
                .map(row -> Markdown.names(row.getFirst()).getFirst())
                .as("the health codes of docs/TROUBLESHOOTING.md")
                .containsExactlyInAnyOrderElementsOf(codesInSources());
    }

    @Test
    void givesEveryCodeAVerdictAMeaningAndARemedy() {
        assertThat(ROWS)
                .isNotEmpty()
                .allSatisfy(row -> {
                    assertThat(row.get(1)).containsPattern("^(healthy|degraded|unavailable)\\b");
                    assertThat(row.subList(2, 4)).noneMatch(String::isEmpty);
                });
    }
}
