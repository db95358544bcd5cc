package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.probe.ProbeScriptFixtures.probeScript;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.jdbc.JdbcTransactionHistory;
import io.quorate.adapters.mysql.jdbc.ReplicationCommands;
import io.quorate.adapters.mysql.probe.ProbeScript;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the statements that repair a replica or access its binary logs, in each SQL dialect. */
class RepairDialectTest {

    private static final Gtid GTID = OracleGtidSet.parse("230ea8ea-81e3-11e4-972a-e25ec4bd140a:5")
            .toGtidList(1)
            .orElseThrow()
            .get(0);

    private static Dialect dialect(String version) {
        return Dialect.of(ServerVersion.parse(version, ""));
    }

    @Test
    void resetsBinaryLogsWithTheSyntaxOfEachVersion() {
        assertThat(dialect("5.7.22").resetBinaryLogs()).isEqualTo("RESET MASTER");
        assertThat(dialect("8.0.31").resetBinaryLogs()).isEqualTo("RESET MASTER");
        assertThat(dialect("8.2.0").resetBinaryLogs()).isEqualTo("RESET BINARY LOGS AND GTIDS");
        assertThat(dialect("9.7.4").resetBinaryLogs()).isEqualTo("RESET BINARY LOGS AND GTIDS");
        assertThat(dialect("11.4.5-MariaDB").resetBinaryLogs()).isEqualTo("RESET MASTER");
    }

    @Test
    void setsAChannelsDelayWithoutChangingItsSource() {
        assertThat(dialect("8.0.12").setDelay("eu", 60))
                .isEqualTo("CHANGE MASTER TO MASTER_DELAY = 60 FOR CHANNEL 'eu'");
        assertThat(dialect("8.4.6").setDelay("", 0))
                .isEqualTo("CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 0 FOR CHANNEL ''");
        assertThat(dialect("10.11.6-MariaDB").setDelay("eu", 60)).isEqualTo("CHANGE MASTER 'eu' TO MASTER_DELAY = 60");
    }

