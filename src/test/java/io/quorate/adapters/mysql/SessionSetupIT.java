package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withNameResolution;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withTimeLimits;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.Rotation;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.UnusualGlobals;
import io.quorate.model.Instance;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Secret;
import io.quorate.model.WriteCheckResult;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Connections to monitored servers with unusual global variables, account limits and authentication methods. */
@Tag(Rotation.TAG)
class SessionSetupIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void unusualGlobalVariablesDoNotChangeResults(ServerDistribution distribution) throws Exception {
        try (SandboxTopology servers =
                        TestServers.topology(distribution).replicas(1).start();
                Connection client = servers.primary().connect();
                Statement clientStatement = client.createStatement()) {
            SandboxServer primary = servers.primary();
            SandboxServer replica = servers.server("replica1");
            WriteProbeFixtures.prepare(primary);
            primary.execute("CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY)");
            servers.awaitCaughtUp(TIMEOUT);
            Instance primaryWithDefaults = probe(primary, MySqlFixture.settings());
            Instance replicaWithDefaults = probe(replica, MySqlFixture.settings());
            servers.servers().forEach(UnusualGlobals::apply);

            assertSameProbeResult(probe(primary, MySqlFixture.settings()), primaryWithDefaults);
            assertSameProbeResult(probe(replica, MySqlFixture.settings()), replicaWithDefaults);
            clientStatement.execute("BEGIN");
            clientStatement.execute("INSERT INTO app.t VALUES (1)");
            try (ServerWriter primaryGateway = MySqlFixture.operationsGateway(primary.key());
                    ServerWriter replicaGateway = MySqlFixture.operationsGateway(replica.key())) {
                assertThat(primaryGateway.clients().listBusyClients(Duration.ofHours(1)))
                        .isEmpty();
                replicaGateway.stopReplication("", ReplicationThreads.BOTH);
                clientStatement.execute("COMMIT");
                var primaryGtids = primaryGateway.readStatus().executed().orElseThrow();
                // The wait is longer than the server's statement timeout.
                assertThat(replicaGateway.awaitExecuted(primaryGtids, Duration.ofSeconds(1)))
                        .isFalse();
                replicaGateway.startReplication("", ReplicationThreads.BOTH);
                boolean hasCaughtUp = replicaGateway.awaitExecuted(primaryGtids, TIMEOUT);
                assertThat(hasCaughtUp).as("%s", replicaGateway.readStatus()).isTrue();
            }

            UnusualGlobals.applyWithReplicationBlockingSettings(primary);
            try (WriteProbeConnection probeConnection = singleAccountGateways(
                            MySqlFixture.settings(), InstantSource.system())
                    .forWriteProbe(primary.key(), WriteProbeFixtures.TABLE, TIMEOUT)) {
                assertThat(probeConnection.attempt(Instant.now(), true).result())
                        .isEqualTo(WriteCheckResult.Result.WRITTEN);
            }
            primary.execute("SET GLOBAL sql_select_limit = 0", "SET GLOBAL init_connect = DEFAULT");
            assertThat(probe(primary, MySqlFixture.settings()).replicas()).isEqualTo(primaryWithDefaults.replicas());
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_4", "MYSQL_9", "MARIADB_10_11"})
    void unusualGlobalVariablesDoNotChangeResultsOnOtherVersions(ServerDistribution distribution) throws Exception {
        unusualGlobalVariablesDoNotChangeResults(distribution);
    }

    private static void assertSameProbeResult(Instance resultWithUnusualGlobals, Instance resultWithDefaults) {
        assertThat(resultWithUnusualGlobals)
                .usingRecursiveComparison()
                .ignoringFields("uptime", "lag", "settings", "channels.ioState", "channels.sqlState")
                // Parallel appliers update these some time after the commit.
                .ignoringFields("channels.executedCoordinates", "channels.relayCoordinates", "channels.lag")
                .isEqualTo(resultWithDefaults);
    }

    @Test
    void supportsEachAuthenticationPluginAndSuggestsAFixForUnusableAccounts() throws Exception {
        ServerDistribution distribution = ServerDistribution.MYSQL_8_0;
        try (SandboxServer server = TestServers.sandbox(distribution).start(distribution)) {
            for (String plugin : new String[] {"caching_sha2_password", "sha256_password", "mysql_native_password"}) {
                MySqlSettings accountSettings = createAccount(server, plugin, "WITH " + plugin + " BY 'secret'");
                assertThat(probe(server, accountSettings).key()).isEqualTo(server.key());
            }
            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(probeFailure(server, createAccount(server, "expired", "BY 'secret' PASSWORD EXPIRE")))
                    .matches(failure -> failure.kind() == ProbeFailure.Kind.ACCESS_DENIED)
                    .matches(failure -> failure.message().contains("PASSWORD EXPIRE NEVER"));
            softly.assertThat(probeFailure(server, createAccount(server, "locked", "BY 'secret' ACCOUNT LOCK")))
                    .matches(failure -> failure.message().contains("ACCOUNT UNLOCK"));
            for (int limit : new int[] {1, 2, 3, 4, 5}) {
                softly.assertThat(probeFailure(
                                server,
                                createAccount(
                                        server, "limit" + limit, "BY 'secret' WITH MAX_QUERIES_PER_HOUR " + limit)))
                        .matches(failure -> failure.kind() == ProbeFailure.Kind.TOO_MANY_CONNECTIONS)
                        .matches(failure -> failure.message().contains("MAX_QUERIES_PER_HOUR 0"));
            }
            softly.assertAll();
        }
    }

    private static MySqlSettings createAccount(SandboxServer server, String user, String identifiedClause) {
        server.execute(
                "CREATE USER `" + user + "` IDENTIFIED " + identifiedClause, "GRANT ALL ON *.* TO `" + user + "`");
        return withNameResolution(
                MySqlSettingsFixtures.withAccount(user, Secret.of("secret")),
                MySqlFixture.settings().nameResolution());
    }

    private static ProbeFailure probeFailure(SandboxServer server, MySqlSettings settings) {
        return catchThrowableOfType(ServerException.class, () -> probe(server, settings))
                .failure();
    }

    private static Instance probe(SandboxServer server, MySqlSettings settings) throws ServerException {
        MySqlSettings settingsWithLongTimeouts = withTimeLimits(
                settings, new MySqlSettings.TimeLimits(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, Duration.ZERO));
        try (ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settingsWithLongTimeouts)) {
            return gateway.probe();
        }
    }
}
