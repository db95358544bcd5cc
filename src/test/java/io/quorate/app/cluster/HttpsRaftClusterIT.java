package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.Certificates.IssuedCertificate;
import io.quorate.app.cluster.Commands.Outcome;
import io.quorate.app.cluster.PlainHttp.Response;
import io.quorate.client.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that serve HTTPS with certificates from a CA that the JDK does not trust. */
class HttpsRaftClusterIT {

    private static final NodeOptions OPTIONS = NodeOptions.fromClasspath().with("UseSSL", "true");
    private static final Network NETWORK = new LoopbackNetwork(4);
    private static final QuorateCluster RAFT_CLUSTER = QuorateCluster.of(NETWORK, OPTIONS);

    @TempDir
    private static Path folder;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("test-ca");
        SSLContext tls = ClientTls.trusting(folder.resolve("test-ca.crt"), "");
        for (ClusterNode node : RAFT_CLUSTER.nodes()) {
            IssuedCertificate issuedCertificate =
                    certificates.issue("test-ca", "node" + node.number(), "IP:" + host(node));
            node.configFile()
                    .set("HTTPAdvertise", NodeConfigFile.jsonString("https://" + hostAndPort(node)))
                    .set(
                            "SSLCertFile",
                            NodeConfigFile.jsonString(
                                    issuedCertificate.certificate().toString()))
                    .set(
                            "SSLPrivateKeyFile",
                            NodeConfigFile.jsonString(issuedCertificate.key().toString()))
                    .set(
                            "SSLCAFile",
                            NodeConfigFile.jsonString(
                                    issuedCertificate.authority().toString()));
            node.useTls(tls);
        }
        String nodes = NodeConfigFile.jsonArray(
                members().stream().map(ClusterNode::raftAddress).toList());
        members().forEach(node -> node.configFile().set("RaftNodes", nodes));
        RAFT_CLUSTER.start(members());
    }

    @AfterAll
    static void stop() {
        RAFT_CLUSTER.close();
        NETWORK.close();
    }

    private static List<ClusterNode> members() {
        return RAFT_CLUSTER.nodes().subList(0, 3);
    }

    private static String host(ClusterNode node) {
        return node.httpAddress().getHostString();
    }

    private static String hostAndPort(ClusterNode node) {
        return host(node) + ":" + node.httpAddress().getPort();
    }

    @Test
    void followersForwardWritesToTheLeader() throws IOException {
        // The node that joins in another test may be the leader.
        ClusterNode leader = RAFT_CLUSTER.leader();
        for (ClusterNode node : members()) {
            try (PlainHttp http = node.connect()) {
                Response tagResponse = http.get("/api/tag/db1/3306?tag=by%3D" + node.number());
                assertThat(tagResponse.status()).as(tagResponse.body()).isEqualTo(200);
                assertThat(http.get("/api/tags/db1/3306").body()).isEqualTo("[\"by=" + node.number() + "\"]");
                Response headersResponse = http.get("/api/headers?consistency=leader");
                assertThat(headersResponse.body().contains("X-Quorate-Forwarded"))
                        .as("forwarded by %s: %s", node, headersResponse.body())
                        .isEqualTo(node != leader);
            }
        }
    }

    @Test
    void aPlainHttpRequestIsRefused() {
        ClusterNode node = RAFT_CLUSTER.node(0);
        try (PlainHttp plainHttp = new PlainHttp(node.httpAddress(), Duration.ofSeconds(5))) {
            assertThat(plainHttp.get("/api/leader-check").status()).isGreaterThanOrEqualTo(400);
        } catch (IOException disconnected) {
            assertThat(disconnected).isNotInstanceOf(PlainHttp.NotSentException.class);
        }
    }

    /** {@code RaftJoin} names the member without a scheme, as legacy configuration files do. */
    @Test
    void aNodeJoinsOverHttpsAndRaftStatusListsIt() {
        ClusterNode joiningNode = RAFT_CLUSTER.node(3);
        joiningNode
                .configFile()
                .set("RaftNodes", "[]")
                .set("RaftJoin", NodeConfigFile.jsonArray(List.of(hostAndPort(RAFT_CLUSTER.node(0)))));
        joiningNode.start();
        RAFT_CLUSTER.await(
                "the joining node is a voter",
                () -> RaftStats.voterCount(RAFT_CLUSTER.awaitLeaderAmong(members())) == 4);

        Outcome statusOutcome = runRaftCommand(
                "status",
                "--url",
                "https://" + hostAndPort(joiningNode),
                "--ca",
                folder.resolve("test-ca.crt").toString());
        assertThat(statusOutcome.status()).as(statusOutcome.output()).isZero();
        assertThat(statusOutcome.output()).contains(joiningNode.raftAddress());

        Outcome outcomeWithoutCa = runRaftCommand("status", "--url", "https://" + hostAndPort(joiningNode));
        assertThat(outcomeWithoutCa.status()).isNotZero();
        assertThat(outcomeWithoutCa.output()).contains("certification path").contains("--ca");
    }

    @Test
    void theLeaderReportsAFollowersCertificateUntilItIsReplaced() throws IOException, InterruptedException {
        ClusterNode leader = RAFT_CLUSTER.leader();
        ClusterNode follower =
                members().stream().filter(node -> node != leader).findFirst().orElseThrow();
        String name = "node" + follower.number();
        assertThat(findings(leader)).doesNotContain("certificate_expiring");

        new Certificates(folder, 20).issue("test-ca", name, "IP:" + host(follower));
        RAFT_CLUSTER.await("the leader names the file", () -> findings(leader).contains(name + ".crt"));
        assertThat(findings(leader)).contains("certificate_expiring");

        new Certificates(folder).issue("test-ca", name, "IP:" + host(follower));
        RAFT_CLUSTER.await("the finding ends", () -> !findings(leader).contains("certificate_expiring"));
    }

    private static String findings(ClusterNode node) {
        return node.get("/api/v2/findings").orElseThrow().body();
    }

    @Test
    void theRaftCommandAdvisesHttpsForAPlainUrl() {
        Outcome outcome = runRaftCommand("status", "--url", "http://" + hostAndPort(RAFT_CLUSTER.node(0)));

        assertThat(outcome.status()).isNotZero();
        assertThat(outcome.output()).contains("https://");
    }

    private static Outcome runRaftCommand(String... arguments) {
        List<String> command = new ArrayList<>(OPTIONS.launchCommand());
        command.add("raft");
        command.addAll(List.of(arguments));
        return Commands.runUnchecked(command);
    }
}
