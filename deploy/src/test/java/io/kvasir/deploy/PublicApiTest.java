package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The comparison of this build's public API with the signatures of the last release.
class PublicApiTest {
    private static final Pattern IMPORT =
            Pattern.compile("import (?:static )?(io\\.kvasir\\.[a-z0-9.]+[A-Z]\\w*)");
    private static final Pattern VERSION = Pattern.compile("<version>(.+?)</version>");
    private static final Pattern HEADING = Pattern.compile("(?m)^## (\\d[\\w.-]+)");
    private static final Path LISTS =
            Repository.ROOT.resolve("deploy/src/test/resources/released-api");

    /// The members that the last release had deprecated, and that this one removes.
    private static final List<String> REMOVED =
            List.of(
                    "TableChange has new(Optional<Capacity>, Optional<Boolean>, Optional<TableClass>, Optional<String>, SequencedMap<String, String>, List<String>)",
                    "TableSettings has new(Capacity, boolean, TableClass, Optional<String>, SequencedMap<String, String>)");

    private static SortedSet<String> current;

    @BeforeAll
    static void readSignatures() throws Exception {
        current = PublicApi.onClassPath();
    }

    @Test
    void keepsTheSignaturesOfTheLastRelease() throws IOException {
        Path list = LISTS.resolve(lastRelease() + ".txt");
        assertThat(list).as("the list that .ci/released-api derives").isNotEmptyFile();

        assertThat(PublicApi.breaks(new TreeSet<>(Files.readAllLines(list)), current))
                .map(each -> each.replace("io.kvasir.model.table.", ""))
                .as("breaks of the public API: deprecate a member for one release first")
                .isEqualTo(REMOVED.stream().map(each -> "removed or changed: " + each).toList());
    }

    /// The commit of the version that is being released does not exist yet.
    private static String lastRelease() {
        String pom = Repository.text(Repository.ROOT.resolve("pom.xml"));
        String version = VERSION.matcher(pom).results().findFirst().orElseThrow().group(1);
        return HEADING.matcher(Repository.text(Repository.ROOT.resolve("CHANGELOG.md")))
                .results()
                .map(heading -> heading.group(1))
                .filter(release -> !release.equals(version))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theClientExposesNoTypeOfTheServers() {
        assertThat(current).isNotEmpty().noneMatch(PublicApi.SERVER_TYPE.asPredicate());
    }

    @Test
    void documentsAndExamplesImportOnlyPublicTypes() {
        Stream<Path> examples =
                Repository.files(".java").stream()
                        .filter(file -> file.toString().contains("/main/java/io/kvasir/examples/"));
        List<String> imported =
                Stream.concat(Repository.files(".md").stream(), examples)
                        .flatMap(file -> IMPORT.matcher(Repository.text(file)).results())
                        .map(match -> match.group(1))
                        .filter(type -> !type.startsWith("io.kvasir.examples."))
                        .map(type -> type.replace("io.kvasir.proto.v1.", "kvasir.v1."))
                        .distinct()
                        .toList();

        assertThat(imported).isNotEmpty().isSubsetOf(PublicApi.types(current));
    }
}
