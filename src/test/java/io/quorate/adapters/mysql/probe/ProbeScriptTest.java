package io.quorate.adapters.mysql.probe;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withQueries;
import static io.quorate.adapters.mysql.probe.ProbeScriptFixtures.probeScript;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.FakeSession;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.CommitStall;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ServerFlavor;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeScriptTest {

    private static final InstanceKey KEY = new InstanceKey("db1", 3306);

    private final ProbeScript script = probeScript(KEY, MySqlSettings.Probing.DEFAULT);
    private final FakeSession session = FakeSession.of("8.0.31", "server_id", "gtid_executed")
            .withRows("SELECT @@global.server_id", Row.of("server_id", "7"));

    private List<String> lastBatch() {
        return session.sentBatches.get(session.sentBatches.size() - 1);
    }

    @Test
    void loadsTheServerProfileOnceThenProbesInOneRoundTrip() throws SQLException {
        assertThat(script.run(session).variables().numberOrZero("server_id")).isEqualTo(7);
        assertThat(session.sentBatches).hasSize(2);
        script.run(session);
        assertThat(session.sentBatches).hasSize(3);
        assertThat(lastBatch())
                .contains("SHOW REPLICA STATUS", "SHOW MASTER STATUS", "SHOW REPLICAS")
                .doesNotContain("SHOW GLOBAL STATUS LIKE 'Uptime'");
    }

    @ParameterizedTest
    @CsvSource({
        "REPLICAS, SHOW REPLICAS, 1227",
        "BINLOG_POSITION, SHOW MASTER STATUS, 1317",
        "GRANTS, SHOW GRANTS, 1317",
        "UPTIME, SHOW GLOBAL STATUS LIKE 'Uptime, 1317",
        "CREDENTIALS, SELECT user_name, 1205"
    })
    void reportsAFailedQueryUntilItSucceedsAgain(ProbeQuery query, String statement, int errorNumber)
            throws SQLException {
        session.withError(statement, errorNumber);
        ProbeRows rowsAfterFailure = script.run(session);
        assertThat(rowsAfterFailure.hasResult(query)).isFalse();
        assertThat(rowsAfterFailure.hasResult(ProbeQuery.DUMP_THREADS)).isTrue();
        assertThat(rowsAfterFailure.errors()).containsOnlyKeys(query.description());

        session.sentBatches.clear();
        assertThat(script.run(session).errors()).containsOnlyKeys(query.description());
        assertThat(session.sentBatches)
                .as("the failed statement is retried separately, after the batch")
                .hasSize(2);

        session.withRows(statement, Row.of("value", "1"));
        ProbeRows rowsAfterRecovery = script.run(session);
        assertThat(rowsAfterRecovery.rows(query)).hasSize(1);
        assertThat(rowsAfterRecovery.errors()).isEmpty();
    }

    @Test
    void reportsAndSuspendsAnOptionalQueryThatLacksAPrivilege() throws SQLException {
        session.withError("SELECT user_name", 1142);
        script.run(session);
        session.sentBatches.clear();

        assertThat(script.run(session).errors()).containsOnlyKeys(ProbeQuery.CREDENTIALS.description());
        assertThat(session.sentBatches).hasSize(1);
    }

    @Test
    void rereadsTheReplicationAccountWhenTheChannelChanges() throws SQLException {
        session.withRows("SHOW REPLICA STATUS", Row.of("Source_Host", "db0"));
        script.run(session);
        session.withRows("SELECT user_name", Row.of("user_name", "repl"));
        assertThat(script.run(session).rows(ProbeQuery.CREDENTIALS)).isEmpty();

        session.withRows("SHOW REPLICA STATUS", Row.of("Source_Host", "db2"));
        assertThat(script.run(session).rows(ProbeQuery.CREDENTIALS)).hasSize(1);
    }

    @Test
    void fallsBackToTheAlternativeSyntaxAndRemembersIt() throws SQLException {
        session.withError("SHOW REPLICA STATUS", 1064).withRows("SHOW SLAVE STATUS", Row.of("Master_Host", "db0"));
        assertThat(script.run(session).rows(ProbeQuery.CHANNELS)).hasSize(1);
        int batchCountBefore = session.sentBatches.size();
        assertThat(script.run(session).rows(ProbeQuery.CHANNELS)).hasSize(1);
        assertThat(session.sentBatches).hasSize(batchCountBefore + 1);
        assertThat(lastBatch()).contains("SHOW SLAVE STATUS");
    }

    @Test
    void stopsQueryingAVariableOfAnUninstalledPlugin() throws SQLException {
        script.run(session);
        session.withVariables("server_id").withError("SELECT @@global.server_id AS server_id, @@global.gtid", 1193);
        assertThat(script.run(session).variables().numberOrZero("server_id")).isEqualTo(7);
        script.run(session);
        assertThat(lastBatch()).contains("SELECT @@global.server_id AS server_id");
    }

    @Test
    void aFailedChannelQueryFailsTheProbeButCountsAsAResponse() {
        session.withError("SHOW REPLICA STATUS", 1227);
        assertThatThrownBy(() -> script.run(session)).isInstanceOf(SQLException.class);
        assertThat(script.hasResponded()).isTrue();
    }

    @Test
    void aLostConnectionDoesNotCountAsAResponse() throws SQLException {
        script.run(session);
        session.withError("SELECT @@global.server_id", 0);
        assertThatThrownBy(() -> script.run(session)).isInstanceOf(SQLException.class);
        assertThat(script.hasResponded()).isFalse();
        assertThat(lastBatch()).hasSizeGreaterThan(1);
    }

    @Test
    void reloadsTheServerProfileOnANewConnection() throws SQLException {
        script.run(session);
        script.reset();
        FakeSession mariaDbSession = FakeSession.of("11.4.5-MariaDB", "server_id");
        assertThat(script.run(mariaDbSession).version().flavor()).isEqualTo(ServerFlavor.MARIADB);
        assertThat(mariaDbSession.sentBatches.get(1)).contains("SHOW ALL SLAVES STATUS");
    }

    @Test
    void readsTheStatusInOneRoundTrip() throws SQLException {
        script.loadProfile(session);
        script.readStatus(session);
        assertThat(session.sentBatches).hasSize(2);
        assertThat(lastBatch()).hasSize(2);
    }

    @Test
    void detectsABinlogServerWhenDetectionIsEnabled() throws SQLException {
        MySqlSettings.Probing settingsWithDetection =
                new MySqlSettings.Probing(Map.of(), false, Optional.empty(), Optional.empty(), Optional.empty());
        FakeSession binlogServer = new FakeSession()
                .withRows(
                        "SHOW VARIABLES LIKE 'maxscale%'",
                        Row.of("Variable_name", "MAXSCALE_VERSION", "Value", "1.4.3"));
        assertThat(probeScript(KEY, settingsWithDetection)
                        .run(binlogServer)
                        .version()
                        .isBinlogServer())
                .isTrue();
    }

    @Test
    void aBlockedBinlogStatusQueryIsEvidenceAboutAPrimary() throws SQLException {
        session.blockedStatements.add("SHOW MASTER STATUS");

        assertThat(script.run(session).commitStall()).contains(CommitStall.BINARY_LOG);
    }

    @Test
    void aBlockedBinlogStatusQueryIsEvidenceAboutAReplica() throws SQLException {
        session.withRows("SHOW REPLICA STATUS", Row.of("Source_Host", "db0"));
        session.blockedStatements.add("SHOW MASTER STATUS");

        assertThat(script.run(session).commitStall()).contains(CommitStall.BINARY_LOG);
    }

    @Test
    void aMultiSourceReplicaTimesOutIfSomethingOtherThanSemiSyncBlocksTheBinlogStatusQuery() {
        session.withRows("SHOW REPLICA STATUS", Row.of("Source_Host", "db0"), Row.of("Source_Host", "db9"));
        session.blockedStatements.add("SHOW MASTER STATUS");
        assertThatThrownBy(() -> script.run(session))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(SqlErrors.toServerException(KEY, e, /* isPartial= */ false)
                                        .failure()
                                        .kind())
                                .isEqualTo(ProbeFailure.Kind.TIMEOUT));
        assertThat(session.sentBatches).noneMatch(batch -> batch.contains("SHOW MASTER STATUS"));
    }

    @Test
    void doesNotResendAStatementThatIsBlockedOnThreeConnections() throws SQLException {
        session.blockedStatements.addAll(Collections.nCopies(3, "SHOW REPLICA STATUS"));
        assertThatThrownBy(() -> script.run(session)).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> script.readStatus(session)).isInstanceOf(SQLException.class);
        assertThat(session.sentBatches).noneMatch(batch -> batch.contains("SHOW REPLICA STATUS"));

        session.blockedStatements.clear();
        assertThat(script.run(session).hasResult(ProbeQuery.CHANNELS)).isTrue();
    }

    @Test
    void skipsAUserQueryThatIsStillBlocked() throws SQLException {
        session.blockedStatements.add("CALL lag()");
        session.withRows("SELECT 'dc1'", Row.of("dc", "dc1"));
        Map<UserQuery, String> queries = Map.of(UserQuery.LAG, "CALL lag()", UserQuery.DATA_CENTER, "SELECT 'dc1'");
        ProbeRows rows = probeScript(KEY, withQueries(MySqlSettings.Probing.DEFAULT, queries))
                .run(session);
        assertThat(rows.userResults()).containsOnlyKeys(UserQuery.DATA_CENTER);
        assertThat(session.sentBatches).noneMatch(batch -> batch.contains("CALL lag()"));
    }

    @Test
    void readsTheWorkersErrorsOnlyWhileTheCoordinatorHasStopped() throws SQLException {
        FakeSession replica = FakeSession.of("8.0.31", "server_id", "performance_schema")
                .withRows("SHOW REPLICA STATUS", Row.of("last_sql_error", "Duplicate entry '1'"))
                .withRows(WorkerErrors.QUERY, Row.of("last_error_number", "1062"));
        assertThat(script.run(replica).hasResult(ProbeQuery.WORKER_ERRORS)).isFalse();

        replica.withRows("SHOW REPLICA STATUS", Row.of("last_sql_error", "Coordinator stopped because there were"));
        assertThat(script.run(replica).rows(ProbeQuery.WORKER_ERRORS)).hasSize(1);
        assertThat(script.run(replica).rows(ProbeQuery.WORKER_ERRORS)).hasSize(1);

        replica.withRows("SHOW REPLICA STATUS", Row.of("last_sql_error", ""));
        script.run(replica);
        assertThat(script.run(replica).hasResult(ProbeQuery.WORKER_ERRORS)).isFalse();
    }
}
