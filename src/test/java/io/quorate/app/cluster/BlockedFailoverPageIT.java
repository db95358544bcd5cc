package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.http.web.Browser;
import io.quorate.http.web.WebUser;
import io.quorate.service.users.PasswordHashes;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A named user handles an incident in the web UI of a follower, with three nodes and real MySQL servers. */
class BlockedFailoverPageIT {

    private static final String PASSWORD = "correct horse battery";

    @AutoClose
    private Browser browser;

    @AutoClose
    private SandboxTopology servers;

    @AutoClose
    private LoopbackNetwork network;

    @AutoClose
    private QuorateCluster cluster;

    private WebUser user;
    private ClusterNode follower;

    @BeforeEach
    void start() {
        browser = Browser.open();
        user = new WebUser(browser);
        servers = TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2).start();
        network = new LoopbackNetwork(3);
        cluster = QuorateCluster.of(network, options(servers));
        follower = cluster.start().anyFollower();
    }

    @Test
    void signsInResolvesABlockedFailoverAndFindsTheirNameInTheTimeline() {
        signInAndReturnToTheRequestedPage();
        SandboxServer secondPrimary = failOverOnce();
        resolveTheBlockedFailover(secondPrimary);
        findOwnNameInTheTimeline(secondPrimary);
        createAndRevokeAToken();
        signInAsAViewerAfterTheSessionEnds();
        loseTheQuorum();

        assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load resource"));
    }

    private void signInAndReturnToTheRequestedPage() {
        open("cluster/shop");
        user.signIn("alice", "wrong");
        user.sees(".sign-in [role=alert]");
        user.assertAccessible("sign-in");
        user.signIn("alice", PASSWORD);
        user.sees("h1", "shop");
        user.sees(".user", "alice", "operator");
    }

    private SandboxServer failOverOnce() {
        user.eventually(() -> assertThat(browser.texts(".card.replica.ok")).hasSize(2));
        user.sees(".readiness[data-state=ready]");
        servers.primary().kill();
        user.sees(".recovery.warning .recovery-head", "Commits possibly lost");
        user.sees(".card.replica.ok");
        return servers.replicas().stream()
                .filter(server -> !server.reportsReadOnly())
                .findFirst()
                .orElseThrow();
    }

    private void resolveTheBlockedFailover(SandboxServer primary) {
        SandboxServer replica = servers.replicas().get(1 - servers.replicas().indexOf(primary));
        user.sees(WebUser.cardSelector(primary.key()) + ".primary.ok");
        primary.kill();
        user.sees(".verdict.failing [data-code=failover_blocked] .finding-age");
        user.eventually(() -> assertThat(browser.title()).startsWith("Failing"));
        user.assertAccessible("blocked");

        user.click(".verdict [data-code=failover_blocked] [data-command=acknowledge]");
        user.sees(".failover-warning", primary.key().toString(), replica.key().toString());
        user.fill("comment", "<b>second outage</b>");
        user.sees("dialog [type=submit]:disabled");
        user.assertAccessible("failover-warning");
        assertThat(replica.reportsReadOnly()).isTrue();

        user.click("dialog [name=failover]");
        user.save();
        user.sees(WebUser.cardSelector(replica.key()) + ".primary");
        user.eventually(() -> assertThat(replica.reportsReadOnly()).isFalse());
    }

    private void findOwnNameInTheTimeline(SandboxServer secondPrimary) {
        user.click("a[href$='/timeline']");
        user.sees(
                ".timeline tbody",
                "alice",
                "<b>second outage</b>",
                servers.primary().key().toString(),
                secondPrimary.key().toString());
        user.assertAccessible("timeline");
        browser.type(".filters [name=user]", "alice");
        user.click(".filters button");
        user.eventually(
                () -> assertThat(browser.texts(".timeline td[data-label=User]")).containsOnly("alice"));
    }

    private void createAndRevokeAToken() {
        user.click("a[href='#/tokens']");
        user.click("[data-command=create-token]");
        user.fill("name", "backup script");
        user.submit();
        user.sees("dialog .secret");
        String token = browser.evaluate("document.querySelector('.secret').value");
        user.assertAccessible("token-created");
        user.closeDialog();
        user.sees("table[aria-label=tokens]", "backup script", "alice");
        user.assertAccessible("tokens");
        user.eventually(() -> assertThat(isAccepted(token)).isTrue());

        user.click("[data-command=revoke-token]");
        user.save();
        user.eventually(() -> assertThat(isAccepted(token)).isFalse());
    }

    private boolean isAccepted(String token) {
        return follower.request("GET", "/api/v2/findings", "Authorization: Bearer " + token + "\r\n", "")
                .orElseThrow()
                .isOk();
    }

    private void signInAsAViewerAfterTheSessionEnds() {
        open("cluster/shop");
        browser.deleteCookies();
        user.sees("[data-error=expired]");
        user.signIn("victor", PASSWORD);
        user.sees(".user", "victor", "viewer");
        user.sees(".verdict .finding");
        assertThat(browser.texts("[data-command], [data-menu]")).isEmpty();
        user.click("#sign-out");
        user.sees(".sign-in [role=status]");
    }

    private void loseTheQuorum() {
        user.signIn("root", PASSWORD);
        user.click("a[href='#/nodes']");
        user.sees("[data-command=transfer]");
        cluster.others(follower).forEach(ClusterNode::kill);
        user.sees(".notice.critical [data-code=no_quorum]");
        user.seesNo("[data-command=transfer], [data-command=switch-recoveries]");
        user.eventually(() -> assertThat(browser.title()).startsWith("No quorum"));
        user.assertAccessible("no-quorum");
    }

    private void open(String route) {
        browser.navigateTo("http://" + follower.httpAddress().getHostString() + ":"
                + follower.httpAddress().getPort() + "/#/" + route);
    }

    private static NodeOptions options(SandboxTopology servers) {
        String hash = NodeConfigFile.jsonString(PasswordHashes.hash(PASSWORD, 4));
        return NodeOptions.fromClasspath()
                .with("MySQLTopologyUser", NodeConfigFile.jsonString("quorate"))
                .with("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"))
                .with("MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"))
                .with("InstancePollSeconds", "1")
                .with("RaftElectionTimeoutMillis", "3000")
                .with("DetectClusterAliasQuery", NodeConfigFile.jsonString("SELECT 'shop'"))
                .with("RecoverMasterClusterFilters", NodeConfigFile.jsonArray(List.of("*")))
                .with(
                        "DiscoverySeeds",
                        NodeConfigFile.jsonArray(List.of(servers.primary().key().toString())))
                .with("AuthenticationMethod", NodeConfigFile.jsonString("users"))
                .with("HTTPAuthUser", NodeConfigFile.jsonString("nodes"))
                .with("HTTPAuthPassword", NodeConfigFile.jsonString("the nodes' own password"))
                .with("SessionSecret", NodeConfigFile.jsonString("0123456789abcdef0123456789abcdef"))
                .with("Users", "{\"alice\": %1$s, \"victor\": %1$s, \"root\": %1$s}".formatted(hash))
                .with("UserRoles", "{\"alice\": \"operator:shop\", \"victor\": \"viewer\", \"root\": \"admin\"}");
    }
}
