package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.TableName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The canary's statements on real servers, with an account that is exempt from {@code read_only}. */
class CanaryConnectionIT {

    private static final String ACCOUNT = "'" + MySqlFixture.USER + "'@'%'";
    private static final long RUN = Long.MAX_VALUE - 1;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void needsItsGrantsAndChangesOnlyAWritableServer(ServerDistribution distribution) throws Exception {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(distribution);
            try (SandboxTopology servers =
                    fixture.sandbox().topology(distribution).replicas(0).start()) {
                SandboxServer server = servers.primary();
                checkGrants(server);
                checkWrites(server, distribution == ServerDistribution.MYSQL_8_0 ? "gtid_executed" : "gtid_binlog_pos");
            }
        }
    }

    private static void checkGrants(SandboxServer server) throws Exception {
        for (String privilege : List.of("CREATE", "SELECT", "INSERT", "DELETE")) {
            server.execute("GRANT CREATE, SELECT, INSERT, DELETE ON drills.* TO " + ACCOUNT);
            server.execute("REVOKE " + privilege + " ON drills.* FROM " + ACCOUNT);
            try (CanaryConnection canary = connect(server, "drills.canary")) {
                String obstacle = canary.obstacle().orElse("");
                assertThat(obstacle).as(privilege).contains("GRANT ");
                server.execute(obstacle.substring(obstacle.indexOf("GRANT ")));
                canary.close();
                assertThat(canary.obstacle()).isEmpty();
            }
        }
    }

    private static void checkWrites(SandboxServer server, String gtidVariable) throws Exception {
        long id = Long.parseLong(server.queryOne("SELECT @@server_id").orElseThrow());
        String gtids = "SELECT @@global." + gtidVariable;
        try (CanaryConnection canary = connect(server, "drills.canary");
                CanaryConnection foreign = connect(server, "drills.orders")) {
            server.execute("SET GLOBAL read_only = 1");
            var untouched = server.queryOne(gtids);
            assertThat(canary.obstacle()).isEmpty();
            canary.prepare();
            assertThat(server.queryOne(gtids)).isEqualTo(untouched);

            server.execute("SET GLOBAL read_only = 0");
            canary.prepare();
            server.execute("INSERT INTO drills.canary VALUES (1, 1, NOW() - INTERVAL 9 DAY)");
            assertThat(canary.write(RUN, 1, List.of(id))).hasValue(id);

            untouched = server.queryOne(gtids);
            assertThat(canary.write(RUN, 2, List.of(id + 1))).isEmpty();
            server.execute("SET GLOBAL read_only = 1");
            assertThat(canary.write(RUN, 3, List.of(id))).isEmpty();
            canary.prepare();
            assertThat(server.queryOne(gtids)).isEqualTo(untouched);

            server.execute("SET GLOBAL read_only = 0");
            canary.prepare();
            assertThat(canary.sequences(RUN)).containsExactly(1L);
            assertThat(canary.sequences(1)).isEmpty();

            server.execute("CREATE TABLE drills.orders (id INT PRIMARY KEY, written_at DATETIME)");
            assertThat(foreign.obstacle().orElse("")).contains("DrillTable");
            server.execute("SET GLOBAL binlog_format = 'STATEMENT'");
            canary.close();
            assertThat(canary.obstacle().orElse("")).contains("binlog_format");
        }
    }

    private static CanaryConnection connect(SandboxServer server, String table) {
        return singleAccountGateways(MySqlFixture.settings(), InstantSource.system())
                .forCanary(server.key(), server.key(), TableName.parse(table).orElseThrow(), Duration.ofSeconds(30));
    }
}
