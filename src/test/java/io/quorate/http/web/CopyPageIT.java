package io.quorate.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.CopyHosts;
import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds and rebuilds a MySQL replica through the web UI. */
@Tag("long")
class CopyPageIT {

    private static final ServerDistribution MYSQL = ServerDistribution.MYSQL_8_4;

    @Test
    void showsThePlanAndTheProgress(@TempDir Path folder) throws IOException {
        try (Browser browser = Browser.open();
                SandboxTopology servers =
                        TestServers.topology(MYSQL).replicas(1).start();
                CopyHosts hosts = new CopyHosts(MYSQL, folder);
                LocalNode node = LocalNode.withSeeds(
                        List.of(servers.primary().key()), hosts.settings(Map.of("InstancePollSeconds", 1)))) {
            CopyHosts.grant(servers.primary());
            servers.awaitCaughtUp(Duration.ofMinutes(1));
            SandboxServer donor = servers.replicas().get(0);
            SandboxServer added = hosts.startEmptyServer();
            WebUser user = new WebUser(browser);
            browser.navigateTo(
                    node.operator().uri() + "/web/cluster/" + servers.primary().key());
            user.sees(WebUser.cardSelector(donor.key()));

            user.click(".page-head [data-menu]");
            user.click("[data-command=add-replica]");
            user.fill("instance", added.key().toString());
            user.fill("bandwidth", "6");
            user.assertAccessible("add-replica-form");
            user.submit();
            user.sees(".plan", "clone " + donor.key());
            user.submit();
            user.sees("[data-copy-phase=cloning] progress[value]:not([value='0'])");
            user.assertAccessible("add-replica-progress");
            user.awaitPhase("done");
            user.closeDialog();
            assertThat(added.replication().source()).contains(servers.primary().key());

            added.replication().stop();
            added.execute("SET GLOBAL super_read_only = 0", "CREATE DATABASE errant_db");
            user.chooseMenuCommand(added.key(), "rebuild");
            user.submit();
            user.awaitPhase("review");
            user.seesNo("dialog [type=submit]:enabled");
            user.assertAccessible("rebuild-plan");
            user.fill("confirmation", added.key().toString());
            user.runPlan();
            user.sees("[data-copy-phase=done]", hosts.exports().get(0).toString());
            user.assertAccessible("rebuild-result");
            assertThat(added.queryOne("SHOW DATABASES LIKE 'errant_db'")).isEmpty();
            assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
        }
    }
}
