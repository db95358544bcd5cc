package io.quorate.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Manages a real MySQL cluster through the web UI, as an operator would, starting with an empty installation. */
@Tag(Rotation.TAG)
class OperatorJourneyIT {

    @AutoClose
    private Browser browser;

    @AutoClose
    private SandboxTopology servers;

    @AutoClose
    private LocalNode node;

    private WebUser user;
    private SandboxServer originalPrimary;
    private SandboxServer replica1;
    private SandboxServer replica2;

    @BeforeEach
    void start() {
        browser = Browser.open();
        user = new WebUser(browser);
        servers = TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2).start();
        originalPrimary = servers.primary();
        originalPrimary.execute("CREATE DATABASE shop");
        replica1 = servers.replicas().get(0);
        replica2 = servers.replicas().get(1);
        node = LocalNode.withSeeds(
                List.of(),
                Map.of(
                        "InstancePollSeconds",
                        1,
                        "AuditToBackendDB",
                        true,
                        "DetectDataCenterQuery",
                        "SELECT IF(@@port = " + replica2.port() + ", 'fra', 'ams')"));
        open("");
    }

    @AfterEach
    void assertNoScriptErrors() {
        if (browser != null) {
            assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
        }
    }

    private void open(String path) {
        browser.navigateTo(node.operator().uri() + "/" + path);
    }

    private static String cardSelector(SandboxServer server) {
        return WebUser.cardSelector(server.key());
    }

    @Test
    void discoversRelocatesTakesOverFailsOverAndRejoins() throws IOException {
        replica2.execute(
                "SET sql_log_bin = 0", "SET GLOBAL super_read_only = 0", "REVOKE RELOAD ON *.* FROM quorate@'%'");
        user.assertAccessible("empty");
        discover();
        user.sees(
                "[data-code=missing_privileges]", "GRANT RELOAD", replica2.key().toString());
        user.assertAccessible("discover");
        replica2.execute("SET sql_log_bin = 0", "GRANT RELOAD ON *.* TO quorate@'%'", "SET GLOBAL super_read_only = 1");
        user.click(".open-cluster");
        user.click(".page-head [data-menu]");
        user.click("[data-command=set-alias]");
        user.fill("alias", "shop.eu");
        user.save();
        open("web/cluster/alias/shop.eu");
        user.sees("h1", "shop.eu");

        relocateByDragging();
        assertCycleIsRefused();
        takeOverByDragging();
        rejoin(failOver());
        visitTheOtherPages();

        node.editConfiguration(Map.of(
                "WebMessage",
                "<b>Freeze</b>",
                "RemoveTextFromHostnameDisplay",
                "127.0.",
                "RecoverIntermediateMasterClusterFilters",
                List.of("alias=shop.eu")));
        node.reload();
        open("web/cluster/" + originalPrimary.key());
        user.sees(".notices", "<b>Freeze</b>");
        user.eventually(() -> assertThat(browser.text(cardSelector(originalPrimary) + " .server-name bdi"))
                .isEqualTo("0.1"));

        user.click(".page-head [data-menu]");
        user.click("[data-command=set-alias]");
        user.fill("alias", "store");
        user.click("dialog [type=submit]");
        user.sees(".failover-warning", "RecoverIntermediateMasterClusterFilters");
        assertThat(node.readModel().view().clusterByAlias("shop.eu")).isPresent();
        user.click("[name=failover]");
        user.save();
        user.sees("h1", "store");
    }

    private void discover() {
        user.click("[data-command=discover]");
        user.fill("instance", replica1.key().toString());
        user.save();
        user.eventually(() -> assertThat(browser.texts("td .status.ok")).hasSize(3));
    }

    private void relocateByDragging() {
        user.sees(".readiness[data-state]");
        user.sees("[data-menu]");
        user.drag(cardSelector(replica2), cardSelector(replica1));
        browser.drop();
        user.sees(".plan", "SOURCE_PORT = " + replica1.port());
        user.assertAccessible("plan");
        assertThat(replica2.replication().source()).contains(originalPrimary.key());
        user.runPlan();
        user.sees(".progress", replica2.key().toString());
        user.assertAccessible("progress");
        user.closeDialog();
        assertThat(replica2.replication().source()).contains(replica1.key());
        user.sees(cardSelector(replica1) + ".source");
    }

    private void assertCycleIsRefused() {
        browser.runScript("document.querySelector(\"" + cardSelector(replica1) + " a\").focus()");
        browser.press("m");
        user.fill("target", replica2.key().toString());
        user.submit();
        user.sees("[data-phase=refused] [data-problem]", replica2.key().toString());
        browser.press(Keys.ESCAPE);
        user.seesNo("dialog[open]");
        assertThat(replica1.replication().source()).contains(originalPrimary.key());
    }

    private void takeOverByDragging() {
        user.drag(cardSelector(replica1), ".takeover-target");
        browser.drop();
        user.awaitPhase("review");
        user.assertAccessible("takeover");
        user.runPlan();
        user.sees(".progress", replica1.key().toString());
        user.closeDialog();
        user.sees(cardSelector(replica1) + ".primary.ok");
        user.sees(cardSelector(originalPrimary) + ".replica.ok");
        user.sees(".recovery-head", "Planned takeover", "Writes unavailable");
        assertThat(replica1.reportsReadOnly()).isFalse();
        assertThat(originalPrimary.replication().source()).contains(replica1.key());
    }

    private SandboxServer failOver() {
        node.operator().acknowledgeAllRecoveries();
        user.sees(".readiness[data-state=ready]");
        replica1.kill();
        user.sees(cardSelector(replica1) + ".former.failing");
        user.eventually(() -> assertThat(browser.texts(".recovery.warning")).hasSize(1));
        user.sees(".recovery.warning .recovery-head", "Commits possibly lost");
        user.sees(".recovery.ok .recovery-head", "Nothing lost");
        SandboxServer newPrimary = originalPrimary.reportsReadOnly() ? replica2 : originalPrimary;
        user.sees(cardSelector(newPrimary) + ".primary.ok");
        user.seesNo(".clusters");
        user.sees("h1", "shop.eu");
        user.sees(".verdict-text > ul [data-code=recovery_unacknowledged]");
        user.assertAccessible("failover");
        visit("former-primary", "#/server/" + replica1.key(), ".columns .facts", "left behind by a failover");
        assertThat(browser.text("main")).doesNotContain("lost-in-recovery");
        open("#/cluster/shop.eu");
        return newPrimary;
    }

    private void rejoin(SandboxServer newPrimary) {
        replica1.start();
        user.sees(cardSelector(replica1), "read-only");
        user.click(".verdict [data-command=rejoin]");
        user.submit();
        user.runPlan();
        user.closeDialog();
        user.sees(cardSelector(replica1) + ".replica.ok");
        user.click(".verdict [data-command=acknowledge]");
        user.fill("comment", "rejoined");
        user.seesNo(".failover-warning");
        user.save();
        user.sees(".verdict.ok");
        user.sees(".lag-chart", replica1.key().toString());
        assertThat(browser.texts(".lag-chart"))
                .noneMatch(chart -> chart.contains(newPrimary.key().toString()));
        assertThat(replica1.replication().source()).contains(newPrimary.key());
        assertThat(replica1.replication().isRunning()).isTrue();
    }

    private void visitTheOtherPages() {
        String failedServerKey = replica1.key().toString();
        node.operator().command("submit-pool-instances/readers?instances=" + failedServerKey + "," + replica2.key());
        visit("readiness", "#/cluster/shop.eu/readiness", "[data-gate]");
        visit("policy", "#/cluster/shop.eu/policy", "[data-setting]");
        user.sees("main", "durability: unmanaged");
        browser.resize(1400, 900);
        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('.bar > *, .bar .tabs a')].filter(e =>"
                                        + " e.getBoundingClientRect().top > document.querySelector('.brand').getBoundingClientRect().bottom).length"))
                .as("parts of the bar below its first line")
                .isEqualTo("0");
        visit("servers", "#/servers?state=primary", "table[aria-label=servers]");
        visit(
                "server",
                "#/server/" + failedServerKey,
                ".columns .facts",
                replica1.queryOne("SELECT @@server_uuid").orElseThrow());
        visit("recoveries", "#/recoveries?cluster=shop.eu", "table[aria-label=recoveries]", failedServerKey);
        visit("detections", "#/detections", "table[aria-label=detections]", failedServerKey);
        visit("pools", "#/pools", "table[aria-label=pools]", "readers", failedServerKey);
        visit("audit", "#/audit?limit=5", "table[aria-label='timeline entries']", "pool", "Time (");
        user.click(".pager a");
        user.eventually(() -> assertThat(browser.text("table")).isNotEmpty().doesNotContain("pool"));
        long id = node.readModel().state().recoveries().recoveries().get(1).id();
        visit("recovery", "web/audit-recovery/id/" + id, ".steps", failedServerKey);
        visit("node", "#/nodes", ".nodes", "Leader");
    }

    private void visit(String pageName, String path, String selector, String... texts) {
        open(path);
        user.sees(selector, texts);
        user.assertAccessible(pageName);
    }

    @Test
    @Tag("long")
    void changesServersFromTheActionsMenu() {
        discover();
        user.click(".open-cluster");
        user.runMenuCommand(replica2.key(), "stop-replica");
        assertThat(replica2.replication().isRunning()).isFalse();
        user.runMenuCommand(replica2.key(), "start-replica");
        user.runMenuCommand(replica2.key(), "restart-replica");
        assertThat(replica2.replication().isRunning()).isTrue();
        repairErrantTransactions();
        assertOutdatedPlanIsRefused();
        runWithConfirmation(replica2, "detach");
        assertThat(replica2.replication().isRunning()).isFalse();
        open("#/server/" + replica2.key());
        user.sees(".facts", "detached");
        user.click("[data-menu]");
        user.click("[data-command=reattach]");
        user.runPlan();
        user.closeDialog();
        assertThat(replica2.replication().source()).contains(originalPrimary.key());
        replica2.replication().start();

        open("#/cluster/" + originalPrimary.key());
        user.sees(cardSelector(replica2), "lag 0 s");
        user.chooseMenuCommand(originalPrimary.key(), "failover");
        user.fill("target", replica1.key().toString());
        user.submit();
        user.confirm(originalPrimary.key());
        assertThat(replica1.reportsReadOnly()).isFalse();
        recoverManually();
    }

    private void repairErrantTransactions() {
        runWithConfirmation(replica2, "set-writable");
        assertThat(replica2.reportsReadOnly()).isFalse();
        replica2.execute("CREATE DATABASE errant");
        user.sees(cardSelector(replica2), "errant");
        exportErrantTransactions();
        user.chooseMenuCommand(replica2.key(), "forget-errant");
        user.submit();
        user.confirm(replica2.key());
        String uuid = replica2.queryOne("SELECT @@server_uuid").orElseThrow();
        user.click(cardSelector(replica2) + " a");
        user.sees("table[aria-label=discarded]", "reset", uuid + ":1", "retired");
        user.assertAccessible("discarded");
        open("#/cluster/" + originalPrimary.key());

        originalPrimary.execute("CREATE DATABASE errant");
        user.sees(cardSelector(replica2), "SQL stopped");
        runWithConfirmation(replica2, "skip-query");
        assertThat(replica2.replication().isRunning()).isTrue();
        node.operator().command("untag/" + replica2.key().host() + "/" + replica2.port() + "?tag=data-error");

        replica2.execute("CREATE DATABASE injected");
        user.sees(cardSelector(replica2), "errant");
        user.chooseMenuCommand(replica2.key(), "inject-errant");
        user.submit();
        user.confirm(replica2.key());
        assertThat(originalPrimary.queryOne("SELECT @@gtid_executed").orElse(""))
                .contains(uuid + ":1-2");
        user.runMenuCommand(replica2.key(), "set-read-only");
        assertThat(replica2.reportsReadOnly()).isTrue();
    }

    private void exportErrantTransactions() {
        user.click(cardSelector(replica2) + " a");
        user.sees(".server-findings [data-command=export-transactions]");
        user.seesNo(".fact:first-child .status.ok");
        user.assertAccessible("errant");
        user.click(".server-findings [data-command=export-transactions]");
        user.submit();
        user.awaitPhase("done");
        user.closeDialog();
        user.eventually(() -> assertThat(browser.download("127.0.0.1_" + replica2.port() + "-errant.sql"))
                .content()
                .contains("CREATE DATABASE errant"));
        open("#/cluster/" + originalPrimary.key());
    }

    private void assertOutdatedPlanIsRefused() {
        user.chooseMenuCommand(replica2.key(), "relocate");
        user.fill("target", replica1.key().toString());
        user.submit();
        user.awaitPhase("review");
        replica2.replication().stop();
        user.submit();
        user.sees("[data-phase=refused] [data-problem=topology-changed]");
        user.closeDialog();
        assertThat(replica2.replication().source()).contains(originalPrimary.key());
        replica2.replication().start();
    }

    private void recoverManually() {
        user.click(".bar [data-command=switch-recoveries]");
        user.save();
        user.sees(cardSelector(replica1) + ".primary.ok");
        user.sees(cardSelector(replica2) + ".replica", "lag 0 s");
        replica1.kill();
        user.sees(".verdict.failing");
        user.assertAccessible("failing");
        assertWarnsBeforeStartingTheFailover();
        user.click("a[href$='/readiness']");
        user.sees("h2", "Dead primary");
        user.assertAccessible("failure-analysis");
        user.click(".page-head [data-command=recover]");
        user.fill("target", replica2.key().toString());
        user.submit();
        user.sees(".plan", replica2.key().toString());
        user.assertAccessible("recover");
        user.confirm(replica1.key());
        assertThat(replica2.reportsReadOnly()).isFalse();
    }

    private void assertWarnsBeforeStartingTheFailover() {
        node.operator().acknowledgeAllRecoveries();
        cancelAfterFailoverWarning("switch-recoveries");
        user.chooseMenuCommand(replica1.key(), "begin-downtime");
        user.fill("reason", "wait");
        user.save();
        user.click(".notices [data-command=switch-recoveries]");
        user.save();
        user.sees(".verdict.warning");
        cancelAfterFailoverWarning("end-downtime");
        user.assertAccessible("silenced");
        assertThat(replica2.reportsReadOnly()).isTrue();
    }

    private void cancelAfterFailoverWarning(String command) {
        user.sees(".verdict [data-command=" + command + "]", "fail over");
        user.click(".verdict [data-command=" + command + "]");
        user.sees(".failover-warning", replica1.key().toString(), replica2.key().toString());
        user.sees("dialog [type=submit]:disabled");
        user.closeDialog();
    }

    private void runWithConfirmation(SandboxServer server, String command) {
        user.chooseMenuCommand(server.key(), command);
        user.confirm(server.key());
    }
}
