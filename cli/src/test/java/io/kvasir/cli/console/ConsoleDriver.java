package io.kvasir.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.awaitility.core.ThrowingRunnable;

/// A user's actions on the console's pages, and assertions that wait for what the pages show.
public abstract class ConsoleDriver {
    private static final Duration WAIT = Duration.ofSeconds(90);

    /// WCAG AA for text of ordinary size.
    private static final double CONTRAST_MIN = 4.5;

    protected Browser browser;

    /// Checks for no overflow, a label on every control, and sufficient contrast.
    protected void requireReadable(String page) throws Exception {
        for (int width : new int[] {320, 1280}) {
            for (String scheme : List.of("dark", "light")) {
                browser.look(width, 900, scheme);
                until(
                        "document.documentElement.scrollWidth <= "
                                + width
                                + " && [...document.querySelectorAll('dialog')].every((each) => each.scrollWidth <= each.clientWidth)");
                JsonNode worst = browser.evaluate(Contrast.SCRIPT);
                assertThat(worst.get("ratio").asDouble())
                        .as("%s, %s: contrast of %s", page, scheme, worst)
                        .isGreaterThanOrEqualTo(CONTRAST_MIN);
                String kept = System.getProperty("kvasir.console.screenshots");
                if (kept != null) {
                    Files.write(
                            Path.of(kept, page + "-" + width + "-" + scheme + ".png"),
                            browser.screenshot());
                }
            }
        }
        until(
                "[...document.querySelectorAll('input, select, textarea, button')].every((each) => each.labels.length || each.ariaLabel || each.matches('button:not(:empty)'))");
    }

    protected void go(String page) throws Exception {
        browser.evaluate(
                "new Promise((done) => { addEventListener('hashchange', () => done()); location.hash = '#/"
                        + page
                        + "'; })");
    }

    /// Presses Enter on a button of the topmost dialog, or else of the page.
    protected void press(String label) throws Exception {
        until(
                """
                [...(document.querySelector('dialog:last-of-type') ?? main).querySelectorAll('button')].some((each) =>
                  (each.ariaLabel ?? each.textContent) === '%s' && !each.form?.ariaBusy && (each.focus(), each === document.activeElement))
                """
                        .formatted(label));
        browser.press("Enter");
    }

    protected void click(String selector) throws Exception {
        browser.evaluate("document.querySelector(\"" + selector + "\").click()");
    }

    protected void enter(String selector, String text) throws Exception {
        until(
                "[...document.querySelectorAll(\""
                        + selector
                        + "\")].some((each) => (each.focus(), each.select(), each === document.activeElement))");
        browser.type(text);
    }

    protected void see(String selector, String... texts) {
        eventually(() -> assertThat(text(selector)).contains(texts));
    }

    protected void until(String condition) {
        eventually(
                () -> assertThat(browser.evaluate(condition).asBoolean()).as(condition).isTrue());
    }

    /// Evaluation fails while a page loads.
    protected void eventually(ThrowingRunnable check) {
        await().atMost(WAIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> {
                    try {
                        check.run();
                    } catch (AssertionError e) {
                        throw new AssertionError(
                                e.getMessage() + "\n" + browser.complaints() + "\n" + text("body"),
                                e);
                    }
                });
    }

    protected String text(String selector) throws Exception {
        return browser.evaluate("document.querySelector(\"" + selector + "\")?.innerText").asText();
    }
}
