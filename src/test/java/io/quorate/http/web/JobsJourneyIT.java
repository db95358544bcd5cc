package io.quorate.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a drill through the web UI, on MySQL servers behind HAProxy. */
@Tag("long")
class JobsJourneyIT {

    @Test
    void runsADrillAndShowsItsReport(@TempDir Path folder) {
        try (Browser browser = Browser.open();
                SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_4)
                        .replicas(1)
                        .start()) {
            SandboxServer primary = servers.primary();
            List<InstanceKey> keys =
                    List.of(primary.key(), servers.replicas().get(0).key());
            primary.execute("GRANT CREATE, SELECT, INSERT, DELETE ON quorate.* TO 'quorate'@'%'");
            try (SandboxHaProxy proxy = SandboxHaProxy.start(folder, "shop", keys);
                    LocalNode node = LocalNode.withSeeds(
                            keys,
                            Map.of(
                                    "InstancePollSeconds",
                                    1,
                                    "DetectClusterAliasQuery",
                                    "SELECT 'shop'",
                                    "Proxies",
                                    Map.of("lb", proxy.definition())))) {
                WebUser user = new WebUser(browser);
                browser.navigateTo(node.operator().uri() + "/#/cluster/shop");
                user.sees("table[aria-label=proxies] .status.ok");
                user.sees(
                        "table[aria-label=proxies] [data-label='Reads from']",
                        keys.get(1).toString());

                user.click(".page-head [data-menu]");
                user.assertAccessible("cluster-menu");
                user.click("[data-command=drill]");
                user.submit();
                user.sees(".plan", keys.get(1).toString());
                user.save();

                user.sees("[data-job-state=succeeded]");
                user.sees(".job-cluster .facts .status.ok", "passed");
                user.assertAccessible("drill-report");
                assertThat(primary.queryOne("SELECT @@read_only")).contains("0");
                user.click(".job-cluster a");
                user.click("a[href$='/timeline']");
                user.sees("main", "Started job 1 (drill)");
                user.assertAccessible("drill-timeline");
                assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
            }
        }
    }
}
