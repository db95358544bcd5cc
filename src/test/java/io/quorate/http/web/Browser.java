package io.quorate.http.web;

import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A local headless Chromium with a temporary profile. It can reach only this machine, so any other request fails. */
public final class Browser implements AutoCloseable {

    private static final List<String> BROWSER_PATHS =
            List.of("/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome", "/snap/bin/chromium");
    private static final List<String> DRIVER_PATHS = List.of(
            "/usr/bin/chromedriver", "/usr/lib/chromium-browser/chromedriver", "/snap/bin/chromium.chromedriver");

    /**
     * Silenced, because it warns at each start that Selenium has no classes for this browser's DevTools protocol.
     * The tests do not need those classes.
     */
    private static final Logger DEVTOOLS_LOGGER = Logger.getLogger("org.openqa.selenium.devtools.CdpVersionFinder");

    private final Path profile;
    private final ChromeDriver driver;

    private Browser(Path profile, ChromeDriver driver) {
        this.profile = profile;
        this.driver = driver;
    }

    /** Aborts the test when this machine has no Chromium, or no driver for it. */
    public static Browser open() {
        Path binary = findExecutable("CHROMIUM", BROWSER_PATHS);
        Path driverBinary = findExecutable("CHROMEDRIVER", DRIVER_PATHS);
        Path profile = createProfileFolder();
        DEVTOOLS_LOGGER.setLevel(Level.SEVERE);
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(binary.toFile());
        options.addArguments(
                "--headless",
                "--disable-quic",
                "--disable-gpu",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.*.*.*",
                "--window-size=1440,900",
                "--user-data-dir=" + profile);
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        options.setExperimentalOption("prefs", Map.of("download.default_directory", profile.toString()));
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(driverBinary.toFile())
                .usingPort(FreePort.allocate())
                .build();
        return new Browser(profile, new ChromeDriver(service, options));
    }

    private static Path findExecutable(String environmentVariable, List<String> paths) {
        Optional<Path> executable = Stream.concat(Stream.ofNullable(System.getenv(environmentVariable)), paths.stream())
                .map(Path::of)
                .filter(Files::isExecutable)
                .findFirst();
        if (executable.isEmpty()) {
            Assumptions.abort("no browser for the web UI tests: none of " + paths + " exists, and $"
                    + environmentVariable + " does not name an executable (Debian: chromium and chromium-driver)");
        }
        return executable.orElseThrow();
    }

    private static Path createProfileFolder() {
        try {
            return Files.createTempDirectory("quorate-browser");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the browser's profile folder", e);
        }
    }

    public void navigateTo(String address) {
        driver.get(address);
    }

    public String title() {
        return evaluate("document.title");
    }

    public void deleteCookies() {
        driver.manage().deleteAllCookies();
    }

    /** Where the browser saves a downloaded file. */
    Path download(String fileName) {
        return profile.resolve(fileName);
    }

    void reload() {
        driver.navigate().refresh();
    }

    /** The rendered text of each matching element. */
    public List<String> texts(String selector) {
        return texts("return [...document.querySelectorAll(arguments[0])].map(e => e.innerText)", selector);
    }

    private List<String> texts(String script, String selector) {
        return driver.executeScript(script, selector) instanceof List<?> elementTexts
                ? elementTexts.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** The text of the first element that matches; empty when there is none. */
    String text(String selector) {
        return texts(selector).stream().findFirst().orElse("");
    }

    /**
     * Finds and clicks the first matching element in one step, because the page may redraw it at any time.
     *
     * @throws org.openqa.selenium.JavascriptException if no element matches, or the element is hidden or covered
     */
    void click(String selector) {
        driver.executeScript("""
                const target = document.querySelector(arguments[0]);
                if (!target) throw new Error('nothing to click matches ' + arguments[0]);
                target.scrollIntoView({ block: 'center' });
                const box = target.getBoundingClientRect();
                const hit = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
                if (!target.contains(hit)) throw new Error(arguments[0] + ' is hidden or covered');
                target.click();
                """, selector);
    }

    /** Evaluates a JavaScript expression in the page and returns its value as text. */
    public String evaluate(String expression) {
        return String.valueOf(driver.executeScript("return String(" + expression + ")"));
    }

    /** Awaits a JavaScript promise in the page and returns its result as text. */
    public String evaluateAsync(String expression) {
        driver.manage().timeouts().scriptTimeout(Duration.ofSeconds(60));
        return String.valueOf(driver.executeAsyncScript("const done = arguments[0]; (" + expression
                + ").then(v => done(String(v)), e => done('failed: ' + e))"));
    }

    /**
     * Sends keys to the focused element without holding a reference to it, because the page may redraw it at any time.
     */
    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Presses the mouse button on one element and moves the pointer to another. */
    void drag(String from, String to) {
        new Actions(driver).clickAndHold(find(from)).moveByOffset(12, 0).perform();
        new Actions(driver).moveToElement(find(to)).perform();
    }

    void drop() {
        new Actions(driver).release().perform();
    }

    /** Replaces the text of an input, or picks the option that starts with the text. */
    public void type(String selector, String text) {
        WebElement field = find(selector);
        if (field.getTagName().equals("input")) {
            field.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE);
        }
        field.sendKeys(text);
    }

    private WebElement find(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    void runScript(String script) {
        driver.executeScript(script);
    }

    byte[] screenshot() {
        return driver.getScreenshotAs(OutputType.BYTES);
    }

    public void clearCache() {
        driver.executeCdpCommand("Network.clearBrowserCache", Map.of());
    }

    void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** @param scheme {@code light} or {@code dark} */
    void emulateColorScheme(String scheme) {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** The browser console's messages since the last call. */
    public List<String> consoleMessages() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
        try (Stream<Path> files = Files.walk(profile)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the browser's profile " + profile, e);
        }
    }
}
