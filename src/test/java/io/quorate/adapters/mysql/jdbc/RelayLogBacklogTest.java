package io.quorate.adapters.mysql.jdbc;

import static io.quorate.adapters.mysql.probe.ProbeScriptFixtures.probeScript;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.FakeSession;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.probe.ProbeScript;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RelayLogBacklogTest {

    private static final BinlogCoordinates EXECUTED_COORDINATES = BinlogCoordinates.relay("relay-bin.000003", 400);

    private final ProbeScript script = probeScript(new InstanceKey("db1", 3306), MySqlSettings.Probing.DEFAULT);
    private final RelayLogBacklog backlog = new RelayLogBacklog(
            new ReplicationCommands(script, "", _ -> ReplicationCommands.Protection.PUBLIC_KEY), "");
    private final FakeSession session = FakeSession.of("8.0.31");

    /** Each event is given as its type, a space and its text. */
    private void givenRelayLog(String file, String... events) {
        Row[] rows = Stream.of(events)
                .map(event -> event.split(" ", 2))
                .map(parts -> Row.of("pos", "400", "event_type", parts[0], "info", parts[1]))
                .toArray(Row[]::new);
        session.withRows("SHOW RELAYLOG EVENTS IN '" + file + "'", rows);
    }

    private boolean hasCompleteTransaction() throws SQLException {
        return backlog.hasCompleteTransaction(session, EXECUTED_COORDINATES);
    }

    @Test
    void aPartialTransactionIsNotComplete() throws SQLException {
        givenRelayLog("relay-bin.000003", "Anonymous_Gtid SET", "Query BEGIN", "Table_map t", "Write_rows t");
        assertThat(hasCompleteTransaction()).isFalse();
        givenRelayLog(
                "relay-bin.000003", "Anonymous_Gtid SET", "Query BEGIN", "Query use `app`; INSERT INTO t VALUES (1)");
        assertThat(hasCompleteTransaction()).isFalse();
    }

    @Test
    void findsACommittedTransactionRegardlessOfLaterEvents() throws SQLException {
        givenRelayLog("relay-bin.000003", "Query BEGIN", "Write_rows t", "Xid COMMIT /* xid=7 */", "Query BEGIN");
        assertThat(hasCompleteTransaction()).isTrue();
        givenRelayLog("relay-bin.000003", "Query BEGIN", "Query use `app`; INSERT INTO t VALUES (1)", "Query COMMIT");
        assertThat(hasCompleteTransaction()).isTrue();
    }

    @Test
    void aDdlStatementIsACompleteTransaction() throws SQLException {
        givenRelayLog("relay-bin.000003", "Anonymous_Gtid SET", "Query use `app`; CREATE TABLE t (id INT)");
        assertThat(hasCompleteTransaction()).isTrue();
    }

    @Test
    void followsRotationToTheNextRelayLog() throws SQLException {
        givenRelayLog("relay-bin.000003", "Query BEGIN", "Rotate relay-bin.000004;pos=4");
        givenRelayLog("relay-bin.000004", "Rotate binlog.000009;pos=4", "Write_rows t", "Xid COMMIT /* xid=7 */");
        assertThat(hasCompleteTransaction()).isTrue();
        givenRelayLog("relay-bin.000004", "Write_rows t", "Rotate binlog.000009;pos=4");
        assertThat(hasCompleteTransaction()).isFalse();
    }

    private boolean endsWithinTransaction() throws SQLException {
        return backlog.endsWithinTransaction(session, EXECUTED_COORDINATES);
    }

    @Test
    void detectsAPartialTransactionAtTheEndOfTheRelayLog() throws SQLException {
        givenRelayLog("relay-bin.000003", "Gtid SET", "Query BEGIN", "Write_rows t", "Xid COMMIT /* xid=7 */");
        assertThat(endsWithinTransaction()).isFalse();
        givenRelayLog(
                "relay-bin.000003", "Gtid SET", "Query BEGIN", "Write_rows t", "Xid COMMIT /* xid=7 */", "Gtid SET");
        assertThat(endsWithinTransaction()).isTrue();
        givenRelayLog(
                "relay-bin.000003",
                "Gtid SET",
                "Transaction_payload compression=ZSTD",
                "Gtid SET",
                "Query BEGIN",
                "Write_rows t");
        assertThat(endsWithinTransaction()).isTrue();
        givenRelayLog("relay-bin.000003", "Anonymous_Gtid SET", "Query use `app`; CREATE TABLE t (id INT)");
        assertThat(endsWithinTransaction()).isFalse();
    }

    @Test
    void detectsAPartialTransactionInTheNextRelayLog() throws SQLException {
        givenRelayLog("relay-bin.000003", "Gtid SET", "Query BEGIN", "Xid COMMIT", "Rotate relay-bin.000004;pos=4");
        givenRelayLog("relay-bin.000004", "Rotate binlog.000009;pos=4", "Gtid SET", "Query BEGIN");
        assertThat(endsWithinTransaction()).isTrue();
        givenRelayLog("relay-bin.000004", "Rotate binlog.000009;pos=4");
        assertThat(endsWithinTransaction()).isFalse();
    }

    @Test
    void assumesBothCompleteAndPartialTransactionsIfTheCoordinatesAreUnknown() throws SQLException {
        assertThat(backlog.hasCompleteTransaction(session, BinlogCoordinates.relay("", 0)))
                .isTrue();
        assertThat(backlog.endsWithinTransaction(session, BinlogCoordinates.relay("", 0)))
                .isTrue();
    }
}
