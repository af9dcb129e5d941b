package io.kvasir.replication.internals;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that the module's README lists exactly what the module changes in Ratis.
class ReadmeTest {
    private static final Path README = Path.of("README.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    @Test
    void namesTheReviewedVersion() {
        assertThat(README).content().contains("Apache Ratis " + RatisVersionTest.REVIEWED + ",");
    }

    @Test
    void listsEveryClassInRatisPackages() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/org/apache/ratis"))) {
            List<String> classes =
                    files.filter(Files::isRegularFile)
                            .map(file -> file.getFileName().toString().replace(".java", ""))
                            .filter(name -> !name.equals("package-info"))
                            .toList();
            assertThat(firstColumn("Replaced classes"))
                    .containsExactlyInAnyOrderElementsOf(classes);
        }
    }

    @Test
    void listsEveryReflectedMember() throws IOException {
        assertThat(firstColumn("Reflected members"))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(PrivateMember.values()).map(PrivateMember::shortName).toList());
    }

    /// The code spans in the first column of a section's table.
    private static List<String> firstColumn(String heading) throws IOException {
        return Files.readAllLines(README).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("|"))
                .flatMap(row -> CODE.matcher(row.substring(0, row.indexOf('|', 1))).results())
                .map(span -> span.group(1))
                .toList();
    }
}
