package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.app.cluster.Certificates;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that use TLS between them, with certificates that the test generates. */
class TlsTest {

    @TempDir
    Path folder;

    @Test
    void replicationWorksWithCertificatesFromTheSameCa() throws Exception {
        createAuthority("ca");
        RaftNodeSettings.Tls tlsFiles = certificate("ca", "node", "IP:127.0.0.1");
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.addresses()
                    .forEach(address -> nodes.start(address, s -> RaftNodeSettingsFixtures.withTls(s, tlsFiles)));
            assertThat(InProcessNodes.propose(nodes.leader(), "one")).isEqualTo("1");
            InProcessNodes.waitUntil(
                    "all nodes have the entry",
                    () -> nodes.allNodes().stream().allMatch(n -> n.state().size() == 1));
        }
    }

    @Test
    void aCertificateFromAnotherCaOrForAnotherHostIsRejected() throws Exception {
        createAuthority("ca");
        createAuthority("other");
        RaftNodeSettings.Tls validCertificate = certificate("ca", "node", "IP:127.0.0.1");
        RaftNodeSettings.Tls otherCaCertificate = certificate("other", "foreign", "IP:127.0.0.1");
        RaftNodeSettings.Tls wrongHostCertificate = certificate("ca", "misnamed", "DNS:elsewhere.example");
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.start(nodes.addresses().get(0), s -> RaftNodeSettingsFixtures.withTls(s, validCertificate));
            nodes.start(nodes.addresses().get(1), s -> RaftNodeSettingsFixtures.withTls(s, otherCaCertificate));
            RaftNode<List<String>> wrongHostNode = nodes.start(
                    nodes.addresses().get(2), s -> RaftNodeSettingsFixtures.withTls(s, wrongHostCertificate));
            for (RaftNode<List<String>> node : nodes.allNodes()) {
                InProcessNodes.awaitResult(node.ready());
            }
            assertThatThrownBy(() -> InProcessNodes.proposeOnce(nodes.node(0), "one"))
                    .isInstanceOf(NotProposed.class);
            assertThat(wrongHostNode.leaderInfo().leader()).isEmpty();
        }
    }

    private void createAuthority(String name) throws Exception {
        new Certificates(folder).createAuthority(name);
    }

    private RaftNodeSettings.Tls certificate(String authority, String name, String subjectAltName) throws Exception {
        Certificates.IssuedCertificate issuedCertificate =
                new Certificates(folder).issue(authority, name, subjectAltName);
        return new RaftNodeSettings.Tls(
                issuedCertificate.certificate(), issuedCertificate.key(), issuedCertificate.authority());
    }
}
