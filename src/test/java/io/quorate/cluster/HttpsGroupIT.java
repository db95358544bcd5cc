package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientTls;
import io.quorate.cluster.Certificates.IssuedCertificate;
import io.quorate.cluster.Commands.Outcome;
import io.quorate.cluster.PlainHttp.Response;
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
class HttpsGroupIT {

    private static final NodeOptions OPTIONS = NodeOptions.fromClasspath().with("UseSSL", "true");
    private static final Network NETWORK = new LoopbackNetwork(4);
    private static final NodeGroup GROUP = NodeGroup.of(NETWORK, OPTIONS);

    @TempDir
    private static Path folder;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ours");
        SSLContext tls = ClientTls.trusting(folder.resolve("ours.crt"), "");
        for (ClusterNode node : GROUP.nodes()) {
            IssuedCertificate issuedCertificate =
                    certificates.issue("ours", "node" + node.number(), "IP:" + host(node));
            node.file()
                    .set("HTTPAdvertise", NodeConfigFile.jsonString("https://" + hostAndPort(node)))
                    .set(
                            "SSLCertFile",
                            NodeConfigFile.jsonString(issuedCertificate.chain().toString()))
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
        members().forEach(node -> node.file().set("RaftNodes", nodes));
        GROUP.start(members());
    }

    @AfterAll
    static void stop() {
        GROUP.close();
        NETWORK.close();
    }

    private static List<ClusterNode> members() {
        return GROUP.nodes().subList(0, 3);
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
        ClusterNode leader = GROUP.leader();
        for (ClusterNode node : members()) {
            try (PlainHttp http = node.connect()) {
                Response tagged = http.get("/api/tag/db1/3306?tag=by%3D" + node.number());
                assertThat(tagged.status()).as(tagged.body()).isEqualTo(200);
                assertThat(http.get("/api/tags/db1/3306").body()).isEqualTo("[\"by=" + node.number() + "\"]");
                Response headers = http.get("/api/headers?consistency=leader");
                assertThat(headers.body().contains("X-Quorate-Forwarded"))
                        .as("forwarded by %s: %s", node, headers.body())
                        .isEqualTo(node != leader);
            }
        }
    }

    @Test
    void aPlainHttpRequestIsRefused() {
        ClusterNode node = GROUP.node(0);
        try (PlainHttp plain = new PlainHttp(node.httpAddress(), Duration.ofSeconds(5))) {
            assertThat(plain.get("/api/leader-check").status()).isGreaterThanOrEqualTo(400);
        } catch (IOException disconnected) {
            assertThat(disconnected).isNotInstanceOf(PlainHttp.NotSentException.class);
        }
    }

    /** {@code RaftJoin} names the member without a scheme, as legacy configuration files do. */
    @Test
    void aNodeJoinsOverHttpsAndRaftStatusListsIt() {
        ClusterNode joiningNode = GROUP.node(3);
        joiningNode
                .file()
                .set("RaftNodes", "[]")
                .set("RaftJoin", NodeConfigFile.jsonArray(List.of(hostAndPort(GROUP.node(0)))));
        joiningNode.start();
        GROUP.await("the joining node is a voter", () -> RaftStats.voters(GROUP.leaderAmong(members())) == 4);

        Outcome status = runRaftCommand(
                "status",
                "--url",
                "https://" + hostAndPort(joiningNode),
                "--ca",
                folder.resolve("ours.crt").toString());
        assertThat(status.status()).as(status.output()).isZero();
        assertThat(status.output()).contains(joiningNode.raftAddress());

        Outcome withoutCa = runRaftCommand("status", "--url", "https://" + hostAndPort(joiningNode));
        assertThat(withoutCa.status()).isNotZero();
        assertThat(withoutCa.output()).contains("certification path").contains("--ca");
    }

    private static Outcome runRaftCommand(String... words) {
        List<String> command = new ArrayList<>(OPTIONS.program());
        command.add("raft");
        command.addAll(List.of(words));
        return Commands.runUnchecked(command);
    }
}
