package io.quorate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.jdbc.SqlEffect.Dependency;
import io.quorate.jdbc.SqlEffect.Kind;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlEffectTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            NEUTRAL        | SELECT 1
            NEUTRAL        | /* ping */ select @@version
            READ           | (SELECT a FROM t) UNION (SELECT a FROM u)
            READ           | select temporary, identity, warnings, get_lock from t for update;
            READ           | SELECT f()
            READ           | SELECT * FROM t WHERE mail = 'a@b; GET_LOCK(' AND `@c` = "it\\"s @d" -- @e
            READ           | SELECT * FROM t /*+ SET_VAR(x=1) QB_NAME(@q) */ # @x
            READ           | WITH c AS (SELECT 1) SELECT * FROM c
            READ           | SHOW GRANTS FOR 'a'@'b'
            WRITE          | WITH c AS (SELECT 1) DELETE FROM t
            WRITE          | insert into t values (1); -- end
            WRITE          | SELECT NEXT VALUE FOR s
            WRITE          | select nextval(s)
            WRITE          | UPDATE s SET id = LAST_INSERT_ID(id + 1)
            WRITE          | ROLLBACK WORK TO SAVEPOINT a
            OTHER          | INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)
            OTHER          | CREATE TABLE temporary (a INT)
            OTHER          | CREATE TABLE t (temporary INT)
            OTHER          | SELECT 1 INTO OUTFILE 'f'
            BEGIN          | begin work
            BEGIN          | START TRANSACTION READ ONLY
            OPTIONS        | SET @@transaction_read_only = 1
            AUTOCOMMIT_OFF | SET `autocommit`=0
            COMMIT         | COMMIT AND CHAIN
            OTHER          | SET @@global.max_connections = 10
            WRITE          | SET STATEMENT max_statement_time = 1 FOR DELETE FROM t
            OPTIONS        | SET TRANSACTION ISOLATION LEVEL SERIALIZABLE
            COMMIT         | Commit
            ROLLBACK       | ROLLBACK WORK
            AUTOCOMMIT_OFF | SET @@session.autocommit := 0
            AUTOCOMMIT_ON  | set autocommit=ON
            SETTING        | SET NAMES utf8mb4 COLLATE utf8mb4_bin
            SETTING        | /*!40101 SET time_zone = '+00:00', @@session.sql_mode = 'ANSI' */
            SETTING        | SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED
            SETTING        | USE `a;b`
            """)
    void statementsThatCanMove(Kind kind, String sql) {
        assertThat(effectOf(sql).kind()).isEqualTo(kind);
        assertThat(effectOf(sql).pins()).isEmpty();
        assertThat(effectOf(sql).reads()).isEmpty();
    }

    private static SqlEffect effectOf(String sql) {
        return SqlAnalysis.of(sql, /* movesAfterCall= */ false, /* hasBackslashEscapes= */ true);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            @`a b`             | SET@`A b` = 1
            @`a.b`,@`c`        | SELECT a, b INTO @a.b, @c FROM t
            @`a`               | SELECT 1--1, @a := @b
            @`a`               | CALL p(@a)
            @@sql_mode         | SET sql_mode = CONCAT(@@sql_mode, ',ANSI')
            @@sort_buffer_size | SET sort_buffer_size = @@join_buffer_size
            @@time_zone        | SET autocommit = 0, LOCAL time_zone = ?
            DATABASE()         | SELECT 1; DROP SCHEMA a
            """)
    void theValuesToReadAfterwards(String names, String sql) {
        assertThat(effectOf(sql).changes()).containsExactly(names.split(","));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create temporary table t (a int)",
                "CREATE OR REPLACE TEMPORARY TABLE t (a INT)",
                "/*!50000 CREATE*/ /*M!100100 TEMPORARY */ TABLE t (a INT)",
                "SELECT get_lock ('a', 1)",
                "SELECT `GET_LOCK`('a', 1)",
                "DO GET_LOCK('a', 1)",
                "SET insert_id = 5",
                "SET gtid_next = 'AUTOMATIC'",
                "BEGIN NOT ATOMIC DELETE FROM t; END",
                "LOCK TABLES t WRITE",
                "XA START 'a'",
                "PREPARE s FROM 'SELECT 1'",
                "{call p(?)}",
                "{? = call f()}",
                "FROBNICATE"
            })
    void statementsThatLeaveStateAreNeverRepeatedFreely(String sql) {
        SqlEffect effect = effectOf(sql);

        assertThat(effect.pins()).isNotEmpty();
        assertThat(effect.kind()).isIn(Kind.READ, Kind.WRITE, Kind.OTHER);
    }

    @Test
    void aDeclaredProcedureLeavesNoStateButMayCommit() {
        assertThat(SqlAnalysis.of("CALL p()", /* movesAfterCall= */ true, /* hasBackslashEscapes= */ true))
                .isEqualTo(SqlEffect.of(Kind.OTHER));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INSERT_ID      | SELECT LAST_INSERT_ID()
            INSERT_ID      | INSERT INTO child VALUES (last_insert_id ( ))
            INSERT_ID      | SELECT @@identity
            INSERT_ID      | SELECT @@session.identity
            INSERT_ID      | SELECT @@session.last_insert_id
            SEQUENCE_VALUE | SELECT PREVIOUS VALUE FOR s
            SEQUENCE_VALUE | SELECT s.currval
            LAST_STATEMENT | SELECT FOUND_ROWS()
            LAST_STATEMENT | SELECT @@warning_count
            LAST_STATEMENT | SHOW COUNT(*) WARNINGS
            NONE           | SELECT t.identity, t.row_count, t.last_insert_id FROM t
            NONE           | INSERT INTO errors (a) VALUES (1)
            NONE           | INSERT INTO identity (a) VALUES (1)
            """)
    void statementsThatAskForAnEarlierResult(Dependency dependency, String sql) {
        assertThat(effectOf(sql).dependency()).isEqualTo(dependency);
    }

    @Test
    void aListOfStatementsKeepsOnlyTheDependenciesThatItCannotMeetItself() {
        assertThat(effectOf("INSERT INTO t VALUES (); SELECT LAST_INSERT_ID()").dependency())
                .isEqualTo(Dependency.NONE);
        assertThat(effectOf("SELECT a FROM t; SELECT LAST_INSERT_ID()").dependency())
                .isEqualTo(Dependency.INSERT_ID);
    }

    @Test
    void anyTextHasAnEffect() {
        List<String> pieces = List.of(
                "'",
                "\"",
                "`",
                "\\",
                "/*",
                "*/",
                "/*!",
                "--",
                " ",
                "\n",
                "#",
                ";",
                "@",
                "@@",
                "(",
                ".",
                "SET",
                "CREATE",
                "BEGIN",
                "VALUE",
                "LAST_INSERT_ID",
                "é",
                "1");
        Random random = new Random(TestSeed.get());
        for (int i = 0; i < 20_000; i++) {
            StringBuilder sql = new StringBuilder();
            random.ints(random.nextInt(7), 0, pieces.size()).forEach(piece -> sql.append(pieces.get(piece)));
            assertThat(effectOf(sql.toString()).kind()).as("%s", sql).isNotNull();
        }
    }
}
