package io.quorate.adapters.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadOnlySqlTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SHOW REPLICA STATUS",
                "SELECT CONCAT_WS(';', 1, 2)",
                " select 'a;b', \"it's\", `x;y`;",
                "/* lag */ (SELECT 1) UNION (SELECT 2)",
                "-- it's lag\nSELECT 1",
                "WITH t AS (SELECT 1) SELECT * FROM t",
                "SET SESSION default_master_connection = 'global'",
                "SET SESSION max_execution_time = 5000",
                "SET SESSION max_statement_time = 5",
                "SET @master_binlog_checksum = 'NONE'"
            })
    void allowsReads(String sql) {
        assertThat(ReadOnlySql.allows(sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "STOP REPLICA IO_THREAD",
                "SET GLOBAL read_only = 1",
                "SET @@global.read_only = 1",
                "SET @a = 1, GLOBAL read_only = 1",
                "SELECT 1; KILL 7",
                "SELECT ';'; KILL 7",
                "SELECT \"'\"; KILL 7",
                "SELECT 1 /* ' */; KILL 7",
                "SELECT 1 -- '\n; KILL 7",
                "SELECT '\\''; KILL 7",
                "drop view if exists `_pseudo_gtid_`.`x`",
                "/*!80000 FLUSH LOGS */",
                "SELECT 1 INTO OUTFILE 'x'",
                "SELECT 1 into dumpfile 'x'",
                "CALL p()",
                "WITH t AS (SELECT 1) DELETE FROM u",
                "SET SESSION GTID_NEXT = 'x'",
                "SET SESSION TRANSACTION READ WRITE"
            })
    void refusesEverythingElse(String sql) {
        assertThat(ReadOnlySql.allows(sql)).isFalse();
    }
}
