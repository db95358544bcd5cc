package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.Cloning.CloneStatus.State;
import io.quorate.adapters.mysql.FakeSession;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the statements that are sent. {@code RejoinIT} tests their effect on a real server. */
class JdbcCloningTest {

    private static final InstanceKey DONOR = new InstanceKey("db3", 3306);
    private static final String UUID = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
    private static final GtidSet EXECUTED = GtidSet.parse(UUID + ":1-5");

    private final FakeSession session = FakeSession.of("8.0.31")
            .withRows("SELECT @@server_uuid", Row.of("uuid", UUID, "executed", EXECUTED.toString()));
    private final SessionRunner calls = new SessionRunner() {
        @Override
        public <T> T call(SessionCallback<T> call) throws ServerException {
            try {
                return call.run(session);
            } catch (SQLException e) {
                throw SqlErrors.toServerException(DONOR, e, false);
            }
        }
    };
    private final JdbcCloning cloning = new JdbcCloning(
            calls, key -> List.of(new Accounts.Account("quorate", Secret.of("it's"))), MySqlSettings.Tls.DEFAULT);

    private List<String> sentStatements() {
        return session.sentBatches.stream().flatMap(List::stream).toList();
    }

    @Test
    void changesNothingUnlessTheGateLetsSuperReadOnlyBeCleared() {
        session.withRows("SELECT @@global.super_read_only", Row.of("is_on", "1"));
        SuperReadOnlyPermit permit = TestPermits.superReadOnly(Verdict.unknown("not stored"));

        assertThatThrownBy(() -> cloning.prepareRecipient(permit)).isInstanceOf(ServerException.class);
        assertThatThrownBy(() -> cloning.cloneFrom(DONOR, UUID, EXECUTED, permit))
                .isInstanceOf(ServerException.class);
        assertThat(sentStatements()).allMatch(statement -> statement.startsWith("SELECT"));
    }

    @Test
    void disablesSuperReadOnlyBeforeCloning() throws ServerException {
        session.withRows("SELECT @@global.super_read_only", Row.of("is_on", "1"));
        assertThat(cloning.cloneFrom(DONOR, UUID, EXECUTED, TestPermits.CLEAR)).isTrue();
        assertThat(sentStatements())
                .containsExactly(
                        "SELECT @@server_uuid AS uuid, @@global.gtid_executed AS executed",
                        "SELECT @@global.super_read_only AS is_on",
                        "SET GLOBAL super_read_only = 0",
                        "SET GLOBAL clone_valid_donor_list = 'db3:3306'",
                        "CLONE INSTANCE FROM 'quorate'@'db3':3306 IDENTIFIED BY 'it''s' REQUIRE SSL");
    }

    @Test
    void changesNothingOnAnotherServerOrAfterACommit() {
        assertThatThrownBy(() -> cloning.cloneFrom(DONOR, UUID.replace('3', '4'), EXECUTED, TestPermits.CLEAR))
                .isInstanceOf(ServerException.class);
        assertThatThrownBy(() -> cloning.cloneFrom(DONOR, UUID, GtidSet.parse(UUID + ":1-4"), TestPermits.CLEAR))
                .isInstanceOf(ServerException.class);
        assertThat(sentStatements()).allMatch(statement -> statement.startsWith("SELECT"));
    }

    @Test
    void aCloneSucceedsWithoutARestartIfMysqldHasNoSupervisorProcess() throws ServerException {
        session.withError("CLONE", 3707);
        assertThat(cloning.cloneFrom(DONOR, UUID, EXECUTED, TestPermits.CLEAR)).isFalse();
    }

    @Test
    void installsThePluginOnlyIfMissingAndRestoresSuperReadOnlyOnFailure() throws ServerException {
        session.withRows("SELECT @@global.super_read_only", Row.of("is_on", "1"))
                .withError("INSTALL PLUGIN", 1126);
        assertThatThrownBy(() -> cloning.prepareRecipient(TestPermits.CLEAR)).isInstanceOf(ServerException.class);
        assertThat(sentStatements()).last().isEqualTo("SET GLOBAL super_read_only = 1");

        session.withRows("SELECT 1 FROM information_schema.plugins", Row.of("1", "1"));
        int statementCountBefore = sentStatements().size();
        cloning.prepareRecipient(TestPermits.CLEAR);
        assertThat(sentStatements()).hasSize(statementCountBefore + 1);
    }

    @Test
    void aCloneInterruptedByACrashCountsAsFailed() throws ServerException {
        session.withRows(
                "SELECT begin_time", Row.of("begun", "today", "state", "In Progress", "is_older_than_server", "0"));
        assertThat(cloning.status())
                .get()
                .extracting(Cloning.CloneStatus::state)
                .isEqualTo(State.RUNNING);
        session.withRows(
                "SELECT begin_time", Row.of("begun", "today", "state", "In Progress", "is_older_than_server", "1"));
        assertThat(cloning.status())
                .get()
                .extracting(Cloning.CloneStatus::state)
                .isEqualTo(State.FAILED);
        session.withRows(
                "SELECT begin_time", Row.of("begun", "today", "state", "Completed", "is_older_than_server", "1"));
        assertThat(cloning.status())
                .get()
                .extracting(Cloning.CloneStatus::state)
                .isEqualTo(State.DONE);
        session.withError("SELECT begin_time", 1146);
        assertThat(cloning.status()).isEmpty();
    }
}
