package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rule that no behaviour depends on the text of a message, so that rewording one is safe.
class MessageTextTest {
    /// They judge the output of servers, as tests do.
    private static final List<String> TEST_TOOLS =
            List.of("chaos-tests", "tools/bench", "tools/testkit");

    /// The JDK, Netty, protobuf and RocksDB report these conditions only as text.
    private static final List<String> OF_LIBRARIES =
            List.of(
                    "BackgroundErrors.log",
                    "CorruptSstLog.isCorruption",
                    "CorruptSstLog.note",
                    "Endpoints.certificate",
                    "Endpoints.protocol",
                    "Endpoints.tlsMode",
                    "Incoming.unreadable",
                    "ItemCodec.parse",
                    "RocksScrub.isCorruption",
                    "SalvageCursor.requireCorruption");

    /// The text is part of a stored or sent format.
    private static final List<String> OF_FORMATS =
            List.of(
                    "FailureCause.ofReleasedText",
                    "ForwardedResponse.decode",
                    "Job.errorCode",
                    "Job.errorMessage");

    /// Servers of 0.6.0 send no field for it. These go after the next release.
    private static final List<String> OF_THE_LAST_RELEASE =
            List.of("FailureCause.ofWire", "Progress.delay");

    /// Only the text that is shown depends on it.
    private static final List<String> REWORDING =
            List.of(
                    "JsonErrors.reason",
                    "MappingException.within",
                    "RedactedLog.message",
                    "RequestFailure.messageWithCode");

    @Test
    void onlyTheListedMethodsTestTheTextOfAMessage() throws IOException {
        List<Path> product =
                MainSources.files().stream()
                        .filter(file ->
                                TEST_TOOLS.stream()
                                        .map(Repository.ROOT::resolve)
                                        .noneMatch(file::startsWith))
                        .toList();

        assertThat(found(product))
                .as("methods that test a message; use an error code, a FailureCause or a field")
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(OF_LIBRARIES, OF_FORMATS, OF_THE_LAST_RELEASE, REWORDING)
                                .flatMap(List::stream)
                                .toList());
    }

    @Test
    void findsEachWayToTestAMessage(@TempDir Path directory) throws IOException {
        String source =
                """
                class A {
                    static final String GONE = " has gone away";
                    boolean direct() { return String.valueOf(e.getMessage()).contains("x"); }
                    boolean local() { String text = f.message(); return text.startsWith(prefix()); }
                    boolean parameter(String reason) { return reason.endsWith(Other.END); }
                    boolean constant() { return Other.BEHIND.equals(server.getProblem()); }
                    boolean phrase(String any) { return any.contains(GONE); }
                    boolean pattern() { return CODE.matcher(e.toString()).find(); }
                    int selector() { return switch (e.getMessage()) { default -> 0; }; }
                    boolean repeated(String problem) { return problem.equals(logged); }
                    boolean present() { return !server.getProblem().isEmpty(); }
                    boolean name(String text) { return text.startsWith("kvasir."); }
                }
                """;

        assertThat(found(List.of(Files.writeString(directory.resolve("A.java"), source))))
                .containsExactlyInAnyOrder(
                        "A.direct",
                        "A.local",
                        "A.parameter",
                        "A.constant",
                        "A.phrase",
                        "A.pattern",
                        "A.selector");
    }

    private static Set<String> found(List<Path> sources) throws IOException {
        Set<String> found = new TreeSet<>();
        MainSources.parse(
                sources,
                (file, _, _, _) -> {
                    String type = file.getFileName().toString().replace(".java", "");
                    return new MessageTextScanner(method -> found.add(type + "." + method));
                });
        return found;
    }
}
