package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.machine.JoinSecrets;
import io.kvasir.machine.MembershipRecord;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the Compose file and the cloud-init example use real commands, variables and paths.
class ProvisioningExamplesTest {
    private static final String COMPOSE = text("deploy/compose.yaml");
    private static final String CLOUD_INIT = text("deploy/cloud-init.yaml");

    @Test
    void setOnlyVariablesThatStartDocuments() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        List<String> known = new ArrayList<>();
        Kvasir.commandLine(Screen.plain(nowhere, nowhere))
                .getSubcommands()
                .get("start")
                .getCommandSpec()
                .options()
                .forEach(each ->
                        known.addAll(found("(KVASIR_\\w+)", String.join(" ", each.description()))));
        for (String example : List.of(COMPOSE, CLOUD_INIT)) {
            assertThat(found("(?m)^ +(KVASIR_\\w+)[:=]", example)).hasSize(2).isSubsetOf(known);
        }
    }

    @Test
    void composeListsItsServicesAndKeepsTheirData() throws IOException {
        JsonNode file = new YAMLMapper().readTree(COMPOSE);
        List<String> services = new ArrayList<>();
        file.get("services").fieldNames().forEachRemaining(services::add);
        assertThat(addresses(file.at("/x-machine/environment/KVASIR_MACHINES").asText()))
                .isEqualTo(addresses(String.join(",", services)));
        String volume = found("(?m)^VOLUME (.+)", text("deploy/Dockerfile")).getFirst();
        assertThat(file.get("services").findValues("volumes"))
                .map(each -> each.get(0).asText())
                .hasSameSizeAs(services)
                .doesNotHaveDuplicates()
                .allMatch(each -> each.endsWith(":" + volume));
        assertThat(text("deploy/Dockerfile")).doesNotContain("HOME=");
        String state = found("(?m)^ENV KVASIR_STATE=(.+)", text("deploy/Dockerfile")).getFirst();
        assertThat(Path.of(state).startsWith(volume)).isFalse();
        assertThat(file.get("services").findValues("volumes"))
                .map(each -> each.path(1).asText())
                .doesNotHaveDuplicates()
                .allMatch(each -> each.endsWith(":" + state));
        List<String> commands =
                found(
                        "(?:--rm|exec kvasir-1) (kvasir [a-z0-9 -]+)",
                        COMPOSE.replaceAll("kvasir:[0-9.]+ ", "kvasir "));
        assertThat(commands).isNotEmpty();
        commands.forEach(each -> ShellScript.commands(each).forEach(DocumentedCommand::check));
        DocumentedCommand.check(List.of("kvasir", file.at("/x-machine/command/0").asText()));
    }

    /// A release tags its image only with its version.
    @Test
    void examplesRunTheImageOfThisRelease() {
        String image = "kvasir:" + ProcessRecord.VERSION.replace("-SNAPSHOT", "");
        String examples = COMPOSE + text("docs/MACHINES.md") + text("docs/TESTING.md");

        assertThat(
                        found(
                                "(?:image: (?:\\$\\{\\w+:-)?|docker run [^\\n)]* )(kvasir[\\w:.]*)(?: start| machine|}|\\n)",
                                examples))
                .hasSizeGreaterThanOrEqualTo(4)
                .containsOnly(image);
    }

    @Test
    void cloudInitConfiguresThePackagesService() throws IOException {
        assertThat(CLOUD_INIT).startsWith("#cloud-config\n");
        JsonNode file = new YAMLMapper().readTree(CLOUD_INIT);
        assertThat(text("deploy/debian/units/start.conf"))
                .contains("EnvironmentFile=-" + file.at("/write_files/0/path").asText() + "\n");
        assertThat(text("deploy/debian/units/kvasir-SERVER.service"))
                .contains("WorkingDirectory=" + file.at("/mounts/0/1").asText() + "\n");
        assertThat(addresses(found("KVASIR_MACHINES=(.+)", CLOUD_INIT).getFirst())).hasSize(3);
    }

    @Test
    void theServicesRecordTheirMembershipOutsideTheDataDisk() {
        String unit = text("deploy/debian/units/kvasir-SERVER.service");
        Path state = Path.of(found(MembershipRecord.VARIABLE + "=(.+)", unit).getFirst());
        assertThat(state.startsWith(found("WorkingDirectory=(.+)", unit).getFirst())).isFalse();
        assertThat(found("StateDirectory=(.+)", unit).getFirst().split(" ", -1))
                .as("the directories that the sandbox can write")
                .contains(Path.of("/var/lib").relativize(state).toString());
    }

    private static List<String> addresses(String list) {
        return new SharedConfiguration(JoinSecrets.create(), List.of(list.split(",", -1)))
                .addresses();
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
    }

    private static String text(String path) {
        return Repository.text(Repository.ROOT.resolve(path));
    }
}
