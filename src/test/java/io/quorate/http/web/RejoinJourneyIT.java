package io.quorate.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.CopyHosts;
import io.quorate.app.LocalNode;
import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.jobs.JobState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A former primary and its replica return with transactions that the new primary lacks. One button repairs both. */
@Tag("long")
class RejoinJourneyIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, false", "MARIADB_11_8, false", "MYSQL_8_4, true", "MARIADB_10_11, true"})
    void allServersEndWithEqualChecksums(ServerDistribution distribution, boolean needsCopy, @TempDir Path folder) {
        try (Browser browser = Browser.open();
                CopyHosts hosts = new CopyHosts(distribution, folder);
                SandboxTopology servers =
                        TestServers.topology(distribution).replicas(2).start()) {
            SandboxServer oldPrimary = servers.primary();
            SandboxServer successor = servers.replicas().get(0);
            SandboxServer lostReplica = servers.replicas().get(1);
            hosts.supervise(servers.servers());
            oldPrimary.execute(
                    "GRANT ALL ON *.* TO 'quorate'@'%'",
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.orders (id INT PRIMARY KEY, item VARCHAR(40))",
                    "INSERT INTO shop.orders VALUES (1, 'kept')");
            servers.replicas().forEach(replica -> SandboxTopology.awaitCaughtUp(replica, oldPrimary, TIMEOUT));
            try (LocalNode node = LocalNode.withSeeds(
                    servers.servers().stream().map(SandboxServer::key).toList(),
                    hosts.settings(Map.of(
                            "ReplicationCredentialsQuery",
                            "SELECT 'repl', 'repl'",
                            "InstancePollSeconds",
                            1,
                            "DetectClusterAliasQuery",
                            "SELECT 'shop'",
                            "RecoverMasterClusterFilters",
                            List.of(),
                            "AutomaticRejoin",
                            "never")))) {
                WebUser user = new WebUser(browser);
                InProcessClient client = new InProcessClient(node.operator().uri());
                browser.navigateTo(node.operator().uri() + "/#/cluster/shop");
                user.sees(WebUser.cardSelector(lostReplica.key()) + ".replica.ok");

                successor.replication().stop();
                oldPrimary.execute("INSERT INTO shop.orders VALUES (2, '<b>lost</b>')");
                if (needsCopy) {
                    oldPrimary.execute("CREATE TABLE shop.lost (id INT PRIMARY KEY)");
                }
                SandboxTopology.awaitCaughtUp(lostReplica, oldPrimary, TIMEOUT);
                lostReplica.kill();
                oldPrimary.kill();
                user.sees(WebUser.cardSelector(lostReplica.key()) + ".failing");
                user.sees(WebUser.cardSelector(oldPrimary.key()) + ".failing");
                InProcessClient.Result failover = client.run("force-master-takeover shop -d " + successor.key());
                assertThat(successor.reportsReadOnly()).as(failover.output()).isFalse();
                successor.execute("INSERT INTO shop.orders VALUES (2, 'new')");
                oldPrimary.start();
                lostReplica.start();
                user.sees(".verdict [data-command=rejoin-all]");
                user.eventually(
                        () -> assertThat(client.run("rejoin-all shop --dry-run").output())
                                .contains("2. "));

                InProcessClient.Result unconfirmed = client.run("rejoin-all shop");
                assertThat(unconfirmed.exitCode()).as(unconfirmed.output()).isEqualTo(1);
                assertThat(node.readModel().state().jobRegistry().jobs()).isEmpty();

                user.click(".verdict [data-command=rejoin-all]");
                user.sees("[data-phase=review]", needsCopy ? "ALL DATA" : "<b>lost</b>");
                user.assertAccessible("rejoin-all");
                user.fill("confirmation", "shop");
                user.save();

                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> node.readModel()
                                .state()
                                .jobRegistry()
                                .find(1)
                                .filter(job -> job.state() != JobState.RUNNING)
                                .isPresent());
                user.sees("[data-job-state=succeeded]");
                user.sees("main", folder.resolve("exports").toString());
                for (SandboxServer server : List.of(oldPrimary, lostReplica)) {
                    SandboxTopology.awaitCaughtUp(server, successor, TIMEOUT);
                    assertThat(server.replication().source()).contains(successor.key());
                    assertThat(contents(server)).isEqualTo(contents(successor));
                }
                assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
            }
        }
    }

    private static List<String> contents(SandboxServer server) {
        return List.of(
                server.queryOne("SELECT MD5(GROUP_CONCAT(id, item ORDER BY id)) FROM shop.orders")
                        .orElseThrow(),
                server.queryOne("SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'shop'")
                        .orElseThrow());
    }
}
