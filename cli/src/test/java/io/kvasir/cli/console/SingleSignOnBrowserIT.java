package io.kvasir.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logins of a real browser at npm's `oidc-provider`, which is on another site than the console.
@Tag("soak")
class SingleSignOnBrowserIT {
    private static final Duration WAIT = Duration.ofMinutes(2);

    @TempDir Path directory;
    private final int providerPort = new LoopbackPorts(new SecureRandom()).next();
    private Browser browser;
    private String console;

    @Test
    void logsInAndShowsDenialAndRevocation() throws Exception {
        assumeTrue(
                Browser.find().isPresent(),
                "no browser: install chromium, or name one in KVASIR_BROWSER");
        install();
        try (RunningCluster _ =
                        RunningCluster.startNew(
                                Files.createDirectory(directory.resolve("cluster")),
                                this::configure);
                Browser opened = new Browser(Browser.find().get(), directory.resolve("browser"))) {
            browser = opened;
            Process provider =
                    start("node", "provider.mjs", "" + providerPort, console + "/console/callback");
            try {
                await().atMost(WAIT)
                        .untilAsserted(() ->
                                assertThat(directory.resolve("node.log"))
                                        .content()
                                        .contains("listening"));
                logInAndOut();
                loseAccess();
            } finally {
                provider.destroyForcibly().waitFor();
            }
        }
        assertThat(Files.readAllLines(directory.resolve("ROUTER.audit")))
                .anySatisfy(line ->
                        assertThat(line).contains("viewer/ada", "console", "dynamodb:Scan"));
    }

    private void logInAndOut() throws Exception {
        browser.visit(console + "/console");
        click("Log in with single sign-on");
        click("[ Cancel ]");
        see("Access denied", "access_denied");

        click("Log in with single sign-on");
        see("Sign-in");
        browser.evaluate(
                "Object.assign(document.forms[0].login, {value: 'ada'}).form.password.value = 'any'");
        click("Sign-in");
        click("Continue");
        see("Logged in as viewer/ada", "Log out", "alive");
        assertThat(browser.evaluate("document.cookie").asText()).isEmpty();
        assertThat(
                        call(
                                "CreateTable",
                                "{table: 'Orders', keySchema: {partitionKey: {name: 'id', type: 1}}}"))
                .contains("\"response\"");
        assertThat(call("Scan", "{table: 'Orders'}"))
                .contains("assumed-role/viewer/ada is not authorized");

        click("Log out");
        click("Log in with single sign-on");
        see("Logged in as viewer/ada");
    }

    private void loseAccess() throws Exception {
        trust("grace");
        see("the session was revoked");
        browser.visit(console + "/console/?reload");
        see("Not logged in", "the session was revoked");
        click("Log in with single sign-on");
        see("Access denied", "trusts the subject 'ada'");
    }

    /// Copies the provider next to the packages that `.ci/prepare.sh` installed for it.
    private void install() throws IOException {
        String modules = System.getenv("KVASIR_TEST_OIDC_MODULES");
        assumeTrue(
                modules != null,
                "run `npm ci` next to provider.mjs, and name its node_modules in KVASIR_TEST_OIDC_MODULES");
        Files.createSymbolicLink(directory.resolve("node_modules"), Path.of(modules));
        try (InputStream in = getClass().getResourceAsStream("provider/provider.mjs")) {
            Files.copy(in, directory.resolve("provider.mjs"));
        }
    }

    private Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(command[0] + ".log").toFile())
                .start();
    }

    private void configure(ServerProcess server) {
        if (server.role() != ServerProcess.Role.NODE) {
            server.change("users", directory.resolve("users"));
            server.change("audit-file", directory.resolve(server.role().name() + ".audit"));
        }
        if (server.role() == ServerProcess.Role.CONTROL_PLANE) {
            console = "http://localhost:" + server.setting("http-port");
            trust("ada");
        }
    }

    private void trust(String subject) {
        try {
            Files.writeString(
                    directory.resolve("users"),
                    """
                    {"users": {}, "sessionKeys": "0123456789abcdef0123456789abcdef",
                     "issuers": {"staff": {"url": "http://127.0.0.1:%d"}},
                     "console": {"issuer": "staff", "clientId": "console", "clientSecret": "a secret:+/", "url": "%s"},
                     "roles": {"viewer": {"issuer": "staff", "audience": "console", "subject": "%s", "policies": {"p":
                       {"Statement": {"Effect": "Allow", "Action": ["kvasir:ViewConsole", "dynamodb:CreateTable"], "Resource": "*"}}}}}}
                    """
                            .formatted(providerPort, console, subject));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String call(String method, String request) throws Exception {
        return browser.evaluate(
                        """
                        fetch('/console/api/%s', {method: 'POST', body: JSON.stringify(%s),
                          headers: {'Content-Type': 'application/json', 'X-Kvasir-Console': '1'}}).then((r) => r.text())
                        """
                                .formatted(method, request))
                .asText();
    }

    private void click(String text) throws Exception {
        see(text);
        browser.evaluate(
                "[...document.querySelectorAll('a, button')].find((each) => each.innerText === '%s').click()"
                        .formatted(text));
    }

    /// Evaluation fails while a page loads.
    private void see(String... texts) {
        await().atMost(WAIT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(browser.evaluate("document.body.innerText").asText())
                                .contains(texts));
    }
}
