package io.quorate.app;

import static io.quorate.app.JdbcFixture.assertFails;
import static io.quorate.app.JdbcFixture.execute;
import static io.quorate.app.JdbcFixture.insert;
import static io.quorate.app.JdbcFixture.portOf;
import static io.quorate.app.JdbcFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;

/** Each method gives a connection some state, and returns the check that applies after the connection has moved. */
final class JdbcMoves {

    private static final String INSERT = "INSERT INTO orders.item (n) VALUES (?)";

    private JdbcMoves() {}

    @FunctionalInterface
    interface Check {
        void run() throws Exception;
    }

    static Check settingsMove(Connection connection, JdbcFixture fixture) throws SQLException {
        connection.setAutoCommit(false);
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        connection.setReadOnly(true);
        connection.setCatalog("other");
        // A pool's executor may run the task late or never.
        connection.setNetworkTimeout(task -> {}, 123_000);
        execute(connection, "SET time_zone = '+03:00', SESSION sql_mode = 'ANSI_QUOTES'");
        String sql = "SELECT CONCAT_WS(' ', @@autocommit, @@transaction_isolation, @@transaction_read_only,"
                + " DATABASE(), @@time_zone, @@sql_mode)";
        String before = value(connection, sql);
        connection.commit();
        return () -> {
            assertThat(portOf(connection)).isEqualTo(fixture.primary().port());
            assertThat(value(connection, sql)).isEqualTo(before).contains("SERIALIZABLE", "other +03:00 ANSI_QUOTES");
            assertThat(connection.getAutoCommit()).isFalse();
            assertThat(connection.isReadOnly()).isTrue();
            assertThat(connection.getCatalog()).isEqualTo("other");
            assertThat(connection.getNetworkTimeout()).isEqualTo(123_000);
        };
    }

    static Check statementsMove(Connection connection) throws SQLException {
        PreparedStatement select = connection.prepareStatement("SELECT CONCAT(?, ?, ?) UNION ALL SELECT 'too many'");
        byte[] reusedBuffer = {'a'};
        select.setBytes(1, reusedBuffer);
        reusedBuffer[0] = 'x';
        select.setBinaryStream(2, new ByteArrayInputStream(new byte[] {'b'}));
        select.setMaxRows(1);
        CallableStatement call = connection.prepareCall("{call twice(?, ?)}");
        call.setInt(1, 21);
        call.registerOutParameter(2, Types.INTEGER);
        call.execute();
        Statement completed = connection.createStatement();
        completed.closeOnCompletion();
        completed.executeQuery("SELECT 1").close();
        boolean wasClosed = completed.isClosed();
        return () -> {
            select.setString(3, "c");
            select.setQueryTimeout(77);
            assertThat(select.getQueryTimeout()).isEqualTo(77);
            assertThatThrownBy(() -> select.setMaxRows(-1)).isInstanceOf(SQLException.class);
            assertThat(remainingRows(select.executeQuery())).containsExactly("abc");
            assertThat(call.getInt(2)).isEqualTo(42);
            call.setInt(1, 4);
            call.execute();
            assertThat(call.getInt(2)).isEqualTo(8);
            assertThat(completed.isClosed()).isEqualTo(wasClosed);
        };
    }

    static Check batchesMove(Connection connection, long first) throws SQLException {
        PreparedStatement insert = connection.prepareStatement("INSERT INTO item (n, data) VALUES (?, ?)");
        insert.setLong(1, first);
        insert.setString(2, "a");
        insert.addBatch();
        insert.setBinaryStream(2, new ByteArrayInputStream(new byte[] {'b'}));
        insert.addBatch();
        insert.setString(2, "c");
        Statement statement = connection.createStatement();
        statement.addBatch("INSERT INTO item (n, data) VALUES (" + first + ", 'd')");
        return () -> {
            insert.addBatch();
            assertThat(insert.executeBatch()).hasSize(3);
            assertThat(statement.executeBatch()).containsExactly(1);
            assertThat(value(connection, "SELECT GROUP_CONCAT(data ORDER BY id) FROM item WHERE n = " + first))
                    .isEqualTo("a,b,c,d");
        };
    }

    static Check resultsStayReadable(Connection connection) throws SQLException {
        PreparedStatement insert = connection.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS);
        insert.setLong(1, 1);
        insert.executeUpdate();
        String key = value(connection, "SELECT LAST_INSERT_ID()");
        PreparedStatement other = connection.prepareStatement("SELECT 7");
        other.executeQuery().close();
        ResultSet rows = connection
                .prepareStatement("SELECT 1 UNION ALL SELECT 2 UNION ALL SELECT 3")
                .executeQuery();
        rows.next();
        return () -> {
            assertThat(remainingRows(other.executeQuery())).containsExactly("7");
            assertThatThrownBy(() -> rows.getInt("missing"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            error -> assertThat(String.valueOf(error.getSQLState()))
                                    .doesNotStartWith("08"));
            assertThat(remainingRows(rows)).containsExactly("2", "3");
            assertThat(insert.getUpdateCount()).isOne();
            assertThat(remainingRows(insert.getGeneratedKeys())).containsExactly(key);
        };
    }

    static Check metadataStaysReadable(Connection connection) throws SQLException {
        ResultSet columns = connection.getMetaData().getColumns("orders", null, "item", "%");
        columns.next();
        return () -> {
            execute(connection, "SELECT 1");
            assertThat(remainingRows(columns)).hasSize(2);
        };
    }

    static Check lastInsertIdFails(Connection connection) throws SQLException {
        insert(connection, 1);
        return () -> {
            assertFails("08006", () -> value(connection, "SELECT LAST_INSERT_ID()"));
        };
    }

    static Check stateFails(Connection connection, String sql) throws SQLException {
        execute(connection, sql);
        return () -> {
            assertFails("08006", () -> value(connection, "SELECT 1"));
            assertThat(connection.isClosed()).as(sql).isTrue();
        };
    }

    static List<String> remainingRows(ResultSet rows) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) {
            values.add(rows.getString(1));
        }
        return values;
    }
}
