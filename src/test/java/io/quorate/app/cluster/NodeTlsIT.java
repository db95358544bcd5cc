package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.app.cluster.Certificates.IssuedCertificate;
import io.quorate.client.ClientTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with TLS between them, and two untrusted nodes that try to take part. */
class NodeTlsIT {

    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(3);
    private static final int READ_TIMEOUT_MILLIS = 60_000;

    private static final Network NETWORK = new LoopbackNetwork(5);
    private static final QuorateCluster CLUSTER =
            QuorateCluster.of(NETWORK, NodeOptions.fromClasspath().with("RaftTLSEnabled", "true"));
    private static final KeyClient KEY_CLIENT = new KeyClient(CLUSTER);

    @TempDir
    private static Path folder;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ours");
        certificates.createAuthority("foreign");
        for (ClusterNode node : CLUSTER.nodes()) {
            String authority = members().contains(node) ? "ours" : "foreign";
            configureCertificate(
                    node, certificates.issue(authority, "node" + node.number(), "IP:" + node.raftAddress()));
        }
        String nodes = NodeConfigFile.jsonArray(
                members().stream().map(ClusterNode::raftAddress).toList());
        members().forEach(node -> node.configFile().set("RaftNodes", nodes));
        CLUSTER.start(members());
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
        NETWORK.close();
    }

    private static List<ClusterNode> members() {
        return CLUSTER.nodes().subList(0, 3);
    }

    private static void configureCertificate(ClusterNode node, IssuedCertificate issuedCertificate) {
        node.configFile()
                .set(
                        "RaftTLSCertFile",
                        NodeConfigFile.jsonString(
                                issuedCertificate.certificate().toString()))
                .set(
                        "RaftTLSPrivateKeyFile",
                        NodeConfigFile.jsonString(issuedCertificate.key().toString()))
                .set(
                        "RaftTLSCAFile",
                        NodeConfigFile.jsonString(issuedCertificate.authority().toString()));
    }

    @Test
    void aTlsClusterReplicatesAndSurvivesLeaderLoss() {
        ClusterNode oldLeader = CLUSTER.awaitLeaderAmong(members());
        List<ClusterNode> others =
                members().stream().filter(node -> node != oldLeader).toList();
        KEY_CLIENT.write(others.get(0), "one", "1");
        oldLeader.kill();
        CLUSTER.awaitLeaderAmong(others);
        KEY_CLIENT.write(others.get(0), "two", "2");
        oldLeader.start();
        CLUSTER.awaitHealthy(members());
        assertThat(KEY_CLIENT.read(oldLeader, "two")).isEqualTo("2");
    }

    /** One node has a certificate from another CA, and the other has TLS disabled. */
    @Test
    void nodesWithoutATrustedCertificateCannotJoinOrDisruptTheCluster() {
        KEY_CLIENT.write(CLUSTER.node(0), "secret", "1");
        ClusterNode leader = CLUSTER.awaitLeaderAmong(members());
        List<ClusterNode> untrustedNodes = CLUSTER.nodes().subList(3, 5);
        untrustedNodes.get(1).configFile().set("RaftTLSEnabled", "false");
        untrustedNodes.forEach(ClusterNode::start);
        CLUSTER.await(
                "the untrusted nodes respond over HTTP",
                () -> untrustedNodes.stream()
                        .allMatch(untrustedNode ->
                                untrustedNode.get("/api/raft-state").isPresent()));
        await().during(OBSERVATION_PERIOD)
                .atMost(OBSERVATION_PERIOD.multipliedBy(3))
                .until(() -> untrustedNodes.stream().noneMatch(ClusterNode::isHealthy));
        KEY_CLIENT.write(CLUSTER.node(1), "undisturbed", "1");
        for (ClusterNode untrustedNode : untrustedNodes) {
            assertThat(RaftStats.stat(untrustedNode, "last_log_index")).isEqualTo("0");
            assertThat(RaftStats.term(untrustedNode)).isEqualTo("0");
            CLUSTER.await(
                    untrustedNode + " logs that it reaches no other node",
                    () -> untrustedNode.logOutput().contains("only 1 of 5 nodes can be reached"));
        }
        assertThat(RaftStats.voterCount(leader)).isEqualTo(3);
        untrustedNodes.forEach(ClusterNode::kill);
    }

    @Test
    void aPeerWithoutACertificateIsDisconnected() throws IOException {
        ClusterNode leader = CLUSTER.awaitLeaderAmong(members());
        try (Socket plainSocket = new Socket(leader.raftAddress(), NETWORK.raftPort())) {
            plainSocket.setSoTimeout(READ_TIMEOUT_MILLIS);
            plainSocket.getOutputStream().write("AKKA\1hello, may I come in?\n".getBytes(StandardCharsets.UTF_8));
            assertClosedByPeer(plainSocket);
        }
        try (SSLSocket socketWithoutCertificate = (SSLSocket) ClientTls.trusting(folder.resolve("ours.crt"), "")
                .getSocketFactory()
                .createSocket(leader.raftAddress(), NETWORK.raftPort())) {
            socketWithoutCertificate.setSoTimeout(READ_TIMEOUT_MILLIS);
            assertThatThrownBy(() -> {
                        socketWithoutCertificate.startHandshake();
                        // In TLS 1.3 the client sees the rejection only on its first read.
                        socketWithoutCertificate.getInputStream().read();
                    })
                    .hasMessageContaining("certificate");
        }
        CLUSTER.awaitHealthy(members());
    }

    /** The test client can read the node's certificate before the node rejects the client for presenting none. */
    @Test
    void aRenewedCertificateIsPresentedWithoutARestart() throws IOException, InterruptedException {
        ClusterNode node = CLUSTER.node(0);
        assertThat(certificateSubject(node)).contains("CN=node0");
        IssuedCertificate renewedCertificate =
                new Certificates(folder).issue("ours", "renewed", "IP:" + node.raftAddress());
        Files.copy(renewedCertificate.key(), folder.resolve("node0.key"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(renewedCertificate.certificate(), folder.resolve("node0.crt"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(certificateSubject(node)).contains("CN=renewed");

        ClusterNode otherNode = CLUSTER.node(1);
        otherNode.kill();
        otherNode.start();
        CLUSTER.awaitHealthy(members());
        KEY_CLIENT.write(otherNode, "renewed", "1");
        assertThat(KEY_CLIENT.read(node, "renewed")).isEqualTo("1");
    }

    private static String certificateSubject(ClusterNode node) throws IOException {
        try (SSLSocket socket = (SSLSocket) ClientTls.trusting(folder.resolve("ours.crt"), "")
                .getSocketFactory()
                .createSocket(node.raftAddress(), NETWORK.raftPort())) {
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private static void assertClosedByPeer(Socket socket) throws IOException {
        byte[] response = socket.getInputStream().readAllBytes();
        assertThat(response.length).as("bytes received, at most a TLS alert").isLessThan(16);
    }
}
