package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Certificates;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that use TLS between them, with certificates that the test generates. */
class TlsTest {

    @TempDir
    Path folder;

    @Test
    void nodesWithCertificatesFromOneCaReplicate() throws Exception {
        createAuthority("ca");
        RaftNodeSettings.Tls files = certificate("ca", "node", "IP:127.0.0.1");
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.addresses().forEach(address -> nodes.start(address, s -> s.withTls(files)));
            assertThat(InProcessNodes.propose(nodes.leader(), "one")).isEqualTo("1");
            InProcessNodes.waitUntil(
                    "all nodes have the entry",
                    () -> nodes.all().stream().allMatch(n -> n.state().size() == 1));
        }
    }

    @Test
    void aCertificateFromAnotherCaOrForAnotherHostIsRejected() throws Exception {
        createAuthority("ca");
        createAuthority("other");
        RaftNodeSettings.Tls good = certificate("ca", "node", "IP:127.0.0.1");
        RaftNodeSettings.Tls foreign = certificate("other", "foreign", "IP:127.0.0.1");
        RaftNodeSettings.Tls misnamed = certificate("ca", "misnamed", "DNS:elsewhere.example");
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.start(nodes.addresses().get(0), s -> s.withTls(good));
            nodes.start(nodes.addresses().get(1), s -> s.withTls(foreign));
            RaftNode<List<String>> third = nodes.start(nodes.addresses().get(2), s -> s.withTls(misnamed));
            for (RaftNode<List<String>> node : nodes.all()) {
                InProcessNodes.get(node.ready());
            }
            assertThatThrownBy(() -> InProcessNodes.proposeOnce(nodes.node(0), "one"))
                    .isInstanceOf(NotProposed.class);
            assertThat(third.leaderInfo().leader()).isEmpty();
        }
    }

    private void createAuthority(String name) throws Exception {
        new Certificates(folder).createAuthority(name);
    }

    private RaftNodeSettings.Tls certificate(String authority, String name, String subjectAltName) throws Exception {
        Certificates.IssuedCertificate issuedCertificate =
                new Certificates(folder).issue(authority, name, subjectAltName);
        return new RaftNodeSettings.Tls(
                issuedCertificate.chain(), issuedCertificate.key(), issuedCertificate.authority());
    }
}
