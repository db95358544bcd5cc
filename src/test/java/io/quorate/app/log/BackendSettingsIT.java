package io.quorate.app.log;

import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Rotation;
import io.quorate.app.LocalNode;
import io.quorate.app.OperatorClient;
import io.quorate.app.cluster.Certificates;
import io.quorate.consensus.log.shared.SharedLogs;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes from the sample configurations, overriding only the addresses, authentication and backend settings. */
@Tag(Rotation.TAG)
class BackendSettingsIT {

    private final String schema = SharedLogs.newSchemaName();
    private SandboxServer server = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);

    @TempDir
    private Path folder;

    private LocalNode startFromSample(String name, Map<String, ?> overrides) throws IOException {
        Map<String, Object> settings = new ObjectMapper()
                .readerForMapOf(Object.class)
                .with(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                .readValue(Path.of("conf", "quorate-" + name + ".conf.json").toFile());
        settings.keySet().removeAll(Set.of("MySQLTopologyPassword", "SQLite3DataFile", "ListenAddress"));
        settings.keySet().removeIf(key -> key.matches("AuthenticationMethod|HTTPAuth.*|UseSSL|SSL.*|RaftTLS.*"));
        settings.putAll(overrides);
        return LocalNode.withSeeds(List.of(), settings);
    }

    private LocalNode startOnMysql(Map<String, ?> overrides) throws IOException {
        SharedLogs.createUserWithGrant(server::execute, schema);
        Map<String, Object> settings = new HashMap<>(Map.of(
                "MySQLOrchestratorPort",
                server.port(),
                "MySQLOrchestratorDatabase",
                schema,
                "MySQLOrchestratorPassword",
                SharedLogs.PASSWORD,
                "BackendAllowUnsafeDurability",
                true));
        settings.putAll(overrides);
        return startFromSample("semi-ha", settings);
    }

    private static OperatorClient awaitLeader(LocalNode node) {
        waitUntil(() -> node.readModel().leadership().isLeader());
        return node.operator();
    }

    private static String globalRecoveriesStatus(LocalNode node) {
        return awaitLeader(node)
                .command("check-global-recoveries")
                .path("Details")
                .asText();
    }

    private void assertStartFails(Map<String, ?> settings, String cause) throws IOException {
        try (LocalNode node = startOnMysql(settings)) {
            assertThatThrownBy(node::operator).hasMessageContaining(cause).hasMessageNotContaining(SharedLogs.PASSWORD);
        }
    }

    @Test
    void stateSurvivesSwitchingBetweenSingleAndSharedMode() throws IOException {
        try (LocalNode node = startOnMysql(Map.of(
                "LogMode",
                "single",
                "MySQLOrchestratorMaxPoolConnections",
                3,
                "MySQLOrchestratorMaxAllowedPacket",
                1))) {
            awaitLeader(node).command("disable-global-recoveries");
            node.restart(Map.of("LogMode", "auto", "SkipOrchestratorDatabaseUpdate", true));
            assertThat(globalRecoveriesStatus(node)).isEqualTo("disabled");
            awaitLeader(node).command("enable-global-recoveries");
            node.restart(Map.of("LogMode", "single"));
            assertThat(globalRecoveriesStatus(node)).isEqualTo("enabled");
            awaitLeader(node).command("disable-global-recoveries");
            node.restart(Map.of("LogMode", "shared"));
            assertThat(globalRecoveriesStatus(node)).isEqualTo("disabled");
        }
    }

    @Test
    void aNodeDoesNotLeadWhileOrchestratorIsActiveUnlessObserveOnlyIsSet() throws Exception {
        try (LocalNode node = startOnMysql(Map.of("LogMode", "single"))) {
            OrchestratorWatchTest.assertLeadsOnlyWhileOrchestratorIsInactive(
                    node, server::execute, schema + ".active_node", "last_seen_active");

            server.execute("UPDATE " + schema + ".active_node SET last_seen_active = NOW() + INTERVAL 1 HOUR");
            node.restart();
            assertThat(node.readModel().leadership().isLeader()).isFalse();
            for (String mode : List.of("single", "shared")) {
                node.restart(Map.of("LogMode", mode, "ObserveOnly", true));
                awaitLeader(node);
                assertThat(node.readModel().node().problem()).isEmpty();
            }
        }
    }

    @Test
    void everyNodeOfASharedBackendListsAllNodes() throws IOException {
        try (LocalNode firstNode = startOnMysql(Map.of("NodeId", "n1"));
                LocalNode secondNode = startOnMysql(Map.of("NodeId", "n2"))) {
            for (LocalNode node : List.of(firstNode, secondNode)) {
                waitUntil(() ->
                        node.operator().read("v2/nodes").findValuesAsText("id").equals(List.of("n1", "n2")));
            }
        }
    }

    @Test
    void aStartupErrorNamesTheResponsibleSetting() throws IOException {
        for (Map.Entry<String, ?> setting : List.of(
                Map.entry("SkipOrchestratorDatabaseUpdate", true),
                Map.entry("BackendAllowUnsafeDurability", false),
                Map.entry("PanicIfDifferentDatabaseDeploy", true),
                Map.entry("MySQLOrchestratorDatabase", ""))) {
            assertStartFails(Map.ofEntries(setting), setting.getKey());
        }
    }

    @Test
    void lostJournalEntriesAreReportedInTheAuditLog() throws IOException {
        try (LocalNode node = startOnMysql(Map.of())) {
            awaitLeader(node).command("disable-global-recoveries");
            server.execute(
                    "START TRANSACTION",
                    "UPDATE " + schema + ".journal_lease SET version = -1, log_hash = 0",
                    "DELETE FROM " + schema + ".journal_event",
                    "UPDATE " + schema + ".journal_stream SET highest_nr = 0",
                    "COMMIT");
            waitUntil(() ->
                    node.operator().read("audit").findValuesAsText("AuditType").contains("backend-rewound"));
            assertThat(globalRecoveriesStatus(node)).isEqualTo("enabled");
        }
    }

    @Test
    void stateSurvivesARestartWithAnSqliteFileButNotInMemory() throws IOException {
        try (LocalNode node = startFromSample("sqlite", Map.of())) {
            awaitLeader(node).command("disable-global-recoveries");
            node.restart();
            assertThat(globalRecoveriesStatus(node)).isEqualTo("disabled");
            node.restart(Map.of("SQLite3DataFile", ":memory:"));
            awaitLeader(node).command("disable-global-recoveries");
            node.restart();
            assertThat(globalRecoveriesStatus(node)).isEqualTo("enabled");
            assertThat(Path.of("quorate-log.db")).doesNotExist();
        }
    }

    @Test
    void aNodeStartsFromTheSampleRaftConfiguration() throws IOException {
        String address = "127.0.0.1:" + FreePort.allocate();
        try (LocalNode node = startFromSample(
                "raft", Map.of("RaftDataDir", folder.toString(), "RaftBind", address, "RaftNodes", List.of(address)))) {
            assertThat(awaitLeader(node).read("raft-state").asText()).isEqualTo("Leader");
        }
    }

    @Test
    @Tag("long")
    void usesMutualTlsAndRejectsAReadOnlyServer() throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        Certificates.IssuedCertificate serverCertificate = certificates.issue("ca", "server", "IP:127.0.0.1");
        Certificates.IssuedCertificate clientCertificate = certificates.issue("ca", "client", "DNS:client");
        try (SandboxServer tlsServer = TestServers.sandbox()
                .start(ServerSpec.of(ServerDistribution.MYSQL_8_0)
                        .with(
                                "ssl-ca=" + serverCertificate.authority(),
                                "ssl-cert=" + serverCertificate.certificate(),
                                "ssl-key=" + serverCertificate.key()))) {
            server = tlsServer;
            SharedLogs.createUserWithGrant(server::execute, schema);
            server.execute(
                    "ALTER USER " + SharedLogs.USER + " REQUIRE X509", "GRANT SUPER ON *.* TO " + SharedLogs.USER);
            assertStartFails(Map.of(), "1045");
            Map<String, Object> tlsSettings = new HashMap<>(Map.of(
                    "MySQLOrchestratorUseMutualTLS",
                    true,
                    "MySQLOrchestratorSSLCertFile",
                    clientCertificate.certificate().toString(),
                    "MySQLOrchestratorSSLPrivateKeyFile",
                    clientCertificate.key().toString()));
            assertStartFails(tlsSettings, "MySQLOrchestratorSSL");
            tlsSettings.put(
                    "MySQLOrchestratorSSLCAFile", serverCertificate.authority().toString());
            try (LocalNode node = startOnMysql(tlsSettings)) {
                awaitLeader(node);
                server.execute("SET GLOBAL read_only = ON");
                waitUntil(() -> node.readModel().node().problem().orElse("").contains("1290"));
                server.execute("SET GLOBAL read_only = OFF");
                awaitLeader(node);
                node.restart(Map.of("MySQLOrchestratorHost", "localhost"));
                assertThatThrownBy(node::operator).hasMessageContaining("MySQLOrchestratorSSL");
                node.restart(Map.of("MySQLOrchestratorSSLSkipVerify", true, "LogMode", "single"));
                assertThat(globalRecoveriesStatus(node)).isEqualTo("enabled");
            }
        }
    }
}
