package io.quorate.jmx;

import static io.quorate.http.SampleUsers.basic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.http.javadsl.model.HttpRequest;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.http.HttpSettings;
import io.quorate.http.SampleUsers;
import io.quorate.http.TestNode;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Secret;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.service.Services;
import io.quorate.service.users.ApiTokens;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls every operation of Quorate's MBeans with an API token of each role. */
class JmxRolesTest {

    private final HttpSettings settings = SampleUsers.DEFAULT.settings();
    private final TestNode node =
            TestNode.audited(FakeNodeCluster.ofThree().ledBy("n1")).reload(settings);
    private final MBeanServer server = MBeanServerFactory.newMBeanServer();
    private final JmxAgent agent = new JmxAgent(
            () -> server,
            node.ports,
            settings::thresholds,
            new JmxOperations(() -> new Services(node.ports, settings.serviceOptions()), () -> false));
    private final ApiTokens tokens = ApiTokens.of(node.ports, SampleUsers.DEFAULT.directory());
    private final RemoteJmx remoteJmx;

    JmxRolesTest() throws IOException {
        remoteJmx = new RemoteJmx(
                new RemoteJmx.Listener("127.0.0.1", 0, "dba", Secret.of("right"), false, Optional.empty()),
                server,
                tokens::authenticate);
    }

    @BeforeEach
    void awaitRegistration() {
        new PastRecoveries(node.log).addCompleted(RecoveryKind.INTERMEDIATE_SOURCE, "pay1:3306", "");
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        server.queryNames(new ObjectName("io.quorate:*"), null).size() == 4);
    }

    @AfterEach
    void stop() {
        remoteJmx.close();
        agent.close();
        node.close();
    }

    private String tokenOf(String user) {
        Identity owner = SampleUsers.DEFAULT
                .directory()
                .identityOf(NamedUser.local(user))
                .orElseThrow();
        return TestNode.await(tokens.create(
                        owner, "jconsole", owner.permissions().grants().get(0), 60))
                .secret()
                .reveal();
    }

    /** Whether each operation was permitted. Operations that name a server or recovery aim at the cluster of pay1. */
    private Map<String, Boolean> callEveryOperation(JmxClient client) throws IOException, JMException {
        Map<String, Boolean> isPermitted = new TreeMap<>();
        for (ObjectName bean : server.queryNames(new ObjectName("io.quorate:*"), null)) {
            for (MBeanOperationInfo operation : server.getMBeanInfo(bean).getOperations()) {
                String[] types = Stream.of(operation.getSignature())
                        .map(MBeanParameterInfo::getType)
                        .toArray(String[]::new);
                String text = operation.getName().equals("acknowledgeRecovery") ? "u1" : "pay1:3306";
                Object[] arguments = Stream.of(types)
                        .map(type -> type.equals("int") ? (Object) 1 : text)
                        .toArray();
                String name = operation.getName() + ("shop".equals(bean.getKeyProperty("name")) ? " of shop" : "");
                isPermitted.put(name, true);
                try {
                    client.server().invoke(bean, operation.getName(), arguments, types);
                } catch (RuntimeException e) {
                    isPermitted.put(name, !(e.getCause() instanceof SecurityException));
                }
            }
        }
        return isPermitted;
    }

    @Test
    void eachConnectionHasTheRolesOfItsToken() throws Exception {
        try (JmxClient viewer = new JmxClient(remoteJmx.port(), "", tokenOf("viewer"));
                JmxClient shopAdmin = new JmxClient(remoteJmx.port(), "", tokenOf("shop-admin"));
                JmxClient operator = new JmxClient(remoteJmx.port(), "", tokenOf("operator"));
                JmxClient admin = new JmxClient(remoteJmx.port(), "", tokenOf("admin"))) {
            int changeCount = node.log.changeTypes().size();
            assertThat(viewer.get("Node", "ClusterCount")).isEqualTo(2);
            assertThat(callEveryOperation(viewer)).isNotEmpty().doesNotContainValue(true);
            assertThat(node.log.changeTypes().stream().skip(changeCount)).allMatch(type -> type.contains("Audit"));

            assertThat(callEveryOperation(shopAdmin))
                    .allSatisfy((name, isPermitted) ->
                            assertThat(isPermitted).as(name).isEqualTo(name.endsWith(" of shop")));
            assertThat(callEveryOperation(operator))
                    .allSatisfy((name, isPermitted) ->
                            assertThat(isPermitted).as(name).isEqualTo(!name.equals("transferLeadership")));
            assertThat(callEveryOperation(admin)).doesNotContainValue(false);
        }
        assertThat(node.send(HttpRequest.GET("/api/v2/audit").addHeader(basic("viewer")))
                        .body())
                .contains("jmx:operator");
    }

    @Test
    void anOpenConnectionStopsWorkingWhenItsTokenExpires() throws Exception {
        String token = tokenOf("admin");
        try (JmxClient client = new JmxClient(remoteJmx.port(), "", token)) {
            node.advanceClock(Duration.ofMinutes(1));

            assertThatThrownBy(() -> client.call("Node", "disableRecoveries")).isInstanceOf(SecurityException.class);
            assertThatThrownBy(() -> client.get("Node", "ClusterCount")).isInstanceOf(SecurityException.class);
        }
        assertThatThrownBy(() -> new JmxClient(remoteJmx.port(), "", token)).isInstanceOf(SecurityException.class);
        assertThat(node.log.state().recoveries().areRecoveriesDisabled()).isFalse();
    }
}
