package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.http.web.Browser;
import io.quorate.http.web.WebUser;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The web UI of a follower shows the leader's operation progress and the votes of all nodes. */
@Tag("long")
class WebOnFollowerIT {

    @Test
    void aFollowersWebUiShowsProgressAndVotesAndCanTransferLeadership() {
        try (Browser browser = Browser.open();
                SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .start();
                LoopbackNetwork network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(network, options(servers))) {
            cluster.nodes()
                    .forEach(node ->
                            node.configFile().set("DataCenter", NodeConfigFile.jsonString("dc" + node.number())));
            ClusterNode follower = cluster.start().others(cluster.leader()).get(0);
            WebUser user = new WebUser(browser);
            browser.navigateTo("http://" + follower.httpAddress().getHostString() + ":"
                    + follower.httpAddress().getPort() + "/");

            user.sees(".card.replica.ok");
            user.chooseMenuCommand(servers.replicas().get(0).key(), "restart-replica");
            user.runPlan();
            user.sees(".progress .ok", servers.replicas().get(0).key().toString());
            user.closeDialog();

            user.click("a[href='#/nodes']");
            user.sees(".nodes h2", "dc0", "dc1", "dc2");
            servers.primary().kill();
            user.eventually(() -> assertThat(browser.texts("table[aria-label=votes] .failing"))
                    .hasSize(3));
            user.assertAccessible("nodes");

            user.click(".nodes section:nth-child(" + (follower.number() + 1) + ") [data-command=transfer]");
            user.save();
            user.eventually(() -> assertThat(follower.isLeader()).isTrue());
        }
    }

    private static NodeOptions options(SandboxTopology servers) {
        return NodeOptions.fromClasspath()
                .with("MySQLTopologyUser", NodeConfigFile.jsonString("quorate"))
                .with("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"))
                .with("MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"))
                .with("FailureAgreement", NodeConfigFile.jsonString("quorum"))
                .with("RaftElectionTimeoutMillis", "5000")
                .with(
                        "DiscoverySeeds",
                        NodeConfigFile.jsonArray(List.of(servers.primary().key().toString())));
    }
}
