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
        authority("ca");
        RaftNodeSettings.Tls files = certificate("ca", "node", "IP:127.0.0.1");
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.addresses().forEach(address -> nodes.start(address, s -> s.withTls(files)));
            assertThat(Nodes.propose(nodes.leader(), "one")).isEqualTo("1");
            Nodes.until(
                    "all nodes have the entry",
                    () -> nodes.all().stream().allMatch(n -> n.state().size() == 1));
        }
    }

    @Test
    void aCertificateFromAnotherCaOrForAnotherHostIsRejected() throws Exception {
        authority("ca");
        authority("other");
        RaftNodeSettings.Tls good = certificate("ca", "node", "IP:127.0.0.1");
        RaftNodeSettings.Tls foreign = certificate("other", "foreign", "IP:127.0.0.1");
        RaftNodeSettings.Tls misnamed = certificate("ca", "misnamed", "DNS:elsewhere.example");
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.start(nodes.addresses().get(0), s -> s.withTls(good));
            nodes.start(nodes.addresses().get(1), s -> s.withTls(foreign));
            RaftNode<List<String>> third = nodes.start(nodes.addresses().get(2), s -> s.withTls(misnamed));
            for (RaftNode<List<String>> node : nodes.all()) {
                Nodes.get(node.ready());
            }
            assertThatThrownBy(() -> Nodes.proposeOnce(nodes.node(0), "one")).isInstanceOf(NotProposed.class);
            assertThat(third.leaderInfo().leader()).isEmpty();
        }
    }

    private void authority(String name) throws Exception {
        new Certificates(folder).createAuthority(name);
    }

    private RaftNodeSettings.Tls certificate(String authority, String name, String alternative) throws Exception {
        Certificates.Issued issued = new Certificates(folder).certificate(authority, name, alternative);
        return new RaftNodeSettings.Tls(issued.chain(), issued.key(), issued.authority());
    }
}
