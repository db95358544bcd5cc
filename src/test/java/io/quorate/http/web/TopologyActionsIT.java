package io.quorate.http.web;

import static io.quorate.http.web.WebUser.cardSelector;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the less common actions of the server menu in Chromium, against real MySQL servers. */
@Tag("long")
class TopologyActionsIT {

    @AutoClose
    private Browser browser;

    @AutoClose
    private SandboxTopology servers;

    @AutoClose
    private LocalNode node;

    @TempDir
    Path exports;

    private WebUser user;
    private SandboxServer originalPrimary;
    private SandboxServer replica1;
    private SandboxServer replica2;

    /** Uses MySQL 9, because one test needs its clone plugin. */
    @BeforeEach
    void start() {
        browser = Browser.open();
        user = new WebUser(browser);
        servers = TestServers.topology(ServerDistribution.MYSQL_9).replicas(2).start();
        originalPrimary = servers.primary();
        replica1 = servers.replicas().get(0);
        replica2 = servers.replicas().get(1);
        originalPrimary.execute(
                "GRANT BACKUP_ADMIN, CLONE_ADMIN, REFERENCES, SELECT ON *.* TO quorate@'%'",
                "GRANT INSERT ON mysql.plugin TO quorate@'%'");
        node = LocalNode.withSeeds(
                List.of(originalPrimary.key()),
                Map.of(
                        "InstancePollSeconds",
                        1,
                        "DetectClusterAliasQuery",
                        "SELECT 'shop'",
                        "ErrantTransactionsDirectory",
                        exports.toString()));
        open("cluster/shop");
        user.sees(cardSelector(replica1.key()) + ".ok");
        user.sees(cardSelector(replica2.key()) + ".ok");
    }

    @AfterEach
    void assertNoScriptErrors() {
        if (browser != null) {
            assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
        }
    }

    @Test
    void rearrangesAndResetsReplicas() {
        user.runMenuCommand(replica1.key(), "take-siblings");
        assertThat(replica2.replication().source()).contains(replica1.key());
        user.sees(cardSelector(replica1.key()) + ".source");

        user.runMenuCommand(replica2.key(), "take-source");
        assertThat(replica1.replication().source()).contains(replica2.key());
        assertThat(replica2.replication().source()).contains(originalPrimary.key());

        user.chooseMenuCommand(replica2.key(), "relocate-replicas");
        user.fill("target", originalPrimary.key().toString());
        user.submit();
        user.runPlan();
        user.closeDialog();
        assertThat(replica1.replication().source()).contains(originalPrimary.key());

        node.operator().command("register-candidate/127.0.0.1/" + replica2.port() + "/must_not");
        user.runMenuCommand(originalPrimary.key(), "regroup");
        assertThat(replica2.replication().source()).contains(replica1.key());

        user.chooseMenuCommand(replica1.key(), "make-co-primary");
        user.confirm(replica1.key());
        assertThat(originalPrimary.replication().source()).contains(replica1.key());
        user.eventually(() -> assertThat(browser.texts(".canvas .edge.runs")).hasSize(3));
        user.seesNo(".mark.warning");
        user.assertAccessible("co-primary");

        user.chooseMenuCommand(replica2.key(), "reset-replica");
        user.confirm(replica2.key());
        assertThat(replica2.replication().source()).isEmpty();
        browser.press("?");
        user.sees("dialog[open] .facts");
        user.assertAccessible("help");
    }

    @Test
    void rejoinsOneFormerPrimaryByCloningAndReleasesTheFenceOfAnother() {
        killPrimaryAndAwaitFailover(originalPrimary);
        SandboxServer newPrimary = replica1.reportsReadOnly() ? replica2 : replica1;
        checkRecoveryPoolAndDetectionPages();
        originalPrimary.start();
        open("cluster/shop");
        user.sees(cardSelector(originalPrimary.key()), "read-only");
        user.chooseMenuCommand(originalPrimary.key(), "rebuild");
        user.submit();
        user.fill("confirmation", originalPrimary.key().toString());
        user.assertAccessible("clone");
        user.submit();
        // Without a supervisor, mysqld exits after a clone.
        user.eventually(() -> assertThat(originalPrimary.isRunning()).isFalse());
        originalPrimary.start();
        user.awaitPhase("done");
        user.closeDialog();
        assertThat(originalPrimary.replication().source()).contains(newPrimary.key());
        node.operator().acknowledgeAllRecoveries();
        user.sees(".verdict.ok");

        killPrimaryAndAwaitFailover(newPrimary);
        user.chooseMenuCommand(newPrimary.key(), "release-fence");
        user.fill("confirmation", newPrimary.key().toString());
        user.save();
        assertThat(node.operator().read("v2/fences").path("items")).isEmpty();
        assertThat(node.operator().read("v2/clusters/" + newPrimary.key()).findValuesAsText("health"))
                .containsExactly("degraded");
        user.seesNo(cardSelector(newPrimary.key()));
    }

    @Test
    void showsTheRowsOfARewindAsText() {
        originalPrimary.execute("CREATE DATABASE shop", "CREATE TABLE shop.notes (note VARCHAR(20) PRIMARY KEY)");
        servers.awaitCaughtUp(Duration.ofMinutes(1));
        killPrimaryAndAwaitFailover(originalPrimary);
        originalPrimary.start();
        user.sees(cardSelector(originalPrimary.key()), "read-only");
        // The fence may still be disconnecting clients.
        await().ignoreException(SandboxException.class)
                .untilAsserted(() -> originalPrimary.execute(
                        "SET GLOBAL super_read_only = 0", "INSERT IGNORE INTO shop.notes VALUES ('<b>errant</b>')"));

        user.chooseMenuCommand(originalPrimary.key(), "rejoin-rewind");
        user.submit();
        user.sees("dialog[open]", "note='<b>errant</b>'");
        user.fill("confirmation", originalPrimary.key().toString());
        user.submit();
        user.awaitPhase("done");

        assertThat(originalPrimary.queryOne("SELECT note FROM shop.notes")).isEmpty();
        assertThat(originalPrimary.replication().isRunning()).isTrue();
    }

    private void killPrimaryAndAwaitFailover(SandboxServer primary) {
        user.sees(".readiness[data-state=ready]");
        primary.kill();
        user.sees(cardSelector(primary.key()) + ".former");
        user.sees(".verdict.warning");
    }

    private void checkRecoveryPoolAndDetectionPages() {
        node.operator().command("submit-pool-instances/readers?instances=" + replica1.key() + "," + replica2.key());
        open("cluster/shop/recoveries");
        user.sees("table[aria-label=recoveries]", originalPrimary.key().toString());
        assertThat(browser.text("tbody td"))
                .isEqualTo(Long.toString(node.readModel()
                        .state()
                        .recoveries()
                        .recoveries()
                        .get(0)
                        .id()));
        user.assertAccessible("cluster-recoveries");
        open("cluster/shop/pools");
        user.sees("table[aria-label=pools]", "readers");
        user.assertAccessible("cluster-pools");
        open("detections");
        user.click("table[aria-label=detections] a");
        user.sees(".facts", "Dead primary");
        assertThat(browser.text(".bullets"))
                .contains(originalPrimary.key().toString())
                .doesNotContainPattern("\\dZ");
        user.assertAccessible("detection");
    }

    private void open(String route) {
        browser.navigateTo(node.operator().uri() + "/#/" + route);
    }
}
