package io.kvasir.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.cli.console.Browser;
import io.kvasir.cli.console.ConsoleDriver;
import io.kvasir.client.KvasirClient;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the console in a real browser, against three machines of `kvasir start`. They share the
/// cluster, so those that kill machines run last.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
class ConsoleOnMachinesBrowserIT extends ConsoleDriver {
    private final Closing running = new Closing();

    /// The machines that have not been killed, by id.
    private final SequencedMap<String, LoopbackMachine> machines = new TreeMap<>();

    private Map.Entry<String, String> adminKey;

    /// The owner's client on the first machine.
    private KvasirClient client;

    @BeforeAll
    @Timeout(400)
    void start(@TempDir Path directory) throws Exception {
        assumeTrue(
                Browser.find().isPresent(),
                "no browser: install chromium, or name one in KVASIR_BROWSER");
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        LoopbackMachine first = add(directory);
        first.start(LoopbackMachine.firstStart(ports));
        client = running.add(first.client());
        adminKey = first.directory().userKey("admin").orElseThrow();
        String token = first.ok("kvasir machine token");
        while (machines.size() < 3) {
            add(directory).start(LoopbackMachine.firstStart(ports), Map.of("KVASIR_JOIN", token));
        }
        browser = running.add(new Browser(Browser.find().get(), directory.resolve("browser")));
        browser.ignoreCertificateErrors();
        browser.look(1280, 900, "light");
        Awaitility.await()
                .atMost(LoopbackMachine.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    HealthReport health = client.admin().health();
                    assertThat(health.getVerdict())
                            .as("%s", health)
                            .isEqualTo(HealthReport.Verdict.HEALTHY);
                    assertThat(health.getProblemsList())
                            .noneMatch(each -> each.getCode().equals("one-copy"));
                });
    }

    private LoopbackMachine add(Path directory) throws Exception {
        String id = "machine-" + (machines.size() + 1);
        machines.put(id, running.add(new LoopbackMachine(directory.resolve(id))));
        return machines.get(id);
    }

    @AfterAll
    void stop() {
        running.close();
    }

    @Test
    void everyVoterServesTheConsole() throws Exception {
        for (String machine : machines.keySet()) {
            logIn(machine, "admin", adminKey);
            go("servers");
            see("#machines", "machine-1", "machine-2", "machine-3", "voter");
        }
    }

    /// Opens the overview on a machine.
    ///
    /// @param key an access key id and its secret
    private void logIn(String machine, String user, Map.Entry<String, String> key)
            throws Exception {
        int port = MachineSettings.stored(machines.get(machine).directory()).port(Port.HTTP);
        browser.visit(
                "https://%s:%s@127.0.0.1:%d/console/login"
                        .formatted(key.getKey(), URLEncoder.encode(key.getValue(), UTF_8), port));
        until("location.port === '" + port + "' && !location.hash");
        see("#user", user);
    }
}
