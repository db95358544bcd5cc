package io.quorate.adapters.mysql.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.FakeSession;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UserQueriesTest {

    private final FakeSession session = new FakeSession();
    private final UserQueries queries = new UserQueries(
            new InstanceKey("db1", 3306),
            Map.of(
                    UserQuery.DATA_CENTER, "select dc ; ",
                    UserQuery.REGION, "select region",
                    UserQuery.LAG, "select lag",
                    UserQuery.REPLICATION_CREDENTIALS, "select secret"));

    @Test
    void batchesAllQueriesExceptTheCredentialsQuery() throws SQLException {
        session.withRows("select dc", Row.of("a", "dc1")).withRows("select lag", Row.of("b", "4"));
        assertThat(queries.run(session, List.of()))
                .containsOnly(Map.entry(UserQuery.DATA_CENTER, "dc1"), Map.entry(UserQuery.LAG, "4"));
        assertThat(session.sentBatches).hasSize(1);
        assertThat(session.sentBatches.get(0)).containsExactlyInAnyOrder("select dc", "select region", "select lag");
    }

    @Test
    void aNullValueOrAnEmptyResultLeavesTheValueUnset() throws SQLException {
        session.withRows("select dc", Row.of("a", null));
        assertThat(queries.run(session, List.of())).isEmpty();
        session.withRows("select dc", Row.of("a", "dc1"));
        assertThat(queries.run(session, List.of())).containsEntry(UserQuery.DATA_CENTER, "dc1");
        session.withRows("select dc", Row.of("a", null));
        assertThat(queries.run(session, List.of())).isEmpty();
    }

    @Test
    void keepsTheLastResultAfterAFailureExceptForLag() throws SQLException {
        session.withRows("select dc", Row.of("a", "dc1"))
                .withRows("select region", Row.of("a", "eu"))
                .withRows("select lag", Row.of("b", "4"));
        queries.run(session, List.of());
        session.withError("select region", 1146).withError("select lag", 1146);
        assertThat(queries.run(session, List.of()))
                .containsOnly(Map.entry(UserQuery.DATA_CENTER, "dc1"), Map.entry(UserQuery.REGION, "eu"));
        assertThat(queries.errors()).containsOnlyKeys(UserQuery.REGION, UserQuery.LAG);
    }

    @Test
    void theNextProbeRetriesAFailedQuerySeparatelyFromTheBatch() throws SQLException {
        session.withError("select lag", 1146);
        queries.run(session, List.of());
        session.sentBatches.clear();
        session.withRows("select lag", Row.of("b", "4"));

        assertThat(queries.run(session, List.of())).containsEntry(UserQuery.LAG, "4");
        assertThat(session.sentBatches).hasSize(2).last().isEqualTo(List.of("select lag"));
        assertThat(queries.errors()).isEmpty();

        queries.run(session, List.of());
        assertThat(session.sentBatches).hasSize(3);
    }

    @Test
    void sendsAQueryWithMultipleResultSetsSeparately() throws SQLException {
        UserQueries mixedQueries = new UserQueries(
                new InstanceKey("db1", 3306),
                Map.of(
                        UserQuery.DATA_CENTER, "CALL meta.dc()",
                        UserQuery.REGION, "set @x = 1; select @x",
                        UserQuery.ENVIRONMENT, "select env",
                        UserQuery.INSTANCE_ALIAS, "select alias"));
        mixedQueries.run(session, List.of());
        assertThat(session.sentBatches).hasSize(3);
        assertThat(session.sentBatches.get(0)).containsExactlyInAnyOrder("select env", "select alias");
    }

    @Test
    void aLostConnectionFailsTheProbe() {
        session.withError("select dc", 0);
        assertThatThrownBy(() -> queries.run(session, List.of())).isInstanceOf(SQLException.class);
    }
}
