package io.quorate.jmx;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.CertificateFiles;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.HttpsSettings;
import io.quorate.http.TestNode;
import io.quorate.http.server.Certificates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.service.Services;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.rmi.registry.LocateRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import javax.management.JMX;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JmxAgentTest {

    private final HttpSettings settings = HttpSettingsFixtures.onLoopback(0);
    private final TestNode node = TestNode.audited(settings);
    private final MBeanServer server = MBeanServerFactory.newMBeanServer();
    private final AtomicBoolean isReadOnly = new AtomicBoolean();
    private final JmxAgent agent = agent();

    private JmxAgent agent() {
        return new JmxAgent(
                () -> server,
                node.ports,
                settings::thresholds,
                new JmxOperations(() -> new Services(node.ports, settings.serviceOptions()), isReadOnly::get));
    }

    private RemoteJmx startRemoteJmx(boolean readOnly) throws IOException {
        return new RemoteJmx(
                new RemoteJmx.Listener("127.0.0.1", 0, "dba", Secret.of("right"), readOnly, Optional.empty()), server);
    }

    private void awaitBeans(int count) {
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        server.queryNames(new ObjectName("io.quorate:*"), null).size() == count);
    }

    @BeforeEach
    void awaitRegistration() {
        awaitBeans(3);
    }

    @AfterEach
    void close() {
        agent.close();
        node.close();
    }

    @Test
    void registersClusterBeansAndSharesTheMBeanServerWithAnotherNode() throws JMException {
        String alias = "a,b=\"c\":*";
        node.readModel.removeCluster(SampleServers.paymentsTopology().name());
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology("odd:3306", SampleServers.successfulProbe(SampleServers.primary("odd", alias))));
        ObjectName quotedBeanName = JmxClient.objectName("Cluster,name=" + ObjectName.quote(alias));
        await().atMost(Duration.ofSeconds(60)).until(() -> server.isRegistered(quotedBeanName));
        assertThat(server.getAttribute(quotedBeanName, "Primary")).isEqualTo("odd:3306");

        try (JmxAgent secondAgent = agent()) {
            awaitBeans(6);
        }
        awaitBeans(3);
    }

    /** The promoted server has left the old primary's topology, and its own topology is not published yet. */
    @Test
    void keepsAClusterBeanDuringAFailoverAndRemovesItWhenTheClusterIsForgotten() throws JMException {
        InstanceKey promotedServer = InstanceKey.parse("db2:3306").orElseThrow();
        TreeSet<InstanceKey> members = new TreeSet<>(List.of(promotedServer));
        apply(new FleetChange.Discover(members));
        apply(new ClusterChange.RegisterCluster(promotedServer.toString(), "c-1", "shop", members));
        ObjectName shopBeanName = JmxClient.objectName("Cluster,name=shop");

        node.readModel.removeCluster(SampleServers.shopTopology().name());
        awaitRefresh();
        assertThat(server.isRegistered(shopBeanName)).isTrue();

        apply(new FleetChange.Forget(List.of(promotedServer), Instant.EPOCH));
        await().atMost(Duration.ofSeconds(60)).until(() -> !server.isRegistered(shopBeanName));
    }

    private void apply(Change change) {
        node.log.propose(change).toCompletableFuture().join();
    }

    /**
     * Waits for the agent to refresh its beans, by adding a cluster and waiting for that cluster's bean. The agent
     * unregisters obsolete beans before it registers new ones.
     */
    private void awaitRefresh() throws JMException {
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology("new:3306", SampleServers.successfulProbe(SampleServers.primary("new", "new"))));
        ObjectName newBeanName = JmxClient.objectName("Cluster,name=new");
        await().atMost(Duration.ofSeconds(60)).until(() -> server.isRegistered(newBeanName));
    }

    @Test
    void requiresThePasswordAndRefusesOperationsOnJvmBeans() throws Exception {
        ObjectName memoryBeanName = new ObjectName(ManagementFactory.MEMORY_MXBEAN_NAME);
        server.registerMBean(ManagementFactory.getMemoryMXBean(), memoryBeanName);
        try (RemoteJmx remoteJmx = startRemoteJmx(/* readOnly= */ false);
                JmxClient client = new JmxClient(remoteJmx.port(), "dba", "right")) {
            for (String[] wrongCredentials : new String[][] {{}, {"dba", ""}, {"dba", "wrong"}, {"other", "right"}}) {
                assertThatThrownBy(() -> new JmxClient(remoteJmx.port(), wrongCredentials))
                        .isInstanceOf(SecurityException.class);
            }
            assertThat(client.server().getAttribute(memoryBeanName, "HeapMemoryUsage"))
                    .isNotNull();
            assertThatThrownBy(() -> client.server().invoke(memoryBeanName, "gc", null, null))
                    .isInstanceOf(SecurityException.class);
            assertThatThrownBy(() -> client.server().unregisterMBean(memoryBeanName))
                    .isInstanceOf(SecurityException.class);
        }
    }

    @Test
    void requiresTlsWhenGivenACertificate(@TempDir Path folder) throws Exception {
        HttpsSettings httpsSettings = CertificateFiles.create(folder)
                .issueCertificate("server", "nodes")
                .httpsSettings("server");
        RemoteJmx.Listener listener = new RemoteJmx.Listener(
                "127.0.0.1",
                0,
                "dba",
                Secret.of("right"),
                false,
                Optional.of(Certificates.of(httpsSettings).context()));
        try (RemoteJmx remoteJmx = new RemoteJmx(listener, server)) {
            var socketFactory = Certificates.clientContext(httpsSettings).getSocketFactory();
            assertThat(LocateRegistry.getRegistry("127.0.0.1", remoteJmx.port(), socketFactory::createSocket)
                            .list())
                    .containsExactly("jmxrmi");
            assertThatThrownBy(() -> new JmxClient(remoteJmx.port(), "dba", "right"))
                    .isInstanceOf(IOException.class);

            // Both the listener and the client's socket factory must take up a new CA and certificate.
            CertificateFiles.create(folder).issueCertificate("server", "renewed");
            try (SSLSocket socket = (SSLSocket) socketFactory.createSocket("127.0.0.1", remoteJmx.port())) {
                assertThat(socket.getSession().getPeerPrincipal().getName()).contains("OU=renewed");
            }
        }
    }

    @Test
    void changesNothingWhenReadOnly() throws Exception {
        try (RemoteJmx remoteJmx = startRemoteJmx(/* readOnly= */ true);
                JmxClient client = new JmxClient(remoteJmx.port(), "dba", "right")) {
            assertThat(client.get("Node", "ClusterCount")).isEqualTo(2);
            assertThatThrownBy(() -> client.call("Node", "disableRecoveries")).isInstanceOf(SecurityException.class);
        }
        isReadOnly.set(true);
        assertThatThrownBy(() -> server.invoke(JmxClient.objectName("Node"), "disableRecoveries", null, null))
                .hasRootCauseInstanceOf(SecurityException.class);
        assertThat(node.log.proposedChanges()).isEmpty();
    }

    /** The operation as released, when it returned nothing. */
    public interface ReleasedNodeMXBean {
        void beginDowntime(String server, String reason, int minutes);
    }

    @Test
    void aDowntimeOfAServerThatIsNotMonitoredSucceedsWithAWarning() throws Exception {
        try (RemoteJmx remoteJmx = startRemoteJmx(/* readOnly= */ false);
                JmxClient client = new JmxClient(remoteJmx.port(), "dba", "right")) {
            assertThat(client.call("Node", "beginDowntime", "db2:3306", "disk", 5))
                    .isEqualTo("");
            assertThat(client.call("Node", "beginDowntime", "bd2:3306", "disk", 5))
                    .asString()
                    .contains("bd2:3306");
            JMX.newMXBeanProxy(client.server(), JmxClient.objectName("Node"), ReleasedNodeMXBean.class)
                    .beginDowntime("bd3:3306", "disk", 5);
        }
        assertThat(node.log.state().metadata().downtimes()).hasSize(3);
    }

    @Test
    void reportsRefusalsAsJdkExceptions() throws Exception {
        try (RemoteJmx remoteJmx = startRemoteJmx(/* readOnly= */ false);
                JmxClient client = new JmxClient(remoteJmx.port(), "dba", "right")) {
            assertThatThrownBy(() -> client.call("Node", "beginDowntime", "db2:3306", "disk", -1))
                    .hasRootCauseExactlyInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> client.call("Node", "endDowntime", "db2:port"))
                    .hasRootCauseExactlyInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> client.call("Node", "acknowledgeRecovery", "unknown", "seen"))
                    .hasRootCauseExactlyInstanceOf(IllegalStateException.class);
            node.log.loseQuorum();
            assertThatThrownBy(() -> client.call("Node", "disableRecoveries"))
                    .hasRootCauseExactlyInstanceOf(IllegalStateException.class);
        }
    }
}
