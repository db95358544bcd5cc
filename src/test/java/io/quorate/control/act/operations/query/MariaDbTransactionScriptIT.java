package io.quorate.control.act.operations.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.binlog.ExportSelection;
import io.quorate.adapters.mysql.binlog.TransactionScriptCollector;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.run.ErrantExport;
import io.quorate.control.act.operations.run.ErrantExport.ScriptPosition;
import io.quorate.demo.sandbox.ClientPrograms;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Instance;
import io.quorate.model.TransactionScript;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** As {@link TransactionScriptIT}, with MariaDB's events and client. */
class MariaDbTransactionScriptIT {

    @SuppressWarnings("NullAway.Init") // set before the first test
    private static SandboxServer server;

    private final ClientPrograms programs = new ClientPrograms(server);

    @TempDir
    Path folder;

    @BeforeAll
    static void startServer() {
        server = TestServers.sandbox(ServerDistribution.MARIADB_11_8)
                .start(ServerSpec.of(ServerDistribution.MARIADB_11_8));
        server.execute(
                "CREATE DATABASE app",
                "SET GLOBAL log_bin_compress_min_len = 10, slave_connections_needed_for_purge = 0");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void resetTheTables() {
        server.execute(
                "SET GLOBAL log_bin_compress = OFF",
                "DROP TABLE IF EXISTS app.made",
                "CREATE OR REPLACE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, data BLOB CHECK (data <> 'bad'))");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t (data) VALUES ('\u00e4; -- \\' \"'), (RAND()), (NOW(6))",
                "SET NAMES utf8mb4 COLLATE utf8mb4_uca1400_as_cs; INSERT INTO t (data) VALUES ('\u00e4'), ('a' = 'A')",
                "SET NAMES utf8mb4 COLLATE utf8mb4_nopad_bin; INSERT INTO t (data) VALUES ('\u00e4'), ('a' = 'a ')",
                "SET sql_mode = 'ORACLE,EMPTY_STRING_IS_NULL'; INSERT INTO t (data) VALUES ('a' || 'b'), ('')",
                "SET check_constraint_checks = 0; INSERT INTO t (data) VALUES ('bad')",
                "SET explicit_defaults_for_timestamp = 0; CREATE TABLE made (at TIMESTAMP)",
                "SET explicit_defaults_for_timestamp = 1; CREATE TABLE made (at TIMESTAMP)",
                "SET GLOBAL log_bin_compress = ON; INSERT INTO t (data) VALUES ('a compressed statement')",
                "SET GLOBAL log_bin_compress = ON, SESSION binlog_format = ROW; INSERT INTO t (data) VALUES (REPEAT('a', 99))",
                "SET binlog_format = ROW; CREATE TABLE made SELECT 1 AS a; INSERT INTO t (data) VALUES (1)",
                "SET binlog_format = ROW, gtid_domain_id = 7; BEGIN; INSERT INTO t (data) VALUES (UUID()), ('b');"
                        + " UPDATE t SET data = 'c\n' WHERE id = 2; INSERT INTO t (data) VALUES ('d'); DELETE FROM t WHERE id = 3; COMMIT"
            })
    void givesTheSameRows(String statements) throws Exception {
        List<TransactionScript> scripts = log(statements);
        String expected = contents();

        assertThat(scripts)
                .isNotEmpty()
                .allSatisfy(script -> assertThat(script.conversionError()).isEmpty());
        resetTheTables();
        String script = scripts.stream()
                .flatMap(each -> each.statements().stream())
                .collect(Collectors.joining(";\n", "", ";\n"));
        programs.run("mariadb < \"$FILE\"", Files.writeString(folder.resolve("replay.sql"), script));
        assertThat(contents()).isEqualTo(expected);
    }

    @Test
    void neitherPartOfAnXaTransactionIsConverted() throws Exception {
        assertThat(log("XA START 'x'; INSERT INTO t (data) VALUES (1); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'"))
                .hasSize(2)
                .allSatisfy(script -> {
                    assertThat(script.conversionError()).isPresent();
                    assertThat(script.statements()).isEmpty();
                });
    }

    @Test
    void purgedTransactionsAreInTheTotal() throws Exception {
        try (ServerGateway gateway = MySqlFixture.operationsGateway(server.key())) {
            GtidSet before = gateway.probe().executedGtids().orElseThrow();
            server.execute(
                    "INSERT INTO app.t (data) VALUES (1)", "FLUSH BINARY LOGS", "INSERT INTO app.t (data) VALUES (2)");
            Instance after = gateway.probe();
            await().until(() -> {
                server.execute("PURGE BINARY LOGS TO '"
                        + after.binaryLog().coordinates().file() + "'");
                return gateway.binaryLogs().list().size() == 1;
            });

            GtidSet own = UnreplicatedTransactions.of(after.executedGtids().orElseThrow(), before);
            assertThat(new ErrantExport(server.key(), gateway.binaryLogs())
                            .locate(own, before)
                            .total())
                    .isEqualTo(2);
        }
    }

    private List<TransactionScript> log(String statements) throws IOException, ServerException {
        try (ServerGateway gateway = MySqlFixture.operationsGateway(server.key())) {
            GtidSet before = gateway.probe().executedGtids().orElseThrow();
            Path file = Files.writeString(
                    folder.resolve("logged.sql"),
                    "SET NAMES utf8mb4, binlog_format = STATEMENT;\n" + statements + ";\n");
            programs.run("mariadb app < \"$FILE\"", file);
            GtidSet own =
                    UnreplicatedTransactions.of(gateway.probe().executedGtids().orElseThrow(), before);

            ScriptPosition start = new ErrantExport(server.key(), gateway.binaryLogs()).locate(own, before);
            TransactionScriptCollector collector = new TransactionScriptCollector(
                    ExportSelection.of(own, before), start.coordinates().file(), 10);
            gateway.binaryLogs().replay(start.coordinates(), collector::accept);
            assertThat(collector.scripts()).hasSize((int) start.total());
            return collector.scripts();
        }
    }

    private static String contents() {
        return server.queryOne(
                        "SELECT CONCAT_WS(' ', (SELECT GROUP_CONCAT(id, ':', IFNULL(HEX(data), 'null') ORDER BY id) FROM app.t),"
                                + " (SELECT GROUP_CONCAT(column_name, is_nullable, extra) FROM information_schema.columns"
                                + " WHERE table_schema = 'app' AND table_name = 'made'))")
                .orElseThrow();
    }
}
