package io.quorate.adapters.mysql.jdbc;

import static io.quorate.adapters.mysql.probe.ProbeScriptFixtures.probeScript;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.FakeSession;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.probe.ProbeScript;
import io.quorate.adapters.mysql.probe.ServerProfile;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicationCommandsTest {

    private static final GtidSet GTIDS = GtidSet.parse("230ea8ea-81e3-11e4-972a-e25ec4bd140a:1-5");

    private final ProbeScript script = probeScript(new InstanceKey("db1", 3306), MySqlSettings.Probing.DEFAULT);
    private final ReplicationCommands commands =
            new ReplicationCommands(script, "", _ -> ReplicationCommands.Protection.PUBLIC_KEY);

    private static List<String> lastBatch(FakeSession session) {
        return session.sentBatches.get(session.sentBatches.size() - 1);
    }

    @Test
    void fallsBackToTheAlternativeSyntaxAndRemembersIt() throws SQLException {
        FakeSession session =
                FakeSession.of("8.0.31").withError("STOP REPLICA", 1064).withError("START REPLICA", 1064);
        commands.run(session, dialect -> dialect.stop("", ReplicationThreads.BOTH));
        assertThat(lastBatch(session)).containsExactly("STOP SLAVE FOR CHANNEL ''");
        int batchCountBefore = session.sentBatches.size();
        commands.run(session, dialect -> dialect.start("", ReplicationThreads.BOTH));
        assertThat(session.sentBatches).hasSize(batchCountBefore + 1);
        assertThat(lastBatch(session)).containsExactly("START SLAVE FOR CHANNEL ''");
    }

    @Test
    void reportsTheSyntaxErrorWhenBothSyntaxesFail() {
        FakeSession session = FakeSession.of("8.0.31").withError("STOP", 1064);
        assertThatThrownBy(() -> commands.run(session, dialect -> dialect.stop("", ReplicationThreads.BOTH)))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(1064));
    }

    @Test
    void retriesOnlyAfterASyntaxError() {
        FakeSession session = FakeSession.of("8.0.31").withError("START REPLICA", 1200);
        assertThatThrownBy(() -> commands.run(session, dialect -> dialect.start("", ReplicationThreads.BOTH)))
                .isInstanceOf(SQLException.class);
        assertThat(lastBatch(session).get(0)).startsWith("START REPLICA");
    }

    @Test
    void setsReadOnlyWithOneStatementUnderALockWaitTimeout() throws SQLException {
        FakeSession session = FakeSession.of("8.0.31", "read_only", "super_read_only");
        commands.makeWritable(session, TestPermits.WRITE);
        assertThat(lastBatch(session)).containsExactly("SET GLOBAL super_read_only = 0", "SET GLOBAL read_only = 0");
        commands.setReadOnly(session, /* withSuperReadOnly= */ true, Duration.ofSeconds(7));
        assertThat(lastBatch(session))
                .containsExactly(
                        "SET SESSION lock_wait_timeout = 7",
                        "SET GLOBAL super_read_only = 1",
                        "SET SESSION lock_wait_timeout = DEFAULT");
        commands.setReadOnly(session, /* withSuperReadOnly= */ false, Duration.ofSeconds(7));
        assertThat(lastBatch(session))
                .containsExactly(
                        "SET SESSION lock_wait_timeout = 7",
                        "SET GLOBAL read_only = 1",
                        "SET SESSION lock_wait_timeout = DEFAULT");
    }

    @Test
    void omitsSuperReadOnlyOnMariaDb() throws SQLException {
        FakeSession session = FakeSession.of("11.4.5-MariaDB", "read_only");
        commands.makeWritable(session, TestPermits.WRITE);
        assertThat(lastBatch(session)).containsExactly("SET GLOBAL read_only = 0");
        commands.setReadOnly(session, /* withSuperReadOnly= */ true, Duration.ofSeconds(7));
        assertThat(lastBatch(session))
                .containsExactly(
                        "SET SESSION lock_wait_timeout = 7",
                        "SET GLOBAL read_only = 1",
                        "SET SESSION lock_wait_timeout = DEFAULT");
    }

    @Test
    void enablesASemiSyncPluginLoadedSinceTheLastProbe() throws SQLException {
        FakeSession session = FakeSession.of("8.0.31", "read_only");
        script.loadProfile(session);
        session.withVariables("read_only", "rpl_semi_sync_source_enabled");
        commands.setSemiSyncEnabled(session, ServerProfile::semiSyncSourceVariable, true);
        assertThat(lastBatch(session)).containsExactly("SET GLOBAL rpl_semi_sync_source_enabled = 1");
        assertThatThrownBy(() -> commands.setSemiSyncEnabled(session, ServerProfile::semiSyncReplicaVariable, true))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(1193))
                .hasMessageEndingWith("INSTALL PLUGIN rpl_semi_sync_replica SONAME \"semisync_replica.so\"");
    }

    @Test
    void suggestsTheOldPluginNamesOnOlderServers() throws SQLException {
        FakeSession session = FakeSession.of("5.7.22", "read_only");
        assertThatThrownBy(() -> commands.setSemiSyncEnabled(session, ServerProfile::semiSyncSourceVariable, true))
                .hasMessageContaining("INSTALL PLUGIN rpl_semi_sync_master SONAME \"semisync_master.so\"");
    }

    private String changeSourceSql(FakeSession session, SourceChange.Positioning positioning) throws SQLException {
        commands.changeSource(
                session, "", new SourceChange(new InstanceKey("db2", 3306), positioning, Optional.empty()));
        return session.sentBatches.stream()
                .flatMap(List::stream)
                .filter(sql -> sql.startsWith("CHANGE"))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    @Test
    void keepsTheHeartbeatPeriodWhenTheSourceChanges() throws SQLException {
        FakeSession session = FakeSession.of("8.0.31")
                .withRows(
                        "SELECT channel_name, heartbeat_interval",
                        Row.of("CHANNEL_NAME", "other", "HEARTBEAT_INTERVAL", "5.000"),
                        Row.of("CHANNEL_NAME", "", "HEARTBEAT_INTERVAL", "11.000"));
        assertThat(changeSourceSql(session, SourceChange.Positioning.ORACLE_GTID))
                .isEqualTo("CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db2', SOURCE_PORT = 3306,"
                        + " SOURCE_AUTO_POSITION = 1, SOURCE_HEARTBEAT_PERIOD = 11.000 FOR CHANNEL ''");
        session.withError("SELECT channel_name, heartbeat_interval", 1142);
        assertThat(changeSourceSql(session, SourceChange.Positioning.UNCHANGED))
                .isEqualTo("CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db2', SOURCE_PORT = 3306 FOR CHANNEL ''");
    }

    @Test
    void keepsTheHeartbeatPeriodWhenTheSourceChangesOnMariaDb() throws SQLException {
        FakeSession session = FakeSession.of("11.4.5-MariaDB")
                .withRows("SHOW ALL SLAVES STATUS", Row.of("Connection_name", "", "Slave_heartbeat_period", "11.000"));
        assertThat(changeSourceSql(session, SourceChange.Positioning.MARIADB_GTID))
                .endsWith(", MASTER_USE_GTID = slave_pos, MASTER_HEARTBEAT_PERIOD = 11.000");
    }

    @Test
    void waitsForGtidsInShortIntervalsUntilTheyAreExecutedOrTheTimeoutExpires() throws SQLException {
        FakeSession session = FakeSession.of("8.0.31").withRows("SELECT WAIT_FOR", Row.of("w", "0"));
        assertThat(commands.awaitExecuted(session, GTIDS, Duration.ofMinutes(5)))
                .isTrue();
        assertThat(lastBatch(session).get(0)).endsWith(", 2.000)");
        session.withRows("SELECT WAIT_FOR", Row.of("w", "1"));
        assertThat(commands.awaitExecuted(session, GTIDS, Duration.ofMillis(1))).isFalse();
    }
}