    @Test
    void setsAChannelsCredentials() {
        ReplicationCredentials passwordCredentials = ReplicationCredentials.of("repl", Secret.of("it's"));
        assertThat(dialect("8.0.31").setCredentials("", passwordCredentials))
                .isEqualTo("CHANGE REPLICATION SOURCE TO SOURCE_USER = 'repl', SOURCE_PASSWORD = 'it''s'"
                        + " FOR CHANNEL ''");
        ReplicationCredentials tlsCredentials =
                new ReplicationCredentials("repl", Secret.NONE, "/ca.pem", "/cert.pem", "/key.pem");
        assertThat(dialect("10.11.6-MariaDB").setCredentials("", tlsCredentials))
                .isEqualTo("CHANGE MASTER '' TO MASTER_USER = 'repl', MASTER_SSL_CA = '/ca.pem',"
                        + " MASTER_SSL_CERT = '/cert.pem', MASTER_SSL = 1, MASTER_SSL_KEY = '/key.pem'");
        assertThat(passwordCredentials.toString()).doesNotContain("it's");
        assertThatThrownBy(() -> ReplicationCredentials.of("", Secret.NONE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void readsEventsFromTheGivenCoordinates() {
        BinlogCoordinates binlogStart = BinlogCoordinates.binary("bin.000007", 0);
        BinlogCoordinates relayLogPosition = BinlogCoordinates.relay("relay.000002", 1234);
        assertThat(dialect("5.7.22").events(binlogStart, "", 5))
                .isEqualTo("SHOW BINLOG EVENTS IN 'bin.000007' LIMIT 5");
        assertThat(dialect("8.0.31").events(relayLogPosition, "eu", 100))
                .isEqualTo("SHOW RELAYLOG EVENTS IN 'relay.000002' FROM 1234 LIMIT 100 FOR CHANNEL 'eu'");
        assertThat(dialect("11.4.5-MariaDB").events(relayLogPosition, "eu", 100))
                .isEqualTo("SHOW RELAYLOG 'eu' EVENTS IN 'relay.000002' FROM 1234 LIMIT 100");
    }

    @Test
    void skippingOnANamedMariaDbChannelSetsAndResetsDefaultMasterConnection() {
        assertThat(dialect("8.0.31").skipNext("")).containsExactly("SET GLOBAL sql_slave_skip_counter = 1");
        assertThat(dialect("9.7.4").skipNext("")).containsExactly("SET GLOBAL sql_replica_skip_counter = 1");
        assertThat(dialect("11.4.5-MariaDB").skipNext("")).containsExactly("SET GLOBAL sql_slave_skip_counter = 1");
        assertThat(dialect("11.4.5-MariaDB").skipNext("eu"))
                .containsExactly(
                        "SET SESSION default_master_connection = 'eu'",
                        "SET GLOBAL sql_slave_skip_counter = 1",
                        "SET SESSION default_master_connection = ''");
    }

    @Test
    void restoresAutomaticGtidNextAfterInjectingAnEmptyTransaction() throws Exception {
        FakeSession session = FakeSession.of("8.0.31");
        history(session).injectEmpty(GTID);
        assertThat(session.sentBatches)
                .containsExactly(
                        List.of("SET SESSION GTID_NEXT = '" + GTID + "'"),
                        List.of("BEGIN"),
                        List.of("COMMIT"),
                        List.of("SET SESSION GTID_NEXT = 'AUTOMATIC'"));
    }

    @Test
    void restoresAutomaticGtidNextAfterAFailedInjection() {
        FakeSession session = FakeSession.of("8.0.31").withError("COMMIT", 1290);
        assertThatThrownBy(() -> history(session).injectEmpty(GTID))
                .hasCauseInstanceOf(SQLException.class)
                .hasMessageContaining("1290");
        assertThat(session.sentBatches)
                .endsWith(List.of("COMMIT"), List.of("ROLLBACK"), List.of("SET SESSION GTID_NEXT = 'AUTOMATIC'"));
    }

    @Test
    void discardsTheConnectionIfGtidNextCannotBeRestored() {
        FakeSession session = FakeSession.of("8.0.31").withError("SET SESSION GTID_NEXT = 'AUTOMATIC'", 1766);
        assertThatThrownBy(() -> history(session).injectEmpty(GTID))
                .cause()
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(SqlErrors.leavesConnectionUsable(e)).isFalse());
    }

    @Test
    void sendsGtidPurgedOnOneLine() throws Exception {
        FakeSession session = FakeSession.of("8.0.31");
        GtidSet set =
                GtidSet.parse("230ea8ea-81e3-11e4-972a-e25ec4bd140a:1-5,\n316d193c-70e5-11e5-adb2-ecf4bb2262ff:1-7:9");
        history(session).setPurged(set);
        assertThat(session.sentBatches.get(0).get(0))
                .isEqualTo("SET GLOBAL gtid_purged = '230ea8ea-81e3-11e4-972a-e25ec4bd140a:1-5,"
                        + "316d193c-70e5-11e5-adb2-ecf4bb2262ff:1-7:9'");
    }

    private static TransactionHistory.Writer history(FakeSession session) {
        ProbeScript script = probeScript(new InstanceKey("db1", 3306), MySqlSettings.Probing.DEFAULT);
        return new JdbcTransactionHistory(
                new DirectCalls(session),
                new ReplicationCommands(script, "", _ -> ReplicationCommands.Protection.PUBLIC_KEY),
                ignored -> new ReplicationStatus(List.of(), Optional.empty(), false, false, false));
    }

    /** Runs calls directly, without locking, timeouts or reconnects. */
    private record DirectCalls(Session session) implements SessionRunner {
        @Override
        public <T> T call(SessionCallback<T> call) throws ServerException {
            try {
                return call.run(session);
            } catch (SQLException e) {
                throw SqlErrors.toServerException(new InstanceKey("db1", 3306), e, false);
            }
        }
    }
}
