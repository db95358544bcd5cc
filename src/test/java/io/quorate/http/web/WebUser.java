package io.quorate.http.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.JavascriptException;

/** Performs a user's actions in the web UI. Each action waits until the page is ready for it. */
public record WebUser(Browser browser) {

    /** A directory for screenshots of each inspected page; none are taken by default. */
    private static final String SCREENSHOT_FOLDER = System.getProperty("quorate.screenshots", "");

    private static final String AXE_VIOLATIONS_SCRIPT = """
            axe.run({resultTypes: ['violations']}).then(result => result.violations
                .filter(v => ['serious', 'critical'].includes(v.impact))
                .map(v => `${v.id}: ${v.nodes[0].html} ${v.nodes[0].failureSummary}`).join('; '))""";

    public void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreException(JavascriptException.class)
                .untilAsserted(assertion);
    }

    public void sees(String selector, String... texts) {
        try {
            eventually(() -> {
                var elementTexts = browser.texts(selector);
                assertThat(elementTexts)
                        .as(() -> selector + " should match an element; the page text is: " + browser.text("body"))
                        .isNotEmpty();
                for (String text : texts) {
                    assertThat(String.join("\n", elementTexts)).contains(text);
                }
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + " Browser console: " + browser.consoleMessages(), e);
        }
    }

    public void seesNo(String selector) {
        eventually(() -> assertThat(browser.texts(selector)).as(selector).isEmpty());
    }

    public void click(String selector) {
        sees(selector);
        eventually(() -> browser.click(selector));
    }

    public void signIn(String name, String password) {
        sees("#sign-in");
        browser.type("#sign-in [name=user]", name);
        browser.type("#sign-in [name=password]", password);
        click("#sign-in [type=submit]");
    }

    public void fill(String field, String text) {
        String selector = "dialog [name=" + field + "]";
        sees(selector);
        browser.type(selector, text);
    }

    public void submit() {
        click("dialog [type=submit]:enabled");
    }

    /** Submits a dialog that shows no plan to review; the dialog closes on success. */
    public void save() {
        submit();
        seesNo("dialog[open]");
    }

    void awaitPhase(String phase) {
        sees("[data-phase=" + phase + "]");
    }

    public void runPlan() {
        awaitPhase("review");
        submit();
        awaitPhase("done");
    }

    public void closeDialog() {
        click("dialog [data-close]");
        seesNo("dialog[open]");
    }

    public void chooseMenuCommand(Object server, String command) {
        click(cardSelector(server) + " [data-menu]");
        click("dialog [data-command=" + command + "]");
    }

    void runMenuCommand(Object server, String command) {
        chooseMenuCommand(server, command);
        runPlan();
        closeDialog();
    }

    /** Confirms a destructive action by typing the name of its subject, runs the plan and closes the dialog. */
    void confirm(Object subject) {
        fill("confirmation", subject.toString());
        runPlan();
        closeDialog();
    }

    public static String cardSelector(Object server) {
        return ".card[data-key='" + server + "']";
    }

    void drag(String from, String to) {
        awaitAnimations();
        browser.drag(from, to);
    }

    private void awaitAnimations() {
        browser.evaluateAsync(
                "new Promise(requestAnimationFrame).then(() => Promise.allSettled(document.getAnimations().map(a => a.finished)))");
    }

    /**
     * Asserts that axe-core finds no serious violation and that nothing overflows. Checks a narrow window with the
     * dark theme and a wide window with the light theme.
     */
    public void assertAccessible(String name) {
        seesNo(".loading");
        try (InputStream axe = Objects.requireNonNull(WebUser.class.getResourceAsStream("/axe.min.js"))) {
            if (browser.evaluate("typeof axe").equals("undefined")) {
                browser.runScript(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
            }
            assertAccessible(name + "-narrow", "dark", 390);
            if (!SCREENSHOT_FOLDER.isEmpty()) {
                browser.resize(1440, 900);
                saveScreenshot(name + "-dark");
            }
            assertAccessible(name + "-light", "light", 1440);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertAccessible(String name, String scheme, int width) throws IOException {
        browser.resize(width, 900);
        browser.emulateColorScheme(scheme);
        saveScreenshot(name);
        // A live update can redraw the page during a check.
        eventually(() -> assertThat(browser.evaluateAsync(AXE_VIOLATIONS_SCRIPT))
                .as(name)
                .isEmpty());
        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('html, main, .dialog-body')].filter(e => e.scrollWidth > e.clientWidth)"))
                .as("horizontal overflow of " + name)
                .isEmpty();
    }

    private void saveScreenshot(String name) throws IOException {
        if (!SCREENSHOT_FOLDER.isEmpty()) {
            awaitAnimations();
            Files.write(
                    Files.createDirectories(Path.of(SCREENSHOT_FOLDER)).resolve(name + ".png"), browser.screenshot());
        }
    }
}
