package io.quorate.app;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettingsFixtures;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.control.act.operations.run.PseudoGtidInjector;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An observe-only node changes nothing, even when servers fail. The tests check this in each server's general log. */
class ObserveOnlyIT {

    /** Matches reads and session settings. Deliberately independent of the node's own filter. */
    private static final String READ_ONLY_SQL =
            "(?is)\\s*(/\\*.*?\\*/)?\\s*(SELECT|SHOW|SET (SESSION (autocommit|lock_wait_timeout|max_execution_time|max_statement_time|TRANSACTION (ISOLATION LEVEL REPEATABLE READ, )?READ ONLY)|NAMES|autocommit|character_set_results|sql_mode))\\b(?:[^;']++|'[^']*+')*+;?\\s*";

    @TempDir
    private Path folder;

    private final AtomicInteger consulRequests = new AtomicInteger();

    @Test
    void changesNothingUntilTheModeIsSwitchedOff() throws Exception {
        assertObserveOnlyChangesNothing(ServerDistribution.MYSQL_8_0);
    }

    @Test
    @Tag("long")
    void changesNothingOnMariaDb() throws Exception {
        assertObserveOnlyChangesNothing(ServerDistribution.MARIADB_11_4);
    }

    private void assertObserveOnlyChangesNothing(ServerDistribution distribution) throws Exception {
        HttpServer fakeConsul = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        fakeConsul.createContext("/", exchange -> {
            consulRequests.incrementAndGet();
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        fakeConsul.start();
        Path hookOutput = folder.resolve("hook");
        try (FailoverFixture fixture =
                FailoverFixture.startWithSettingsFor(distribution, builder -> builder.replicas(2), servers -> {
                    servers.servers().forEach(this::startGeneralLog);
                    return Map.of(
                            "ObserveOnly",
                            true,
                            "InstancePollSeconds",
                            1,
                            "PrimaryStallSeconds",
                            1,
                            "AutoPseudoGTID",
                            true,
                            "RecoverWritableReplicas",
                            true,
                            "WriteProbeSeconds",
                            1,
                            "OnFailureDetectionProcesses",
                            List.of("touch " + hookOutput),
                            "ConsulAddress",
                            "127.0.0.1:" + fakeConsul.getAddress().getPort());
                })) {
            try {
                assertChangesAreRefused(fixture);
                awaitThat("the tables are listed for the readiness report")
                        .until(() -> statements(fixture.primary()).stream()
                                .anyMatch(sql -> sql.contains("information_schema.statistics")));
                fixture.primary().pause();
                awaitAudit(fixture, "would-reconnect");
                fixture.primary().kill();
                awaitAudit(fixture, "would-recover");
                fixture.awaitProbeRounds(1);
                fixture.assertNothingWasDone();
                assertThat(fixture.detections()).isNotEmpty();
                assertThat(hookOutput).doesNotExist();
                assertThat(consulRequests).hasValue(0);
                assertThat(fixture.node().readModel().state().keyValues().revision())
                        .isZero();
                assertOnlyReads(fixture.servers().servers());

                fixture.node().restart(Map.of("ObserveOnly", false));
                SandboxServer successor = fixture.server(fixture.awaitHooksFinished(fixture.awaitRecovery())
                        .successor()
                        .orElseThrow());
                assertThat(statements(successor)).anyMatch(sql -> !sql.matches(READ_ONLY_SQL));
                awaitThat("the hook runs and keys are published")
                        .until(() -> Files.exists(hookOutput) && consulRequests.get() > 0);

                assertFenceIsNotEnforced(fixture);
            } finally {
                fixture.servers().servers().stream()
                        .filter(SandboxServer::isRunning)
                        .forEach(server -> {
                            server.resume();
                            server.execute("SET GLOBAL general_log = 0");
                        });
            }
        } finally {
            fakeConsul.stop(0);
        }
    }

    private void assertChangesAreRefused(FailoverFixture fixture) {
        OperatorClient operatorClient = fixture.operator();
        SandboxServer replica = fixture.server("replica1");
        assertThat(operatorClient.read("health").at("/Details/ObserveOnly").asBoolean())
                .isTrue();
        assertThat(operatorClient
                        .readForecast("readiness", fixture.primary().key())
                        .findValuesAsText("setBy"))
                .contains("ObserveOnly");
        for (String command : List.of(
                "stop-replica/",
                "set-writeable/",
                "recover/",
                "force-master-failover/",
                "graceful-master-takeover-auto/")) {
            assertThatThrownBy(() -> operatorClient.command(command + hostPortPath(replica)))
                    .hasMessageContaining("ObserveOnly");
        }
        assertThatThrownBy(() -> operatorClient.command("submit-masters-to-kv-stores"))
                .hasMessageContaining("ObserveOnly");
        operatorClient.command("force-master-failover/" + hostPortPath(replica) + "?dryRun=true");

        MySqlSettings settings = MySqlSettingsFixtures.withAccount("quorate", Secret.of("quorate"))
                .with(new MySqlSettings.Options(-1, true, true));
        try (ServerWriter gateway =
                singleAccountGateways(settings, InstantSource.system()).forChanges(replica.key(), TestClaims.CLAIM)) {
            assertThatThrownBy(() -> gateway.makeWritable(TestPermits.WRITE)).hasMessageContaining("ObserveOnly");
            assertThatThrownBy(() -> gateway.reconnectReplication("", Duration.ofSeconds(1), () -> true))
                    .hasMessageContaining("ObserveOnly");
        }
        replica.execute("SET GLOBAL read_only = 0");
        fixture.awaitProbeRounds((int) PseudoGtidInjector.INJECTION_INTERVAL.toSeconds());
        replica.execute("SET GLOBAL read_only = 1");
    }

    private void assertFenceIsNotEnforced(FailoverFixture fixture) {
        SandboxServer oldPrimary = fixture.primary();
        fixture.node().restart(Map.of("ObserveOnly", true));
        assertThat(fixture.node()
                        .readModel()
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .isFenced(oldPrimary.key()))
                .isTrue();
        oldPrimary.start();
        oldPrimary.execute("SET GLOBAL read_only = 0");
        awaitThat("the fenced server is probed")
                .ignoreExceptions()
                .until(() -> fixture.member(oldPrimary).isLastCheckValid());
        fixture.awaitProbeRounds(2);
        assertThat(ServerInspector.of(oldPrimary).isReadOnly()).isFalse();
    }

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    private static void awaitAudit(FailoverFixture fixture, String type) {
        awaitThat(type)
                .until(() -> fixture.operator()
                        .read("audit")
                        .findValuesAsText("AuditType")
                        .contains(type));
    }

    private Path generalLog(SandboxServer server) {
        return server.dataFolder().resolve(folder.getFileName() + ".log");
    }

    private void startGeneralLog(SandboxServer server) {
        server.execute(
                "SET GLOBAL general_log_file = '" + generalLog(server) + "'",
                "SET GLOBAL log_output = 'FILE'",
                "SET GLOBAL general_log = 1");
    }

    private void assertOnlyReads(List<SandboxServer> servers) throws IOException {
        for (SandboxServer server : servers) {
            assertThat(statements(server))
                    .isNotEmpty()
                    .filteredOn(sql -> !sql.matches(READ_ONLY_SQL))
                    .as("modifying statements on %s", server)
                    .isEmpty();
        }
    }

    /** The statements that Quorate's topology account ran, according to the server's general log. */
    private List<String> statements(SandboxServer server) throws IOException {
        Set<String> connections = new HashSet<>();
        List<String> statements = new ArrayList<>();
        Matcher entry = Pattern.compile("(\\d+) (Connect|Query|Execute)\t(.*)")
                .matcher(Files.readString(generalLog(server), StandardCharsets.ISO_8859_1));
        while (entry.find()) {
            if (entry.group(3).startsWith("quorate@")) {
                connections.add(entry.group(1));
            } else if (connections.contains(entry.group(1))) {
                statements.add(entry.group(3));
            }
        }
        return statements;
    }
}
