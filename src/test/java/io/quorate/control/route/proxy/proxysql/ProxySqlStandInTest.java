package io.quorate.control.route.proxy.proxysql;

import static io.quorate.control.route.proxy.proxysql.ProxySqlTest.route;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.conf.PropertyDefinitions.SslMode;
import com.mysql.cj.jdbc.NonRegisteringDriver;
import io.quorate.adapters.mysql.TestCertificates;
import io.quorate.base.tls.PassphrasePrompt;
import io.quorate.base.tls.TlsContexts;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyRoute;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases that need control over ProxySQL's monitor, clients or network, and so cannot run against a real one. */
class ProxySqlStandInTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey DB3 = new InstanceKey("db3", 3306);
    private static final Proxy.Guard LEADER = () -> {};
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private ProxySqlStandIn standIn;
    private Proxy proxy;

    /** The usual set-up: all servers are listed as readers, and ProxySQL's monitor has found the writer. */
    @BeforeEach
    void startWithReplicationHostgroups() throws Exception {
        standIn = new ProxySqlStandIn(Optional.empty());
        standIn.execute("INSERT INTO mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup) VALUES (1, 2)");
        standIn.execute("INSERT INTO mysql_servers (hostgroup_id, hostname) VALUES (2, 'db1'), (2, 'db2'), (2, 'db3')");
        standIn.execute(ServerTables.LOAD);
        standIn.admin().monitorFinds(DB1, false);
        proxy = new ProxySql(
                new AdminConnection(login(standIn.address(), false, Optional.empty()), TIMEOUT),
                1,
                OptionalInt.empty(),
                true,
                /* addsServers= */ false);
        proxy.route(route(DB1, DB2, DB3), LEADER);
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        standIn.close();
    }

    @Test
    void returningPrimaryBecomesNeitherASecondWriterNorAStaleReader() throws Exception {
        proxy.route(route(DB2, DB3), LEADER);

        standIn.admin().monitorFinds(DB1, false);
        assertThat(proxy.read().writers()).containsExactly(DB2);
        standIn.admin().monitorFinds(DB1, true);
        assertThat(proxy.read().readers()).containsExactly(DB3);
    }

    @Test
    void takeoverAgreesWithAMonitorThatIsFaster() throws Exception {
        proxy.hold(LEADER);
        standIn.admin().monitorFinds(DB1, true);
        standIn.admin().monitorFinds(DB2, false);

        proxy.route(route(DB2, DB3), LEADER);
        proxy.release(LEADER);
        standIn.admin().monitorFinds(DB1, true);
        standIn.admin().monitorFinds(DB2, false);
        standIn.admin().takeChanges();
        proxy.route(route(DB2, DB3), LEADER);

        assertThat(proxy.read().writers()).containsExactly(DB2);
        assertThat(standIn.admin().takeChanges()).isEmpty();
    }

    @Test
    void theMonitorRestoresAWriterThatWasReadOnlyWithoutQuorate() throws Exception {
        standIn.admin().monitorFinds(DB1, true);
        assertThat(proxy.read().writers()).isEmpty();
        assertThat(proxy.followsReadOnly()).isTrue();
        proxy.route(new ProxyRoute(Optional.empty(), List.of(DB1, DB2, DB3)), LEADER);
        standIn.execute("LOAD MYSQL SERVERS FROM DISK");
        standIn.execute(ServerTables.LOAD);

        standIn.admin().monitorFinds(DB1, false);

        assertThat(proxy.read().writers()).containsExactly(DB1);
    }

    @Test
    void aDrainedReaderGetsARowThatProxySqlKeepsOnceItsConnectionsHaveClosed() throws Exception {
        String status = "SELECT status FROM mysql_servers WHERE hostgroup_id = 2 AND hostname = 'db3'";
        standIn.admin().useConnection(2, DB3);
        proxy.closeReaderConnections(DB3, LEADER);
        proxy.route(route(DB1, DB2), LEADER);
        assertThat(standIn.execute(status)).containsExactly(List.of("OFFLINE_HARD"));

        standIn.admin().endConnections();
        proxy.route(route(DB1, DB2), LEADER);

        assertThat(standIn.execute(status)).containsExactly(List.of("OFFLINE_SOFT"));
    }

    @Test
    void warnsWhileInsertsPinSessions() throws Exception {
        assertThat(proxy.risks()).hasSize(1);
        standIn.execute("UPDATE runtime_global_variables SET variable_value = '0'");
        assertThat(proxy.risks()).isEmpty();
    }

    @Test
    void doesNotReachAShunnedWriter() throws Exception {
        proxy.read();
        assertThat(proxy.reaches(DB1)).isTrue();

        standIn.admin().shun(DB1);

        proxy.read();
        assertThat(proxy.reaches(DB1)).isFalse();
    }

    @Test
    void leavesShunnedServersAndPendingEditsAlone() throws Exception {
        standIn.admin().shun(DB3);
        standIn.execute("UPDATE mysql_servers SET weight = 5 WHERE hostname = 'db2'");
        standIn.execute("INSERT INTO mysql_servers (hostgroup_id, hostname) VALUES (7, 'other')");
        standIn.admin().takeChanges();

        proxy.route(route(DB1, DB2, DB3), LEADER);

        assertThat(standIn.admin().takeChanges()).isEmpty();
    }

    @Test
    void countsTheConnectionsThatAreInUse() throws Exception {
        standIn.admin().useConnection(1, DB1);
        standIn.admin().useConnection(1, DB1);
        standIn.admin().useConnection(2, DB3);

        proxy.hold(LEADER);
        assertThat(proxy.openWriterConnections()).isEqualTo(2);
        assertThat(List.of(proxy.openReaderConnections(DB2), proxy.openReaderConnections(DB3)))
                .containsExactly(0, 1);

        proxy.closeWriterConnections(LEADER);
        assertThat(proxy.openWriterConnections()).isZero();
    }

    @Test
    void reconnectsAfterARestart() throws Exception {
        standIn.dropConnections();

        proxy.route(route(DB2, DB3), LEADER);

        assertThat(proxy.read().writers()).containsExactly(DB2);
    }

    @Test
    void givesUpOnAProxyThatNeverAnswers() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                AdminConnection connection = new AdminConnection(
                        login(new InstanceKey("127.0.0.1", silent.getLocalPort()), false, Optional.empty()),
                        Duration.ofMillis(100))) {
            assertThatThrownBy(() -> connection.query("SELECT 1")).isInstanceOf(ProxyException.class);
        }
    }

    @Test
    void standInRejectsAJdbcLoginAsProxySqlDoes() {
        Properties account = new Properties();
        account.setProperty("user", ProxySqlStandIn.USER);
        account.setProperty("password", ProxySqlStandIn.PASSWORD);

        assertThatThrownBy(() -> new NonRegisteringDriver().connect("jdbc:mysql://" + standIn.address(), account))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("unrecognized token");
    }

    @Test
    void tlsNeedsATrustedCertificate(@TempDir Path folder) throws Exception {
        TestCertificates certificates = TestCertificates.create(folder, "ca").issueCertificate("proxy", "DNS:none");
        Optional<Path> ca = Optional.of(certificates.path("ca.pem"));
        SSLContext context = TlsContexts.of(
                Optional.of(TlsContexts.keyManager(
                        certificates.path("proxy.pem"),
                        certificates.path("proxy-key.pem"),
                        PassphrasePrompt::cachedPassphrase)),
                TlsContexts.trustManager(ca, false));

        try (ProxySqlStandIn secure = new ProxySqlStandIn(Optional.of(context));
                AdminConnection trusting = new AdminConnection(login(secure.address(), true, ca), TIMEOUT);
                AdminConnection pinning = new AdminConnection(
                        login(secure.address(), true, Optional.of(certificates.path("proxy.pem"))), TIMEOUT);
                AdminConnection distrusting =
                        new AdminConnection(login(secure.address(), true, Optional.empty()), TIMEOUT);
                AdminConnection unconfigured =
                        new AdminConnection(login(secure.address(), false, Optional.empty()), TIMEOUT);
                AdminConnection toPlainProxy = new AdminConnection(login(standIn.address(), true, ca), TIMEOUT)) {
            assertThat(trusting.query("SELECT 'é', NULL")).containsExactly(List.of("é", ""));
            assertThat(pinning.query("SELECT 1")).hasSize(1);
            assertThat(unconfigured.query("SELECT 1")).hasSize(1);
            assertThatThrownBy(() -> distrusting.query("SELECT 1")).hasMessageContaining("caFile");
            assertThatThrownBy(() -> toPlainProxy.query("SELECT 1")).isInstanceOf(ProxyException.class);
        }
    }

    private static AdminLogin login(InstanceKey address, boolean usesTls, Optional<Path> caFile) {
        return new AdminLogin(
                address,
                ProxySqlStandIn.USER,
                Secret.of(ProxySqlStandIn.PASSWORD),
                usesTls ? SslMode.REQUIRED : SslMode.PREFERRED,
                caFile);
    }
}
