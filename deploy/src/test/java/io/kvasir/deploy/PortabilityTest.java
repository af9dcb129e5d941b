package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules that keep `./mvnw verify` and `./kvasir dev` free of what macOS lacks.
class PortabilityTest {
    private static final String KERNEL_FILE = "\"/(proc|sys)\\b";

    /// Kernel files, the calls that read them without a fallback, Netty's epoll transport, and
    /// sockets on other loopback addresses than 127.0.0.1.
    private static final Pattern LINUX_ONLY =
            Pattern.compile(
                    String.join(
                            "|",
                            KERNEL_FILE,
                            "\\b(ServerUse\\.of|ServerCpu\\.(consumed|ofCompilers))\\(",
                            "\\bEpoll[A-Z]",
                            "(Socket|SocketAddress|\\.start)\\([^;]*\"127\\.(?!0\\.0\\.1\\b)"));

    /// A blank line before a member of a top-level class.
    private static final Pattern MEMBER_START = Pattern.compile("\n\n(?= {4}\\S)");

    private static final Pattern NEWER_THAN_BASH_3 =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\b(mapfile|readarray|coproc|wait -n|(declare|local) -[Agnlu])\\b",
                            "\\$\\{\\w+(,|\\^|@|\\[-)",
                            "\\[\\[ -v |&>>|\\|&|;&"));

    @Test
    void unitTestsThatNeedLinuxRunOnlyThere() {
        List<String> unguarded = new ArrayList<>();
        for (Path file : Repository.files("Test.java")) {
            for (String member : MEMBER_START.split(Repository.text(file), -1)) {
                var use = LINUX_ONLY.matcher(member.replaceAll("(?m)^import .*", ""));
                if (use.find() && !member.contains("@EnabledOnOs(OS.LINUX)")) {
                    unguarded.add(file.getFileName() + ": " + use.group());
                }
            }
        }
        assertThat(unguarded).as("methods without @EnabledOnOs(OS.LINUX)").isEmpty();
    }

    @Test
    void onlyBenchmarksAndFaultInjectionNeedKernelFiles() {
        Pattern kernelFile = Pattern.compile(KERNEL_FILE);
        assertThat(Repository.files(".java"))
                .filteredOn(file -> file.toString().contains("/src/main/"))
                .filteredOn(file -> !file.startsWith(Repository.ROOT.resolve("tools/bench")))
                .filteredOn(file -> !file.startsWith(Repository.ROOT.resolve("chaos-tests")))
                .filteredOn(file -> kernelFile.matcher(Repository.text(file)).find())
                .map(file -> file.getFileName().toString())
                .as("readers of /proc or /sys, each of which needs a fallback")
                .containsExactlyInAnyOrder(
                        "ArgumentEncoding.java",
                        "RouterClusterConfig.java",
                        "ProcessIdentity.java",
                        "Screen.java",
                        "TrialJvm.java");
    }

    /// macOS has bash 3.2.
    @ParameterizedTest
    @ValueSource(strings = {"kvasir", ".mvn/find-jdk.sh"})
    void scriptsNeedOnlyBash3(String script) {
        assertThat(Repository.text(Repository.ROOT.resolve(script)).lines())
                .noneMatch(NEWER_THAN_BASH_3.asPredicate());
    }
}
