package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientTls;
import io.quorate.cluster.Certificates.Issued;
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
    private static final NodeGroup GROUP =
            NodeGroup.of(NETWORK, NodeOptions.classes().with("RaftTLSEnabled", "true"));
    private static final KeyClient KEYS = new KeyClient(GROUP);

    @TempDir
    private static Path folder;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ours");
        certificates.createAuthority("foreign");
        for (ClusterNode node : GROUP.nodes()) {
            String authority = members().contains(node) ? "ours" : "foreign";
            use(node, certificates.certificate(authority, "node" + node.number(), "IP:" + node.raftAddress()));
        }
        String nodes =
                NodeFile.list(members().stream().map(ClusterNode::raftAddress).toList());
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

    private static void use(ClusterNode node, Issued issued) {
        node.file()
                .set("RaftTLSCertFile", NodeFile.text(issued.chain().toString()))
                .set("RaftTLSPrivateKeyFile", NodeFile.text(issued.key().toString()))
                .set("RaftTLSCAFile", NodeFile.text(issued.authority().toString()));
    }

    @Test
    void aTlsClusterReplicatesAndSurvivesLeaderLoss() {
        ClusterNode old = GROUP.leaderAmong(members());
        List<ClusterNode> others =
                members().stream().filter(node -> node != old).toList();
        KEYS.write(others.get(0), "one", "1");
        old.kill();
        GROUP.leaderAmong(others);
        KEYS.write(others.get(0), "two", "2");
        old.start();
        GROUP.awaitHealthy(members());
        assertThat(KEYS.read(old, "two")).isEqualTo("2");
    }

    /** One node has a certificate from another CA, and the other has TLS disabled. */
    @Test
    void nodesWithoutATrustedCertificateCannotJoinOrDisruptTheCluster() {
        KEYS.write(GROUP.node(0), "secret", "1");
        ClusterNode leader = GROUP.leaderAmong(members());
        List<ClusterNode> untrustedNodes = GROUP.nodes().subList(3, 5);
        untrustedNodes.get(1).file().set("RaftTLSEnabled", "false");
        untrustedNodes.forEach(ClusterNode::start);
        GROUP.await(
                "the untrusted nodes respond over HTTP",
                () -> untrustedNodes.stream()
                        .allMatch(untrusted -> untrusted.get("/api/raft-state").isPresent()));
        await().during(OBSERVATION_PERIOD)
                .atMost(OBSERVATION_PERIOD.multipliedBy(3))
                .until(() -> untrustedNodes.stream().noneMatch(ClusterNode::isHealthy));
        KEYS.write(GROUP.node(1), "undisturbed", "1");
        for (ClusterNode untrusted : untrustedNodes) {
            assertThat(RaftStats.stat(untrusted, "last_log_index")).isEqualTo("0");
            assertThat(RaftStats.term(untrusted)).isEqualTo("0");
            GROUP.await(
                    untrusted + " logs that it reaches no other node",
                    () -> untrusted.logOutput().contains("only 1 of 5 nodes can be reached"));
        }
        assertThat(RaftStats.voters(leader)).isEqualTo(3);
        untrustedNodes.forEach(ClusterNode::kill);
    }

    @Test
    void aPeerWithoutACertificateIsDisconnected() throws IOException {
        ClusterNode leader = GROUP.leaderAmong(members());
        try (Socket plain = new Socket(leader.raftAddress(), NETWORK.raftPort())) {
            plain.setSoTimeout(READ_TIMEOUT_MILLIS);
            plain.getOutputStream().write("AKKA\1hello, may I come in?\n".getBytes(StandardCharsets.UTF_8));
            assertClosedByPeer(plain);
        }
        try (SSLSocket anonymous = (SSLSocket) ClientTls.trusting(folder.resolve("ours.crt"), "")
                .getSocketFactory()
                .createSocket(leader.raftAddress(), NETWORK.raftPort())) {
            anonymous.setSoTimeout(READ_TIMEOUT_MILLIS);
            assertThatThrownBy(() -> {
                        anonymous.startHandshake();
                        // In TLS 1.3 the client sees the rejection only on its first read.
                        anonymous.getInputStream().read();
                    })
                    .hasMessageContaining("certificate");
        }
        GROUP.awaitHealthy(members());
    }

    /** The client receives the node's certificate before the node rejects it for having none. */
    @Test
    void aRenewedCertificateIsPresentedWithoutARestart() throws IOException, InterruptedException {
        ClusterNode node = GROUP.node(0);
        assertThat(certificateSubject(node)).contains("CN=node0");
        Issued renewed = new Certificates(folder).certificate("ours", "renewed", "IP:" + node.raftAddress());
        Files.copy(renewed.key(), folder.resolve("node0.key"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(renewed.chain(), folder.resolve("node0.crt"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(certificateSubject(node)).contains("CN=renewed");

        ClusterNode other = GROUP.node(1);
        other.kill();
        other.start();
        GROUP.awaitHealthy(members());
        KEYS.write(other, "renewed", "1");
        assertThat(KEYS.read(node, "renewed")).isEqualTo("1");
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
        byte[] answer = socket.getInputStream().readAllBytes();
        assertThat(answer.length).as("bytes received, at most a TLS alert").isLessThan(16);
    }
}
