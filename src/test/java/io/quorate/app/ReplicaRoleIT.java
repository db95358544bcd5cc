package io.quorate.app;

import static io.quorate.app.ThreeServerFixture.hostPortPath;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerPool;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.PromotionRule;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an operator has configured on a replica outlasts a rejoin and a rebuild, and none of it passes to a copy. */
@Tag("long")
class ReplicaRoleIT {

    /** The columns of the replica status and of the performance schema that hold configuration. */
    private static final Pattern CONFIGURATION =
            Pattern.compile("(?i)(channel|connection)_name|connect_retry|.*_retry_count"
                    + "|.*ssl_.*|.*tls_.*|.*_bind|sql_delay|replicate_.*|.*heartbeat_(period|interval)|.*compression.*"
                    + "|privilege_checks_user|require_.*|gtid_only|.*public_key.*");

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_10_11"})
    void aReplicaKeepsItsSettingsAndGetsNoneOfItsDonor(ServerDistribution distribution) throws SQLException {
        boolean isMariaDb = distribution.isMariaDb();
        CopyHosts hosts = new CopyHosts(distribution, folder);
        // The pool cannot reset a named channel or a persisted variable.
        ServerPool.Lease lease = ServerPool.Lease.exclusive(
                TestServers.topology(distribution).replicas(2).start());
        try (FailoverFixture fixture = FailoverFixture.startNode(lease, servers -> hosts.settings(Map.of()));
                hosts) {
            SandboxServer primary = fixture.primary();
            SandboxServer donor = fixture.server("replica1");
            SandboxServer special = fixture.server("replica2");
            CopyHosts.grant(primary);
            primary.execute("CREATE USER 'app''lier'@localhost", "GRANT ALL ON *.* TO 'app''lier'@localhost");
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            hosts.supervise(fixture.servers().servers());
            donor.replication().stop();
            donor.execute(
                    isMariaDb
                            ? "CHANGE MASTER TO MASTER_CONNECT_RETRY = 3, IGNORE_SERVER_IDS = (77)"
                            : "CHANGE REPLICATION SOURCE TO SOURCE_CONNECT_RETRY = 3, SOURCE_BIND = '127.0.0.3',"
                                    + " SOURCE_TLS_VERSION = 'TLSv1.2', REQUIRE_TABLE_PRIMARY_KEY_CHECK = OFF");
            donor.replication().start();
            special.replication().stop();
            special.execute(isMariaDb ? mariaDbRole(primary) : mySqlRole(primary));
            fixture.setPromotionRule("replica2", PromotionRule.MUST_NOT);
            fixture.operator().command("tag/" + hostPortPath(special) + "/purpose/reports");
            fixture.operator().command("begin-downtime/" + hostPortPath(special) + "/dba/reports/1h");
            Map<String, String> configured = configuration(special);
            String route = hostPortPath(special) + "/" + hostPortPath(primary);
            SoftAssertions softly = new SoftAssertions();

            fixture.operator().command("rejoin/" + route);
            softly.assertThat(configuration(special).entrySet())
                    .as("after the rejoin")
                    .hasSameElementsAs(configured.entrySet());

            fixture.operator().command("stop-replica/" + hostPortPath(special));
            String plan = fixture.operator()
                    .command("rebuild/" + route + "?erase=true&dryRun=true")
                    .toString();

            softly.assertThat(plan).contains("DELAY = 3600", "SET GLOBAL");
            fixture.operator().command("rebuild/" + route + "?erase=true&donor=" + donor.key());
            softly.assertThat(configuration(special).entrySet())
                    .as("after the rebuild")
                    .hasSameElementsAs(configured.entrySet());
            if (!isMariaDb) {
                // The sandbox starts its servers with --no-defaults, so they do not load this file.
                softly.assertThat(special.dataFolder().resolve("mysqld-auto.cnf"))
                        .content()
                        .contains("max_error_count");
            }
            var annotations = fixture.member(special).annotations();
            softly.assertThat(annotations.tagTexts()).containsEntry("purpose", "reports");
            softly.assertThat(annotations.downtime()).isPresent();
            softly.assertThat(fixture.member(special).promotionRule()).isEqualTo(PromotionRule.MUST_NOT);
            softly.assertThat(fixture.member(special).isReplicating()).isTrue();

            SandboxServer added = hosts.startEmptyServer();
            fixture.operator()
                    .command("add-replica/" + primary.key() + "/" + hostPortPath(added) + "?donor=" + donor.key());
            softly.assertThat(configuration(added).values())
                    .as("the new replica")
                    .doesNotContain("127.0.0.3", "77");
            softly.assertThat(configuration(added)).doesNotContainEntry("REQUIRE_TABLE_PRIMARY_KEY_CHECK", "OFF");
            softly.assertAll();
        }
    }

