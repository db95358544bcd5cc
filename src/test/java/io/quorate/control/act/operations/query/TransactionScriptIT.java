package io.quorate.control.act.operations.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.binlog.ExportSelection;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.binlog.TransactionScriptCollector;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ClientPrograms;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.TransactionScript;
import io.quorate.model.gtid.OracleGtidSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The script of {@code export-transactions} either gives the same rows when the {@code mysql} client runs it, or reports
 * a conversion error. Each character of the statements here stands for one byte.
 */
class TransactionScriptIT {

    @SuppressWarnings("NullAway.Init") // set before the first test
    private static SandboxServer server;

    private final ClientPrograms programs = new ClientPrograms(server);
    private final List<RawEvent> events = new ArrayList<>();
    private OracleGtidSet gtids = OracleGtidSet.empty();

    @TempDir
    Path folder;

    @BeforeAll
    static void startServer() {
        server = TestServers.sandbox(ServerDistribution.MYSQL_8_4)
                .start(ServerSpec.of(ServerDistribution.MYSQL_8_4).with("local-infile=ON"));
        server.execute(
                "CREATE DATABASE `two  spaces`",
                "CREATE DATABASE app",
                "CREATE TABLE app.parent (id INT PRIMARY KEY)",
                "CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, data BLOB, parent INT,"
                        + " FOREIGN KEY (parent) REFERENCES app.parent (id))");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void emptyTheTable() {
        server.execute("TRUNCATE app.t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t (data) VALUES ('\u00c3\u00a4; -- \\' \"'), (RAND()), (NOW(6))",
                "SET time_zone = '+05:00'; INSERT INTO t (data) VALUES (FROM_UNIXTIME(0))",
                "SET lc_time_names = de_DE; INSERT INTO t (data) VALUES (MONTHNAME('2020-03-01'))",
                "SET auto_increment_increment = 7; INSERT INTO t (data) VALUES ('a'), ('b')",
                "SET collation_connection = utf8mb4_bin; INSERT INTO t (data) VALUES ('a' = 'A')",
                "SET NAMES latin1; INSERT INTO t (data) VALUES (CHARSET('a'))",
                "SET foreign_key_checks = 0; INSERT INTO t (data, parent) VALUES ('orphan', 1)",
                "SET sql_mode = NO_BACKSLASH_ESCAPES; INSERT INTO t (data) VALUES ('\\')",
                "INSERT INTO t (data) VALUES (CONNECTION_ID())",
                "INSERT INTO t (data) VALUES ('a') -- comment\n",
                "USE `two  spaces`;\nINSERT INTO app.t (data) VALUES (DATABASE())",
                "SET gtid_next = 'AUTOMATIC:tag'; INSERT INTO t (data) VALUES ('tagged')",
                "SET binlog_format = ROW, binlog_rows_query_log_events = ON;"
                        + " INSERT INTO t (data) VALUES (_binary'\u009f\u00e2A\u00ff\u0080\u00c3\0\r\n')"
            })
    void givesTheSameRows(String statements) throws Exception {
        log(statements);
        String expected = rows();

        List<TransactionScript> scripts = convert(events);

        assertThat(scripts)
                .singleElement()
                .satisfies(script -> assertThat(script.conversionError()).isEmpty());
        emptyTheTable();
        String script = scripts.get(0).statements().stream().collect(Collectors.joining(";\n", "", ";\n"));
        programs.run("mysql < \"$FILE\"", Files.writeString(folder.resolve("replay.sql"), script));
        assertThat(rows()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET binlog_format = MIXED; INSERT INTO t (data) VALUES (_binary'\u009f\u00e2A\u00ff\u0080\u00c3')",
                "SET NAMES latin1; INSERT INTO t (data) VALUES (CONVERT('\u00c3\u00a4' USING utf8mb4))",
                "INSERT INTO t (data) VALUES ('a\r\nb')",
                "INSERT INTO t (data) VALUES ('a\0b')",
                "LOAD DATA LOCAL INFILE 'logged.sql' INTO TABLE t FIELDS TERMINATED BY '\\0' (data)",
                "SET @a = 1; INSERT INTO t (data) VALUES (@a)",
                "XA START 'x'; INSERT INTO t (data) VALUES (1); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'",
                "SET binlog_format = ROW, binlog_transaction_compression = ON;"
                        + " INSERT INTO t (data) VALUES (REPEAT('a', 1000))",
                "SET binlog_format = ROW; CREATE TABLE selected SELECT 1",
                "DELIMITER //\nCREATE PROCEDURE p() BEGIN DO 1; DELETE FROM t; END//\nDELIMITER ;\nDO 1"
            })
    void reportsAConversionError(String statements) throws Exception {
        log(statements);

        assertNotConverted(convert(events));
    }

    @Test
    void aTransactionWithoutItsEndIsNotConverted() throws Exception {
        log("INSERT INTO t (data) VALUES ('a')");

        assertNotConverted(convert(events.subList(0, events.size() - 1)));
    }

    @Test
    void aTransactionWithAnUnknownEventIsNotConverted() throws Exception {
        log("INSERT INTO t (data) VALUES ('a')");
        byte[] header = new byte[19];
        ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).put(4, (byte) 99).putInt(9, header.length);
        events.add(events.size() - 1, new RawEvent(header, /* fileHasChecksums= */ false));

        assertNotConverted(convert(events));
    }

    private void assertNotConverted(List<TransactionScript> scripts) {
        assertThat(scripts).hasSize((int) gtids.count()).isNotEmpty().allSatisfy(script -> {
            assertThat(script.conversionError()).isPresent();
            assertThat(script.statements()).isEmpty();
        });
    }

    private void log(String statements) throws IOException, ServerException {
        try (ServerGateway gateway = MySqlFixture.operationsGateway(server.key())) {
            BinlogCoordinates start = gateway.probe().binaryLog().coordinates();
            OracleGtidSet before = executed();
            Path file = Files.writeString(
                    folder.resolve("logged.sql"),
                    "SET NAMES utf8mb4, binlog_format = STATEMENT;\n" + statements + ";\n",
                    StandardCharsets.ISO_8859_1);
            programs.run("mysql --binary-mode --comments --local-infile app < \"$FILE\"", file);
            gtids = executed().subtract(before);
            gateway.binaryLogs().replay(start, events::add);
        }
    }

    private List<TransactionScript> convert(List<RawEvent> stream) {
        TransactionScriptCollector collector =
                new TransactionScriptCollector(ExportSelection.of(gtids, OracleGtidSet.empty()), "binlog.000001", 10);
        stream.forEach(collector::accept);
        return collector.scripts();
    }

    private static OracleGtidSet executed() {
        return OracleGtidSet.parse(server.queryOne("SELECT @@gtid_executed").orElseThrow());
    }

    private static String rows() {
        return server.queryOne("SELECT GROUP_CONCAT(id, ':', HEX(data) ORDER BY id) FROM app.t")
                .orElseThrow();
    }
}
