package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withNameResolution;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withProbing;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withQueries;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withTls;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.MySqlSettings.Tls;
import io.quorate.adapters.mysql.MySqlSettings.Tls.Use;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.resolve.SystemNameService;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure.Kind;
import io.quorate.model.Secret;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** TLS and authentication methods against real servers, mainly MySQL 8.0.31. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EncryptionIT {

    private static final String CIPHER_QUERY =
            "SELECT variable_value FROM performance_schema.session_status WHERE variable_name = 'Ssl_cipher'";

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    static Path folder;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private TestCertificates trustedCa;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private SandboxServer server;

    @BeforeAll
    void open() throws Exception {
        fixture = new MySqlFixture();
        fixture.assumeAvailable(ServerDistribution.MYSQL_8_0);
        trustedCa = TestCertificates.create(folder.resolve("ours"), "ours")
                .issueCertificate("server", "IP:127.0.0.1")
                .issueCertificate("other", "DNS:db9.example.com")
                .issueCertificate("client", "DNS:quorate.example.com");
        server = start("server");
        server.execute(
                "CREATE USER secure@'%' IDENTIFIED WITH caching_sha2_password BY 'secure' REQUIRE SSL",
                "CREATE USER certified@'%' IDENTIFIED BY 'certified' REQUIRE X509",
                "CREATE USER sha2@'%' IDENTIFIED WITH caching_sha2_password BY 'sha2'",
                "CREATE USER native@'%' IDENTIFIED WITH mysql_native_password BY 'native'",
                "GRANT REPLICATION CLIENT, REPLICATION SLAVE, PROCESS ON *.* TO secure@'%', certified@'%', sha2@'%',"
                        + " native@'%'",
                "GRANT SELECT ON performance_schema.* TO secure@'%', certified@'%', sha2@'%', native@'%'");
    }

    private SandboxServer start(String certificate) {
        return fixture.sandbox()
                .start(ServerSpec.of(ServerDistribution.MYSQL_8_0)
                        .with(
                                "ssl-ca=" + trustedCa.path("ca.pem"),
                                "ssl-cert=" + trustedCa.path(certificate + ".pem"),
                                "ssl-key=" + trustedCa.path(certificate + "-key.pem")));
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @Test
    void verifiesTheServerCertificateAgainstTheCa() throws ServerException {
        assertThat(cipher("quorate", tls(Use.ALWAYS))).contains("AES");
        assertThat(cipher("secure", tls(Use.ALWAYS))).contains("AES");
    }

    @Test
    void refusesACertificateFromAnUntrustedCa() throws Exception {
        TestCertificates untrustedCa = TestCertificates.create(folder.resolve("theirs"), "theirs");
        Tls tls =
                new Tls(Use.ALWAYS, Optional.of(untrustedCa.path("ca.pem")), Optional.empty(), Optional.empty(), false);
        assertFailsWith(Kind.TLS, () -> cipher("quorate", tls));
        Tls ifOffered = new Tls(Use.IF_OFFERED, tls.ca(), Optional.empty(), Optional.empty(), false);
        assertFailsWith(Kind.TLS, () -> cipher("quorate", ifOffered));
    }

    @Test
    void refusesACertificateForAnotherHost() throws ServerException {
        try (SandboxServer otherServer = start("other");
                ServerGateway strictGateway =
                        MySqlFixture.probeGateway(otherServer.key(), MySqlFixture.settingsWithTls(tls(Use.ALWAYS)));
                ServerGateway unverifiedGateway = MySqlFixture.probeGateway(
                        otherServer.key(), MySqlFixture.settingsWithTls(unverifiedTls(Use.ALWAYS)))) {
            assertFailsWith(Kind.TLS, strictGateway::probe);
            assertThat(unverifiedGateway.probe().key()).isEqualTo(otherServer.key());
        }
    }

    @Test
    void encryptsWheneverTheServerOffersTls() throws Exception {
        assertThat(cipher("quorate", Tls.DEFAULT)).contains("AES");
        assertThat(cipher("quorate", unverifiedTls(Use.OPTIONAL))).contains("AES");
        assertThat(cipher("quorate", tls(Use.IF_OFFERED))).contains("AES");
        assertThat(cipher("secure", tls(Use.IF_OFFERED))).contains("AES");
        assertFailsWith(Kind.ACCESS_DENIED, () -> cipher("secure", tls(Use.NEVER)));
        try (Connection root = server.connect();
                Statement statement = root.createStatement()) {
            statement.execute("SET GLOBAL require_secure_transport = ON");
            try {
                assertThat(cipher("quorate", tls(Use.IF_OFFERED))).contains("AES");
                assertFailsWith(Kind.ACCESS_DENIED, () -> cipher("quorate", tls(Use.NEVER)));
            } finally {
                statement.execute("SET GLOBAL require_secure_transport = OFF");
            }
        }
    }

    @Test
    void presentsAClientCertificate() throws Exception {
        assertFailsWith(Kind.ACCESS_DENIED, () -> cipher("certified", tls(Use.ALWAYS)));
        assertThat(cipher("certified", tlsWithClientKey(trustedCa.path("client-key.pem"))))
                .contains("AES");
        assertThat(cipher("certified", tlsWithClientKey(trustedCa.convertKeyToPkcs1("client"))))
                .contains("AES");
        assertFailsWith(Kind.TLS, () -> cipher("certified", tlsWithClientKey(trustedCa.path("missing.pem"))));
    }

    @Test
    void logsInWithEitherPasswordPlugin() throws ServerException {
        assertThat(cipher("sha2", tls(Use.NEVER))).isEmpty();
        assertThat(cipher("native", tls(Use.NEVER))).isEmpty();
        assertThat(cipher("sha2", tls(Use.ALWAYS))).contains("AES");
    }

    @Test
    void alwaysModeRefusesAServerWithoutTls() throws ServerException {
        try (SandboxServer serverWithoutTls = fixture.sandbox()
                        .start(ServerSpec.of(ServerDistribution.MYSQL_8_0).with("tls-version="));
                ServerGateway strictGateway = MySqlFixture.probeGateway(
                        serverWithoutTls.key(), MySqlFixture.settingsWithTls(tls(Use.ALWAYS)));
                ServerGateway defaultGateway = MySqlFixture.probeGateway(
                        serverWithoutTls.key(), MySqlFixture.settingsWithTls(tls(Use.IF_OFFERED)))) {
            assertFailsWith(Kind.TLS, strictGateway::probe);
            assertThatCode(defaultGateway::probe).doesNotThrowAnyException();
        }
    }

    @Test
    void stillMonitorsAServerWhoseCiphersTheJdkRefuses() throws ServerException {
        try (SandboxServer oldServer = fixture.sandbox()
                        .start(ServerSpec.of(ServerDistribution.MYSQL_8_0)
                                .with("tls-version=TLSv1.2", "ssl-cipher=AES128-SHA"));
                ServerGateway verifyingGateway =
                        MySqlFixture.probeGateway(oldServer.key(), MySqlFixture.settingsWithTls(tls(Use.IF_OFFERED)));
                ServerGateway defaultGateway =
                        MySqlFixture.probeGateway(oldServer.key(), MySqlFixture.settingsWithTls(Tls.DEFAULT))) {
            assertFailsWith(Kind.TLS, verifyingGateway::probe);
            assertThat(defaultGateway.probe().key()).isEqualTo(oldServer.key());
        }
    }

    @Test
    void aServerThatHangsCostsOneTimeout() throws ServerException {
        Duration timeout = Duration.ofSeconds(1);
        try (StallableLink link = StallableLink.to(server.port());
                ServerGateway gateway = MySqlFixture.probeGateway(
                        new InstanceKey("127.0.0.1", link.port()), MySqlFixture.settingsWithTls(Tls.DEFAULT))) {
            gateway.probe();
            link.stall();
            long start = System.nanoTime();
            assertFailsWith(Kind.TIMEOUT, () -> gateway.ping(timeout));
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(timeout.multipliedBy(2));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aChangeOfSourceTurnsOnTlsForTheChannel(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        ServerSpec spec = ServerSpec.of(distribution)
                .with(
                        "loose-ssl=ON",
                        "ssl-cert=" + trustedCa.path("server.pem"),
                        "ssl-key=" + trustedCa.path("server-key.pem"));
        MySqlSettings settings = MySqlFixture.settingsWithTls(Tls.DEFAULT);
        JdbcServerGateways gateways = new JdbcServerGateways(
                settings,
                _ -> List.of(new Accounts.Account(settings.user(), settings.password())),
                Map::of,
                new SystemNameService(),
                InstantSource.system());
        try (SandboxServer source = fixture.sandbox().start(spec);
                SandboxServer replica = fixture.sandbox().start(spec);
                ServerGateway probe = gateways.forProbing(source.key());
                ServerWriter writer = gateways.forChanges(replica.key(), WriteClaim.withoutLeader("test"))) {
            replica.replication().replaceChannel(source, ChannelSpec.standard());
            probe.probe();
            writer.stopReplication("", ReplicationThreads.BOTH);
            source.execute("ALTER USER " + ChannelSpec.standard().account() + " REQUIRE SSL");

            writer.changeSource(
                    "", new SourceChange(source.key(), SourceChange.Positioning.UNCHANGED, Optional.empty()));
            writer.startReplication("", ReplicationThreads.BOTH);

            SandboxTopology.awaitCaughtUp(replica, source, Duration.ofSeconds(30));
            assertThat(writer.channelSettings().readOptions("")).containsEntry(ChannelOption.SSL, "1");
        }
    }

    @Test
    void encryptsConnectionsToMariaDb() throws ServerException {
        fixture.assumeAvailable(ServerDistribution.MARIADB_11_4);
        ServerSpec spec = ServerSpec.of(ServerDistribution.MARIADB_11_4)
                .with(
                        "ssl=ON",
                        "ssl-ca=" + trustedCa.path("ca.pem"),
                        "ssl-cert=" + trustedCa.path("server.pem"),
                        "ssl-key=" + trustedCa.path("server-key.pem"));
        try (SandboxServer mariaDb = fixture.sandbox().start(spec);
                ServerGateway strictGateway =
                        MySqlFixture.probeGateway(mariaDb.key(), MySqlFixture.settingsWithTls(tls(Use.ALWAYS)));
                ServerGateway defaultGateway =
                        MySqlFixture.probeGateway(mariaDb.key(), MySqlFixture.settingsWithTls(tls(Use.IF_OFFERED)))) {
            mariaDb.execute("ALTER USER quorate@'%' REQUIRE SSL");
            assertThat(strictGateway.probe().version().isMariaDb()).isTrue();
            assertThat(defaultGateway.probe().version().isMariaDb()).isTrue();
        }
    }

    private Tls tls(Use use) {
        return new Tls(use, Optional.of(trustedCa.path("ca.pem")), Optional.empty(), Optional.empty(), false);
    }

    private static Tls unverifiedTls(Use use) {
        return new Tls(use, Optional.empty(), Optional.empty(), Optional.empty(), true);
    }

    private Tls tlsWithClientKey(Path key) {
        return new Tls(
                Use.ALWAYS,
                Optional.of(trustedCa.path("ca.pem")),
                Optional.of(trustedCa.path("client.pem")),
                Optional.of(key),
                false);
    }

    /** Returns the TLS cipher of the probe's connection. Each account's password equals its user name. */
    private String cipher(String user, Tls tls) throws ServerException {
        MySqlSettings settings = withTls(
                withProbing(
                        withNameResolution(
                                MySqlSettingsFixtures.withAccount(user, Secret.of(user)),
                                MySqlFixture.settings().nameResolution()),
                        withQueries(MySqlSettings.Probing.DEFAULT, Map.of(UserQuery.INSTANCE_ALIAS, CIPHER_QUERY))),
                tls);
        try (ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settings)) {
            return gateway.probe().alias();
        }
    }

    private static void assertFailsWith(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ServerException.class,
                        e -> assertThat(e.failure().kind()).as(e.getMessage()).isEqualTo(kind));
    }
}