    private static String[] mySqlRole(SandboxServer source) {
        return new String[] {
            "RESET REPLICA ALL",
            "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = " + source.port()
                    + ", SOURCE_USER = 'repl', SOURCE_PASSWORD = 'repl', SOURCE_AUTO_POSITION = 1, SOURCE_DELAY = 3600,"
                    + " SOURCE_BIND = '127.0.0.2', SOURCE_CONNECT_RETRY = 7, SOURCE_RETRY_COUNT = 99, SOURCE_HEARTBEAT_PERIOD = 1.5,"
                    + " SOURCE_COMPRESSION_ALGORITHMS = 'zstd', SOURCE_ZSTD_COMPRESSION_LEVEL = 9, SOURCE_SSL = 1,"
                    + " SOURCE_TLS_CIPHERSUITES = 'TLS_AES_256_GCM_SHA384', PRIVILEGE_CHECKS_USER = 'app''lier'@localhost,"
                    + " REQUIRE_ROW_FORMAT = 1, REQUIRE_TABLE_PRIMARY_KEY_CHECK = ON, GTID_ONLY = 1 FOR CHANNEL 'reports'",
            "CHANGE REPLICATION FILTER REPLICATE_IGNORE_DB = (logs, `my db`), REPLICATE_IGNORE_TABLE = (app.`se``cret`),"
                    + " REPLICATE_WILD_IGNORE_TABLE = ('tmp\\\\_%.%'), REPLICATE_REWRITE_DB = ((a, b), (c, d)) FOR CHANNEL 'reports'",
            "SET PERSIST max_error_count = 77"
        };
    }

    private static String[] mariaDbRole(SandboxServer source) {
        return new String[] {
            "RESET SLAVE ALL",
            "CHANGE MASTER 'reports' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + source.port()
                    + ", MASTER_USER = 'repl', MASTER_PASSWORD = 'repl', MASTER_USE_GTID = slave_pos, MASTER_DELAY = 3600,"
                    + " MASTER_CONNECT_RETRY = 7, MASTER_HEARTBEAT_PERIOD = 1.5, MASTER_SSL_CIPHER = 'AES256-SHA',"
                    + " IGNORE_SERVER_IDS = (98, 99), IGNORE_DOMAIN_IDS = (5, 6)",
            "SET SESSION default_master_connection = 'reports'",
            "SET GLOBAL replicate_ignore_db = 'logs,my db', GLOBAL replicate_wild_ignore_table = 'tmp%.%',"
                    + " GLOBAL replicate_rewrite_db = 'a->b'"
        };
    }

    /** Reads every channel, so that a leftover one shows as a difference. */
    private static Map<String, String> configuration(SandboxServer server) throws SQLException {
        Map<String, String> values = new TreeMap<>();
        List<String> queries = server.distribution().isMariaDb()
                ? List.of("SHOW ALL SLAVES STATUS")
                : List.of(
                        "SHOW REPLICA STATUS",
                        "TABLE performance_schema.replication_connection_configuration",
                        "TABLE performance_schema.replication_applier_configuration");
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            for (String query : queries) {
                try (ResultSet rows = statement.executeQuery(query)) {
                    while (rows.next()) {
                        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                            String name = rows.getMetaData().getColumnLabel(i);
                            if (CONFIGURATION.matcher(name).matches()) {
                                values.merge(
                                        name,
                                        String.valueOf(rows.getString(i)),
                                        (first, second) -> first.equals(second) ? first : first + " and " + second);
                            }
                        }
                    }
                }
            }
        }
        assertThat(values).isNotEmpty();
        return values;
    }
}
