package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The rule that keeps servers and processes out of the unit tier.
///
/// It reads sources, because the test classes of other modules are not on this class path.
class TestTiersTest {
    /// The calls that start a storage node, a control plane, a Raft server or a child process.
    private static final Pattern START =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\bnew (ProcessBuilder|RatisReplicationServer|VerifyRun|Mutations)\\(",
                            "\\b(RunningCluster|RunningMachine|RunningRegions|StorageNode|ControlPlane)(\\.|::)start",
                            "\\b(ChildProcess\\.start|OwnCluster\\.create|Shell\\.run)\\(",
                            "\\b(EphemeralCluster\\.builder|KvasirExtension[.(])",
                            "\\.startWith\\(",
                            "\\.startAll\\(\\)"));

    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*//.*$");

    /// The names that Surefire runs.
    private static final Pattern UNIT_TEST_NAME = Pattern.compile("Test.*|.*Tests?|.*TestCase");

    private static final Pattern TEST_METHOD =
            Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory|FuzzTest)\\b");

    private static final List<Source> SOURCES =
            Repository.files(".java").stream()
                    .filter(file -> file.toString().contains("/src/test/java/"))
                    .map(Source::read)
                    .toList();

    private record Source(Path module, String packageName, String name, String code) {
        static Source read(Path file) {
            Path module = Repository.module(file);
            Path directory = module.resolve("src/test/java").relativize(file.getParent());
            return new Source(
                    module,
                    directory.toString().replace('/', '.'),
                    file.getFileName().toString().replace(".java", ""),
                    COMMENT.matcher(Repository.text(file)).replaceAll(""));
        }

        boolean hasTests() {
            return TEST_METHOD.matcher(code).find();
        }

        boolean runsInUnitTier() {
            return hasTests() && UNIT_TEST_NAME.matcher(name).matches();
        }

        boolean uses(Source other) {
            String visibleName =
                    packageName.equals(other.packageName)
                            ? other.name
                            : other.packageName + "." + other.name;
            return module.equals(other.module)
                    && Pattern.compile("\\b" + Pattern.quote(visibleName) + "\\b")
                            .matcher(code)
                            .find();
        }
    }

    @Test
    void onlyTheEndToEndTestStartsServersOrProcessesInTheUnitTier() {
        assertThat(startingServersOrProcesses())
                .filteredOn(Source::runsInUnitTier)
                .map(Source::name)
                .as("a test class that starts servers or processes must be named *IT")
                .containsExactly("EndToEndTest");
    }

    @Test
    void everyTestClassBelongsToATier() {
        assertThat(SOURCES)
                .filteredOn(source -> source.hasTests() && !source.runsInUnitTier())
                .filteredOn(source -> !source.code().contains("abstract class " + source.name()))
                .map(Source::name)
                .as("Maven runs only classes named *Test or *IT")
                .allMatch(name -> name.endsWith("IT"));
    }

    /// Directly, or through other test classes of the same module.
    private static List<Source> startingServersOrProcesses() {
        List<Source> found = new ArrayList<>();
        List<Source> others = new ArrayList<>();
        for (Source source : SOURCES) {
            (START.matcher(source.code()).find() ? found : others).add(source);
        }
        Deque<Source> pending = new ArrayDeque<>(found);
        while (!pending.isEmpty()) {
            Source used = pending.pop();
            List<Source> users = others.stream().filter(source -> source.uses(used)).toList();
            others.removeAll(users);
            found.addAll(users);
            pending.addAll(users);
        }
        return found;
    }
}
