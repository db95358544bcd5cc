package io.quorate.http.web;

import static io.quorate.control.observe.readmodel.SampleServers.brokenReplica;
import static io.quorate.control.observe.readmodel.SampleServers.failedProbe;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.replica;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static io.quorate.control.observe.readmodel.SampleServers.topology;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Downtime;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.Keys;

/** Tests the web UI's content, live updates and controls. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class FleetPageIT {

    private static final String HTML_INJECTION = "<img src=x onerror=window.injected=1>\"'&";

    private Browser browser;
    private WebUiNode node;

    @BeforeAll
    void openBrowser() {
        browser = Browser.open();
    }

    @AfterAll
    void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void startNode() {
        node = new WebUiNode();
        publishUnanalyzed(node.readModel, SampleServers.shopTopology());
        publishUnanalyzed(node.readModel, SampleServers.paymentsTopology());
        browser.resize(1440, 900);
        browser.emulateColorScheme("light");
        browser.consoleMessages();
    }

    @AfterEach
    void stopNode() {
        browser.navigateTo("about:blank");
        node.close();
    }

    private void open(String urlFragment) {
        browser.navigateTo(node.address() + urlFragment);
        eventually(() -> assertThat(browser.text(".connection")).startsWith("Live"));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(assertion);
    }

    private void assertNoConsoleMessages() {
        assertThat(browser.consoleMessages()).isEmpty();
    }

    private String serverRowText(String key) {
        return browser.text(".server[data-key='" + key + "']");
    }

    @Test
    void listsTheClustersWithTheirHealthWorstFirst() {
        open("");

        assertThat(browser.texts(".cluster-title")).containsExactly("pay1:3306", "shop");
        assertThat(browser.texts(".health-word")).containsExactly("Warning", "OK");
        assertThat(browser.text(".cluster.warning .cluster-reason")).contains("pay2:3306");
        assertThat(browser.title()).startsWith("Warning (1)");
        assertThat(browser.text(".node")).contains("node1", "leader");
        assertNoConsoleMessages();
    }

    @Test
    void showsTheReadinessOfEachClusterAndItsFailedChecks() {
        open("#/cluster/pay1%3A3306");

        WebUser user = new WebUser(browser);
        user.sees(".cluster.warning .cluster-readiness .warning");
        user.sees(".cluster.ok .cluster-readiness .ok");
        user.click(".readiness[data-state=not_ready] a");

        user.sees("tr:has([data-gate].fail) pre", "quorate-client policy pay1:3306 set recoverPrimary=true");
        assertThat(browser.texts("[data-gate].fail")).hasSize(2);
        assertThat(browser.texts("[data-gate].pass")).isNotEmpty();
        assertNoConsoleMessages();
    }

    @Test
    void showsWhatAClusterSurvives() {
        WebUser user = new WebUser(browser);

        open("#/cluster/db1%3A3306/readiness");
        user.sees("[data-outcome=loses_commits]");
        open("#/cluster/pay1%3A3306/readiness");
        user.sees("tr:has([data-outcome=needs_operator]) pre", "quorate-client force-master-failover pay1:3306");

        assertThat(browser.texts("[data-outcome=automatic]")).isEmpty();
        assertNoConsoleMessages();
    }

    @Test
    void warnsWhenTwoClustersClaimOneAlias() {
        node.apply(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
        node.apply(new ClusterChange.RegisterCluster("out1:3306", "c-2", "out1:3306", new TreeSet<>()));
        publishUnanalyzed(
                node.readModel,
                topology(
                        "out1:3306",
                        successfulProbe(primary("out1", "shop", "out2")),
                        successfulProbe(replica("out2", "out1"))));
        open("");

        assertThat(browser.texts(".cluster-title")).contains("shop", "out1:3306");
        new WebUser(browser).sees(".verdict.warning [data-code=alias_conflict]", "shop", "db1:3306");
        assertNoConsoleMessages();
    }

    @Test
    void findsAClusterByTheNameOfAServer() {
        open("");

        browser.press("/");
        browser.press("db3");

        eventually(() -> assertThat(browser.texts(".cluster-title")).containsExactly("shop"));
        assertNoConsoleMessages();
    }

    @Test
    void drawsTheReplicationTree() {
        open("#/cluster/shop");

        assertThat(browser.text("h1")).isEqualTo("shop");
        assertThat(serverRowText("db1:3306")).contains("Primary", "writable", "8.0.31", "dc1");
        assertThat(serverRowText("db2:3306")).contains("Replica", "replicating", "0 s");
        assertThat(browser.evaluate("[...document.querySelectorAll('.server')].map(r => r.ariaLevel)"))
                .isEqualTo("1,2,2");
        assertNoConsoleMessages();
    }

    @Test
    void showsAPrimaryFailureWithoutAPageReload() {
        open("#/cluster/shop");

        publishUnanalyzed(
                node.readModel,
                topology(
                        "db1:3306",
                        failedProbe(primary("db1", "shop", "db2", "db3")),
                        successfulProbe(brokenReplica("db2", "db1")),
                        successfulProbe(replica("db3", "db1"))));

        eventually(() -> assertThat(serverRowText("db1:3306")).contains("Unreachable", "writable when last seen"));
        new WebUser(browser).sees(".verdict.failing [data-code=primary_unreachable]", "db1:3306");
        assertThat(serverRowText("db2:3306")).contains("stopped", "Duplicate entry '1' & more");
        browser.click(".log-toggle");
        new WebUser(browser).sees(".log-lines", "db1:3306 is unreachable: connection refused");
        assertNoConsoleMessages();
    }

    @Test
    void keepsShowingAClusterAfterAFailoverRenamesIt() {
        open("#/cluster/shop");
        node.beginRecovery("connection refused");

        publishUnanalyzed(
                node.readModel,
                topology(
                        "db2:3306",
                        successfulProbe(primary("db2", "shop", "db3")),
                        successfulProbe(replica("db3", "db2"))));
        publishUnanalyzed(node.readModel, topology("db1:3306", failedProbe(primary("db1", ""))));
        node.endRecovery(612, "db2", "db1");

        eventually(() -> assertThat(browser.texts(".server-cell .server-name"))
                .containsExactly("db2:3306", "db3:3306", "db1:3306"));
        eventually(() -> assertThat(serverRowText("db1:3306")).contains("Former primary", "Unreachable"));
        assertThat(browser.texts(".cluster-title")).containsExactly("pay1:3306", "shop");
        assertNoConsoleMessages();
    }

    @Test
    void showsTimedRecoveryStepsAndAcknowledgesTheRecovery() {
        open("#/cluster/shop");

        node.beginRecovery("both replicas lost their connection");
        node.recordStep(12, "db2:3306: chosen, most advanced");
        eventually(() -> assertThat(browser.text(".verdict")).contains("Recovering", "db2:3306: chosen"));
        node.recordStep(340, "db2:3306: make it writable: 28 ms");
        node.endRecovery(612, "db2", "db3");

        eventually(() -> assertThat(browser.text(".recovery-head")).contains("db2:3306 replaced db1:3306"));
        assertThat(browser.text(".recovery-span")).isEqualTo("612 ms");
        assertThat(browser.texts(".step-ms")).containsExactly("+12 ms", "+340 ms");
        assertThat(browser.texts(".step-message"))
                .containsExactly("db2:3306: chosen, most advanced", "db2:3306: make it writable: 28 ms");
        assertThat(browser.text(".lost")).contains("1 replica could not be repointed: db3:3306");
        browser.click(".recovery summary");
        assertThat(browser.text(".recovery .bullets")).isEqualTo("both replicas lost their connection");

        new WebUser(browser).click(".recovery-foot button");
        eventually(() ->
                assertThat(browser.evaluate("document.activeElement.name")).isEqualTo("comment"));
        browser.press("power supply replaced", Keys.ENTER);

        eventually(() -> assertThat(browser.text(".acknowledged")).contains("power supply replaced"));
        assertThat(node.log.state().recoveries().recoveries().get(0).acknowledgement())
                .hasValueSatisfying(
                        acknowledgement -> assertThat(acknowledgement.comment()).isEqualTo("power supply replaced"));
        assertNoConsoleMessages();
    }

    @Test
    void aPrimaryThatStaysIsNotShownAsItsOwnReplacement() {
        open("#/cluster/shop");
        node.beginRecovery("restarted");
        node.endRecovery(612, "db1", "db3");

        eventually(() -> assertThat(browser.texts(".recovery:not(.recovering) .recovery-title .server-name"))
                .hasSize(1));
    }

    @Test
    void aRecoveryLeadsWithItsCostAndFollowsACorrection() {
        open("#/cluster/shop");
        node.beginRecovery("connection refused");
        node.endRecovery(612, "db2", "db3");
        eventually(() ->
                assertThat(browser.text(".recovery.warning .recovery-title")).startsWith("Commits possibly lost"));

        node.correctCost(RecoveryCost.of(RecoveryCost.Reason.FOUND_ON_OLD_PRIMARY)
                .corrected(
                        RecoveryCost.Reason.FOUND_ON_OLD_PRIMARY,
                        Optional.of(new RecoveryRecord.Loss("0-1-7", Optional.of(2L), Instant.EPOCH))));

        eventually(() ->
                assertThat(browser.text(".recovery.failing .recovery-title")).startsWith("Commits lost"));
        assertThat(browser.text(".recovery-cost")).contains("0-1-7");
    }

    @Test
    void escapesHtmlInAliasesDowntimesAndRecoverySteps() {
        publishUnanalyzed(
                node.readModel,
                topology(
                        "odd1:3306",
                        successfulProbe(primary("odd1", HTML_INJECTION, "odd2")),
                        successfulProbe(replica("odd2", "odd1"))));
        node.apply(new MetadataChange.BeginDowntime(new Downtime(
                SampleServers.key("odd2"),
                HTML_INJECTION,
                HTML_INJECTION,
                WebUiNode.NOW,
                WebUiNode.NOW.plusSeconds(3600))));
        node.beginRecovery("evidence " + HTML_INJECTION);
        node.recordStep(1, HTML_INJECTION);
        open("#/cluster/odd1%3A3306");

        assertThat(browser.text("h1")).isEqualTo(HTML_INJECTION);
        assertThat(serverRowText("odd2:3306")).contains("downtime: " + HTML_INJECTION);
        browser.navigateTo(node.address() + "#/cluster/shop");
        eventually(() -> assertThat(browser.text(".step-message")).isEqualTo(HTML_INJECTION));
        assertThat(browser.evaluate("window.injected")).isEqualTo("undefined");
        assertThat(browser.evaluate("document.images.length")).isEqualTo("0");
        assertNoConsoleMessages();
    }

    @Test
    void followsTheSystemThemeUntilTheUserChoosesOne() {
        open("");
        String lightBackground = backgroundColor();
        browser.emulateColorScheme("dark");
        String darkBackground = backgroundColor();
        assertThat(darkBackground).isNotEqualTo(lightBackground);

        browser.click(".bar button.theme");
        eventually(() -> assertThat(backgroundColor()).isEqualTo(lightBackground));
        browser.reload();
        assertThat(backgroundColor()).isEqualTo(lightBackground);

        eventually(() -> assertThat(browser.evaluate("document.querySelector('.bar button.theme') !== null"))
                .isEqualTo("true"));
        browser.click(".bar button.theme");
        browser.emulateColorScheme("light");
        eventually(() -> assertThat(backgroundColor()).isEqualTo(darkBackground));
        browser.evaluate("localStorage.clear()");
        assertNoConsoleMessages();
    }

    private String backgroundColor() {
        return browser.evaluate("getComputedStyle(document.documentElement).backgroundColor");
    }

    @Test
    void supportsKeyboardNavigationOfTheTree() {
        open("#/cluster/shop");

        browser.evaluate("document.querySelector('.server').focus()");
        browser.press(Keys.ARROW_DOWN);
        eventually(() -> assertThat(focusedServerKey()).isEqualTo("db2:3306"));
        browser.press(Keys.ARROW_LEFT);
        eventually(() -> assertThat(focusedServerKey()).isEqualTo("db1:3306"));
        browser.press(Keys.ARROW_LEFT);
        eventually(() -> assertThat(browser.texts(".server")).hasSize(1));
        assertThat(serverRowText("db1:3306")).contains("2 servers");
        browser.press(Keys.ARROW_RIGHT);
        eventually(() -> assertThat(browser.texts(".server")).hasSize(3));
        browser.press(Keys.ENTER);
        eventually(() -> assertThat(browser.text("h1")).isEqualTo("db1:3306"));
        assertNoConsoleMessages();
    }

    private String focusedServerKey() {
        return browser.evaluate("document.activeElement.dataset.key");
    }

    @Test
    void fitsOnAPhone() {
        browser.resize(390, 844);
        open("#/cluster/shop");

        assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .isEqualTo("true");
        assertThat(browser.evaluate("getComputedStyle(document.querySelector('.clusters')).display"))
                .isEqualTo("none");
        browser.click(".brand");
        eventually(() -> assertThat(browser.texts(".cluster-title")).hasSize(2));
        assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .isEqualTo("true");
        assertNoConsoleMessages();
    }

    @Test
    void showsALostConnectionAndReconnectsAutomatically() {
        open("#/cluster/shop");

        node.stopServer();
        eventually(() -> assertThat(browser.text(".connection")).startsWith("Disconnected"));
        eventually(() -> assertThat(browser.text(".notices")).contains("may be out of date"));
        assertThat(browser.texts(".verdict.ok, .cluster.ok, .readiness")).isEmpty();
        assertThat(browser.texts(".disconnected .data-age")).hasSize(1);
        assertThat(browser.title()).startsWith("Disconnected");
        publishUnanalyzed(node.readModel, topology("db1:3306", successfulProbe(primary("db1", "shop"))));
        node.startServerAgain();

        eventually(() -> assertThat(browser.text(".connection")).startsWith("Live"));
        assertThat(browser.texts(".server")).hasSize(1);
        assertThat(browser.text(".notices")).isEmpty();
    }

    @Test
    void textMeetsTheWcagContrastRatioInBothThemes() {
        open("");
        for (String scheme : new String[] {"light", "dark"}) {
            browser.emulateColorScheme(scheme);
            assertThat(browser.evaluateAsync(ContrastScript.LOWEST_CONTRAST))
                    .as("lowest contrast, " + scheme)
                    .satisfies(lowestContrast -> assertThat(
                                    Double.parseDouble(lowestContrast.split(" ", 2)[0]))
                            .as(lowestContrast)
                            .isGreaterThanOrEqualTo(4.5));
        }
    }
}
