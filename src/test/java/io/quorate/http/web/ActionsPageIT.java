package io.quorate.http.web;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.Keys;

/** Tests the web UI's dialogs, confirmations and permissions, on a node without MySQL servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ActionsPageIT {

    private static final InstanceKey DB2 = SampleServers.key("db2");

    @AutoClose
    private Browser browser;

    private WebUser user;
    private WebUiNode node;

    @BeforeAll
    void openBrowser() {
        browser = Browser.open();
        user = new WebUser(browser);
    }

    @BeforeEach
    void start() {
        node = new WebUiNode();
        publishUnanalyzed(node.readModel, SampleServers.shopTopology());
        browser.navigateTo(node.address() + "web/cluster/db1:3306");
        user.sees(".card [data-menu]");
    }

    @AfterEach
    void stop() {
        browser.navigateTo("about:blank");
        node.close();
        assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
    }

    private Annotations annotations() {
        return node.readModel.view().member(DB2).orElseThrow().annotations();
    }

    @Test
    void setsAndRemovesMetadata() {
        for (String kind : List.of("downtime", "maintenance")) {
            user.chooseMenuCommand(DB2, "begin-" + kind);
            user.fill("reason", "<i>disk</i>");
            user.save();
            user.sees(".server", kind + ": <i>disk</i>");
            user.chooseMenuCommand(DB2, "end-" + kind);
            user.save();
        }
        assertThat(annotations()).isEqualTo(Annotations.NONE);
        user.chooseMenuCommand(DB2, "promotion-rule");
        user.fill("rule", "must_not");
        user.save();
        user.sees(WebUser.cardSelector(DB2), "must_not");

        user.click(WebUser.cardSelector(DB2) + " a");
        user.click("[data-command=set-tag]");
        user.fill("tag", "a/b?#");
        user.fill("value", "<img>");
        user.save();
        user.sees("table", "a/b?#", "<img>");
        user.click("[data-command=remove-tag]");
        user.save();
        assertThat(ReservedTags.view(annotations())).isEmpty();
    }

    @Test
    void keepsTheFocusInThePageWhenADialogsButtonIsGone() {
        node.beginRecovery("connection refused");
        node.endRecovery(612, "db2", "db3");
        user.click(".recovery [data-command=acknowledge]");
        user.fill("comment", "seen");
        user.save();
        user.seesNo(".recovery [data-command=acknowledge]");

        user.eventually(
                () -> assertThat(browser.evaluate("document.activeElement.id")).isEqualTo("main"));
    }

    @Test
    void showsWhenAPromotionRuleExpires() {
        user.chooseMenuCommand(DB2, "promotion-rule");
        user.fill("rule", "must_not");
        user.save();
        user.click(WebUser.cardSelector(DB2) + " a");

        user.sees(".promotion-rule time");
    }

    @Test
    void advisesInTermsOfThePage() {
        browser.navigateTo(node.address() + "#/job/99");

        user.sees(".callout.failing", "Jobs");
        assertThat(browser.text(".callout.failing")).doesNotContain("/api/");
    }

    @Test
    void refusesADowntimeOfAServerThatIsNoLongerMonitored() {
        user.chooseMenuCommand(DB2, "begin-downtime");
        user.fill("reason", "disk");
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology(
                        "db1:3306", SampleServers.successfulProbe(SampleServers.primary("db1", "shop"))));
        user.seesNo(WebUser.cardSelector(DB2));
        user.submit();
        user.sees("[data-phase=refused] [data-problem=unknown-instance]");
        assertThat(node.log.proposedChanges()).isEmpty();
    }

    @Test
    void refusesAnInvalidPolicyAndAcceptsItsCorrection() {
        node.apply(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
        user.click("a[href$='/policy']");
        user.click("[data-setting=confirmationSeconds] button");
        user.fill("confirmationSeconds", "soon");
        user.submit();
        user.sees("[data-phase=refused] [data-problem=invalid-body]", "soon");
        user.assertAccessible("refused");
        assertThat(node.log.proposedChanges()).hasSize(1);
        user.click("[data-close] + button");
        user.fill("confirmationSeconds", "7");
        user.save();
        assertThat(node.readModel.view().clusterOf(DB2).orElseThrow().settings())
                .isEqualTo(Map.of("confirmationSeconds", "7"));
    }

    @Test
    void forgetsAServerOnlyAfterItsNameIsTyped() {
        user.click(WebUser.cardSelector(DB2) + " [data-menu]");
        user.sees("[data-command=any-relocate]");
        user.assertAccessible("menu");
        user.click("[data-command=forget]");
        user.fill("confirmation", "db3:3306" + Keys.ENTER);
        user.assertAccessible("confirmation");
        user.sees("dialog [type=submit]:disabled");
        assertThat(node.log.proposedChanges()).isEmpty();
        user.fill("confirmation", "db2:3306");
        user.save();
        assertThat(node.log.proposedChanges()).singleElement().asString().contains("db2");
    }

    @Test
    void reportsAnUnknownOutcomeWhenTheNodeIsDownAndAllowsARetry() {
        user.click("[data-command=switch-recoveries]");
        node.stopServer();
        user.submit();
        user.awaitPhase("unknown");
        node.startServerAgain();
        user.save();
        assertThat(node.log.state().recoveries().areRecoveriesDisabled()).isTrue();
        user.sees(".notices [data-command=switch-recoveries]");
    }

    @Test
    void refusesToSendARequestWithDotDotAsAPathSegment() {
        assertThat(
                        browser.evaluateAsync(
                                "import('/web/js/api.js').then(m => m.send({method: 'DELETE', path: m.path`instances/db2/tags/${'..'}`})).then(r => r.problem.status)"))
                .isEqualTo("400");
        assertThat(node.log.proposedChanges()).isEmpty();
    }

    @Test
    void escapeCancelsADrag() {
        user.drag(WebUser.cardSelector(DB2), WebUser.cardSelector("db3:3306"));
        user.sees("[data-drop]", "db3");
        browser.press(Keys.ESCAPE);
        browser.drop();
        browser.press("?");
        user.sees(".dialog-help");
    }

    @Test
    void showsNoActionsToAReadOnlyUser() {
        node.beginRecovery("connection refused");
        node.endRecovery(612, "db2", "db3");
        node.makeReadOnly();
        browser.reload();
        user.sees(".recovery");
        user.sees(".readiness[data-state]");
        user.drag(WebUser.cardSelector(DB2), WebUser.cardSelector("db3:3306"));
        assertThat(browser.texts(".drag-label, [data-command], [data-menu]")).isEmpty();
        browser.drop();
        Map.of(
                        "cluster/db2/policy",
                        "[data-setting]",
                        "server/db2:3306",
                        ".facts",
                        "recoveries",
                        "table[aria-label=recoveries]",
                        "discover",
                        ".welcome")
                .forEach((page, contentSelector) -> {
                    browser.navigateTo(node.address() + "#/" + page);
                    user.sees(contentSelector);
                    assertThat(browser.texts("[data-command], [data-menu]"))
                            .as(page)
                            .isEmpty();
                });
    }

    @Test
    void groupsTwoHundredReplicasAndShowsTheirProblems() {
        publishUnanalyzed(node.readModel, SampleFleet.largeCluster());
        user.sees(".clusters", "orders");
        user.click(".brand");
        user.sees(".worst");
        user.assertAccessible("overview");
        user.click(".worst a");
        user.sees(WebUser.cardSelector("orders-7:3306"), "stopped");
        user.sees(WebUser.cardSelector("orders-42:3306"), "lag 95 s");
        assertThat(browser.texts(".card")).hasSize(6);
        assertThat(browser.texts(".server")).hasSize(201);
        user.click(".card.group");
        user.eventually(() -> assertThat(browser.texts(".server")).hasSize(66));
        browser.type(".topology-head input", "orders-19");
        user.eventually(() -> assertThat(browser.texts(".server")).hasSize(5));
        user.assertAccessible("wide");
    }
}
