package io.quorate.adapters.mysql.rewind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversal.TableEffect;
import io.quorate.model.rewind.Reversibility;
import io.quorate.model.rewind.SchemaSurvey;
import io.quorate.model.rewind.SchemaSurvey.Obstacle;
import io.quorate.model.rewind.SchemaSurvey.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a rewind undoes and refuses, and how it continues after an interruption, on real servers. */
@ParameterizedClass
@MethodSource("io.quorate.adapters.mysql.rewind.RewindPropertyIT#versions")
@SuppressWarnings("NullAway") // JUnit sets the fields.
class RewindObstaclesIT {

    private static RewoundServer server;

    @Parameter
    ServerDistribution distribution;

    private Rewinding.Writer rewinding;
    private GtidSet common;

    @BeforeParameterizedClassInvocation
    static void start(ServerDistribution distribution) throws Exception {
        server = new RewoundServer(distribution);
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    @BeforeEach
    void createTables() throws Exception {
        server.reset();
        server.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, note LONGTEXT, doc JSON)",
                "INSERT INTO t VALUES (1, 1, 'secret', '{\"a\": \"a long enough text\", \"b\": 1}'), (2, 2, 'two', NULL)",
                "CREATE TABLE child (id INT PRIMARY KEY, u INT, FOREIGN KEY (u) REFERENCES t (u)"
                        + " ON UPDATE CASCADE ON DELETE SET NULL)",
                "INSERT INTO child VALUES (1, 1)",
                "CREATE TABLE only_unique (id INT NOT NULL UNIQUE, note TEXT)",
                "CREATE TABLE keyless (n INT, note TEXT, doc JSON)",
                "INSERT INTO keyless (n, note) VALUES (1, 'a'), (1, 'a'), (1, 'A'), (1, 'a ')",
                "CREATE TRIGGER note AFTER INSERT ON only_unique FOR EACH ROW INSERT INTO keyless (n, note) VALUES (1, 'a')",
                "CREATE TABLE old (id INT PRIMARY KEY) ENGINE = MyISAM",
                "CREATE TABLE plain (id INT PRIMARY KEY, u INT UNIQUE)",
                "INSERT INTO plain VALUES (1, 1), (2, 2)");
        rewinding = server.gateway.rewinding();
        common = server.executed();
    }

    private void run(String script) throws Exception {
        server.execute(script.split("; "));
    }

    private void assertRefused(Code code) throws Exception {
        Map<String, List<String>> rows = server.checksums();
        GtidSet executed = server.executed();

        Irreversible obstacle = server.rewindTo(common).orElseThrow();

        assertThat(obstacle.code()).as(obstacle.reason()).isEqualTo(code);
        assertThat(obstacle.reason()).doesNotContain("secret");
        assertThat(server.checksums()).isEqualTo(rows);
        assertThat(server.executed()).isEqualTo(executed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            STATEMENT | CREATE TABLE secret (id INT PRIMARY KEY)
            STATEMENT | INSERT INTO plain VALUES (3, 3); TRUNCATE plain
            STATEMENT | SET binlog_format = STATEMENT; UPDATE t SET note = 'secret 2'; SET binlog_format = ROW
            XA | XA START 'x'; INSERT INTO plain VALUES (3, 3); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'
            PARTIAL_IMAGE | SET binlog_row_image = MINIMAL; UPDATE plain SET u = 9 WHERE id = 1; SET binlog_row_image = FULL
            PARTIAL_IMAGE | SET binlog_row_image = NOBLOB; UPDATE t SET id = 9 WHERE id = 2; SET binlog_row_image = FULL
            ROW_DIFFERS | UPDATE keyless SET n = 2; SET sql_log_bin = 0; DELETE FROM keyless LIMIT 1; SET sql_log_bin = 1
            TABLE | INSERT INTO old VALUES (1)
            TABLE | INSERT INTO mysql.time_zone_name VALUES (UUID(), 1)
            TABLE | INSERT INTO plain VALUES (3, 3); SET sql_log_bin = 0; ALTER TABLE plain ADD x INT; SET sql_log_bin = 1
            TABLE | INSERT INTO plain VALUES (3, 3); SET sql_log_bin = 0; ALTER TABLE plain MODIFY u TEXT(9), DROP KEY u; SET sql_log_bin = 1
            ROW_DIFFERS | UPDATE t SET note = 'a'; SET sql_log_bin = 0; UPDATE t SET note = 'A'; SET sql_log_bin = 1
            ROW_DIFFERS | DELETE FROM plain; SET sql_log_bin = 0; INSERT INTO plain VALUES (1, 5); SET sql_log_bin = 1
            ROW_DIFFERS | UPDATE t SET note = 'a'; SET sql_log_bin = 0; UPDATE t SET note = 'b'; SET sql_log_bin = 1; UPDATE t SET note = 'c'
            REJECTED | UPDATE t SET note = 'a'; DELETE FROM plain WHERE id = 1; SET sql_log_bin = 0; INSERT INTO plain VALUES (7, 1); SET sql_log_bin = 1
            TOO_LARGE | UPDATE t SET note = REPEAT('x', 9000000)
            TOO_LARGE | INSERT INTO plain WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 142) SELECT 1000 * a.i + b.i, NULL FROM n a, n b
            """)
    void refusesWithoutAChange(Code code, String script) throws Exception {
        run(script);

        assertRefused(code);
    }

    private void assertRewinds(String script) throws Exception {
        Map<String, List<String>> rows = server.checksums();
        run(script);

        assertThat(server.rewindTo(common)).isEmpty();

        assertThat(server.checksums()).isEqualTo(rows);
        assertThat(server.executed()).isEqualTo(common);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO only_unique VALUES (1, 'x'), (2, 'x'); UPDATE only_unique SET id = 3 WHERE id = 1",
                "INSERT INTO keyless (n, note) VALUES (1, 'a'), (1, 'A'), (NULL, NULL)",
                "DELETE FROM keyless LIMIT 1",
                "UPDATE keyless SET note = 'A'",
                "INSERT INTO t (id, note) VALUES (3, REPEAT('x', 10000000))",
                "INSERT INTO t (id, note) VALUES (3, REPEAT('x', 15000000))",
                "SET GLOBAL binlog_checksum = NONE; DELETE FROM plain; SET GLOBAL binlog_checksum = CRC32; DELETE FROM keyless",
                "DELETE FROM t WHERE id = 2",
                "UPDATE t SET u = 7 WHERE id = 2",
                "INSERT INTO t (id) VALUES (3); DELETE FROM t WHERE id = 3; DELETE FROM child"
            })
    void rewindsExactly(String script) throws Exception {
        assertRewinds(script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM t WHERE id = 1",
                "UPDATE t SET u = 7 WHERE id = 1",
                "UPDATE t SET u = 7 WHERE id = 1; DELETE FROM child",
                "UPDATE t SET u = 7 WHERE id = 1; UPDATE t SET u = 8 WHERE id = 1",
                "REPLACE INTO t VALUES (1, 1, 'new', NULL)"
            })
    void aCascadeIsUndoneOnlyIfTheLogHasItsRows(String script) throws Exception {
        if (server.logsCascades()) {
            assertRewinds(script);
        } else {
            run(script);
            assertRefused(Code.CASCADE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO keyless (n, note) VALUES (1, 'a')", "DELETE FROM keyless LIMIT 1"})
    void oneOfSeveralEqualRowsIsUndoneOnlyOnce(String script) throws Exception {
        Map<String, List<String>> rows = server.checksums();
        run(script);
        Reversal first = (Reversal) server.assess(common);
        assertThat(rewinding.undo(first, TestPermits.CLEAR)).isEmpty();

        Reversal second = (Reversal) server.assess(common);
        assertThat(rewinding.undo(second.withTarget(first.target()), TestPermits.CLEAR))
                .isEmpty();

        assertThat(second.target().keylessBalance()).isNotEqualTo(first.target().keylessBalance());
        assertThat(server.checksums()).isEqualTo(rows);
    }

    @Test
    void refusesALongSearchInATableWithoutAKey() throws Exception {
        run("INSERT INTO keyless (n) WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 125)"
                + " SELECT 1000 * a.i + b.i FROM s a, s b");

        assertRefused(Code.TOO_LARGE);
    }

    @Test
    void aSurveyNamesWhatWouldNeedACopy() throws Exception {
        run("CREATE VIEW seen AS SELECT * FROM keyless; CREATE TABLE nullable (id INT UNIQUE)");
        List<Obstacle> expected = new ArrayList<>(List.of(new Obstacle("app.old", Reason.ENGINE_WITH_DATA)));
        if (!server.logsCascades()) {
            expected.add(new Obstacle("app.t", Reason.CASCADE));
        }
        if (server.isMariaDb()) {
            run(
                    "CREATE TABLE a (id INT PRIMARY KEY, note TEXT UNIQUE); CREATE TABLE b (id INT PRIMARY KEY, note TEXT COMPRESSED);"
                            + " CREATE TABLE c (id INT PRIMARY KEY) WITH SYSTEM VERSIONING; CREATE SEQUENCE d");
            expected.addAll(List.of(
                    new Obstacle("app.a", Reason.COLUMN),
                    new Obstacle("app.b", Reason.COLUMN),
                    new Obstacle("app.c", Reason.TABLE_TYPE),
                    new Obstacle("app.d", Reason.TABLE_TYPE)));
        } else {
            run("SET GLOBAL binlog_row_value_options = PARTIAL_JSON");
            expected.add(new Obstacle("app.keyless", Reason.PARTIAL_JSON));
        }
        try {
            SchemaSurvey survey = server.gateway.schemas().survey().orElseThrow();

            assertThat(survey.obstacles()).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(survey.tablesWithoutKey()).containsExactly("app.keyless", "app.nullable");
            assertThat(survey.lacksClonePrivileges())
                    .isEqualTo(!server.isMariaDb() && server.server.version() >= 80_017);
        } finally {
            server.gateway.close();
            run(server.isMariaDb() ? "DO 1" : "SET GLOBAL binlog_row_value_options = ''");
        }
    }

    @Test
    @Tag("long")
    void aSurveySkipsVeryManyTables() throws Exception {
        for (int i = 0; i < SchemaSurvey.MAX_TABLES; i++) {
            run("CREATE VIEW v" + i + " AS SELECT 1");
        }

        SchemaSurvey survey = server.gateway.schemas().survey().orElseThrow();

        server.gateway.close();
        assertThat(survey.hasTooManyTables()).isTrue();
        assertThat(survey.tablesWithoutKey()).isEmpty();
    }

    /** The cases for the running server's flavour and version. */
    static List<Named<ThrowingConsumer<RewindObstaclesIT>>> features() {
        if (server.isMariaDb()) {
            return List.of(
                    mariaDbCase(Code.TABLE, "note TEXT) WITH SYSTEM VERSIONING", "log_bin_compress = 0"),
                    mariaDbCase(Code.TABLE, "note TEXT UNIQUE)", "log_bin_compress = 0"),
                    mariaDbCase(Code.COLUMN_TYPE, "note TEXT COMPRESSED)", "log_bin_compress = 0"),
                    Named.of(
                            "compressed events",
                            test -> test.assertRewinds("SET GLOBAL log_bin_compress = 1;"
                                    + " UPDATE t SET note = REPEAT('x', 999); SET GLOBAL log_bin_compress = 0")),
                    mariaDbCase(Code.SERVER, "note TEXT)", "slave_run_triggers_for_rbr = YES"));
        }
        List<Named<ThrowingConsumer<RewindObstaclesIT>>> cases = new ArrayList<>();
        cases.add(Named.of("a partial JSON update", test -> test.assertRewinds(partialUpdate("t"))));
        cases.add(Named.of("a partial JSON update without a key", RewindObstaclesIT::assertPartialJsonRefused));
        if (server.server.version() >= 80_016) {
            cases.add(Named.of("a partial revoke", RewindObstaclesIT::assertHiddenSchemaRefused));
        }
        if (server.server.version() >= 80_020) {
            cases.add(Named.of(
                    "a compressed transaction",
                    test -> test.assertRewinds("SET binlog_transaction_compression = 1;"
                            + " UPDATE t SET note = REPEAT('x', 999); SET binlog_transaction_compression = 0")));
        }
        return List.copyOf(cases);
    }

    @ParameterizedTest
    @MethodSource("features")
    void handlesTheFeaturesOfOneFlavour(ThrowingConsumer<RewindObstaclesIT> check) throws Throwable {
        check.accept(this);
    }

    private static Named<ThrowingConsumer<RewindObstaclesIT>> mariaDbCase(
            Code code, String restOfDefinition, String setting) {
        return Named.of(restOfDefinition + ", " + setting, test -> {
            test.run("CREATE TABLE special (id INT PRIMARY KEY, " + restOfDefinition);
            test.common = server.executed();
            test.run("SET GLOBAL " + setting + "; INSERT INTO special VALUES (1, REPEAT('x', 999))");
            try {
                test.assertRefused(code);
            } finally {
                test.run("SET GLOBAL log_bin_compress = 0, GLOBAL slave_run_triggers_for_rbr = NO");
            }
        });
    }

    private static String partialUpdate(String table) {
        return "SET binlog_row_value_options = PARTIAL_JSON; UPDATE " + table + " SET doc = JSON_SET(doc, '$.b', 2);"
                + " SET binlog_row_value_options = ''";
    }

    private void assertPartialJsonRefused() throws Exception {
        run("INSERT INTO keyless (doc) SELECT doc FROM t; " + partialUpdate("keyless"));
        assertRefused(Code.PARTIAL_JSON);
    }

    private void assertHiddenSchemaRefused() throws Exception {
        run("INSERT INTO plain VALUES (3, 3); SET GLOBAL partial_revokes = 1");
        changeGrants("REVOKE SELECT ON other.* FROM");
        try {
            assertRefused(Code.PRIVILEGE);
        } finally {
            changeGrants("GRANT SELECT ON other.* TO");
            run("SET GLOBAL partial_revokes = 0");
        }
    }

    @Test
    void refusesIfATransactionThatMustStayFollows() throws Exception {
        run("INSERT INTO plain VALUES (3, 3)");
        GtidSet errant = server.executed();
        run(
                server.isMariaDb()
                        ? "SET gtid_domain_id = 5; INSERT INTO plain VALUES (4, 4); SET gtid_domain_id = 0"
                        : "INSERT INTO plain VALUES (4, 4)");
        common = common.union(server.executed().subtract(errant));

        assertRefused(Code.NOT_AT_END);
    }

    @Test
    void refusesIfAnErrantTransactionIsPurged() throws Exception {
        run("INSERT INTO plain VALUES (3, 3); FLUSH LOCAL BINARY LOGS; INSERT INTO plain VALUES (4, 4)");
        if (server.server.version() >= 110_400) {
            run("SET GLOBAL slave_connections_needed_for_purge = 0");
        }
        String current = server.gateway.readBinlogEnd().orElseThrow().file();
        await().until(() -> {
            run("FLUSH LOCAL ENGINE LOGS; PURGE BINARY LOGS TO '" + current + "'");
            return server.column("SHOW BINARY LOGS").size() == 1;
        });

        assertRefused(Code.NOT_IN_LOG);
    }

    @Test
    void refusesWithoutThePrivilegeToReadRows() throws Exception {
        run("INSERT INTO plain VALUES (3, 3)");
        assertThat(server.gateway.probe().impairments().lacksRewindPrivileges()).isFalse();
        changeGrants("REVOKE SELECT ON *.* FROM");
        try {
            assertThat(server.gateway.probe().impairments().lacksRewindPrivileges())
                    .isTrue();
            assertRefused(Code.PRIVILEGE);
        } finally {
            changeGrants("GRANT SELECT ON *.* TO");
        }
    }

    private void changeGrants(String statement) throws Exception {
        for (String account : server.topologyAccounts()) {
            run("SET GLOBAL read_only = 0; SET sql_log_bin = 0; " + statement + " " + account
                    + "; SET sql_log_bin = 1");
        }
        server.gateway.close();
    }

    @Test
    void aHintSparesTheEarlierPartOfTheFile() throws Exception {
        run("UPDATE t SET note = REPEAT('x', 2000000) WHERE id = 2");
        common = server.executed();
        Optional<BinlogCoordinates> hint = server.gateway.readBinlogEnd();
        run("INSERT INTO plain VALUES (3, 3)");
        Reversibility expected = server.assess(common);
        long before = bytesSent();

        assertThat(server.assess(common, hint)).isInstanceOf(Reversal.class).isEqualTo(expected);

        assertThat(bytesSent() - before).isLessThan(1_000_000);
        assertThat(server.assess(common, Optional.of(BinlogCoordinates.binary("other.000001", 4))))
                .isEqualTo(expected);
    }

    private long bytesSent() throws Exception {
        return Long.parseLong(server.server
                .queryColumn("SHOW GLOBAL STATUS LIKE 'Bytes_sent'", "Value")
                .orElseThrow());
    }

    @Test
    void onlyAStartMarksItsFile() throws Exception {
        server.crash();
        String first = server.gateway.readBinlogEnd().orElseThrow().file();
        run("FLUSH LOCAL BINARY LOGS");
        String second = server.gateway.readBinlogEnd().orElseThrow().file();

        assertThat(server.gateway.binaryLogs().isBegunByStart(first)).isTrue();
        assertThat(server.gateway.binaryLogs().isBegunByStart(second)).isFalse();
    }

    @Test
    void showsTheNetEffectOnEachRow() throws Exception {
        run(
                "UPDATE t SET note = 'zwei' WHERE id = 2; UPDATE t SET note = 'två' WHERE id = 2; DELETE FROM plain WHERE id = 1;"
                        + " INSERT INTO plain VALUES (3, NULL), (4, 4); DELETE FROM plain WHERE id = 4");

        assertThat(((Reversal) server.assess(common)).tables())
                .containsExactly(
                        new TableEffect(
                                "app.t", 0, 0, 1, List.of("change (id=2) from (note='två') back to (note='two')")),
                        new TableEffect("app.plain", 1, 1, 0, List.of("restore (id=1, u=1)", "delete (id=3, u=NULL)")));
    }

    @Test
    void rewindsTheLargestAllowedChange() throws Exception {
        Map<String, List<String>> rows = server.checksums();
        run("INSERT INTO t (id, note) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)"
                + " SELECT 1000 * a.i + b.i, REPEAT('x', 700) FROM n a, n b WHERE a.i <= 100");

        assertThat(server.rewindTo(common)).isEmpty();

        assertThat(server.checksums()).isEqualTo(rows);
    }

    @Test
    void aWriteAfterTheCheckStopsTheUndoAndTheReset() throws Exception {
        run("INSERT INTO plain VALUES (3, 3)");
        Reversal reversal = (Reversal) server.assess(common);
        run("SET GLOBAL read_only = 0; INSERT INTO plain VALUES (4, 4)");
        GtidSet executed = server.executed();

        assertThat(rewinding.undo(reversal, TestPermits.CLEAR))
                .map(Irreversible::code)
                .contains(Code.CHANGED);
        assertThatThrownBy(() -> rewinding.resetBinaryLogs(reversal)).isInstanceOf(ServerException.class);
        assertThat(rewinding.restoreGtids(reversal.target())).isFalse();

        assertThat(server.column("SELECT id FROM plain ORDER BY 1")).containsExactly("1", "2", "3", "4");
        assertThat(server.executed()).isEqualTo(executed);
    }

    /** The sandbox's servers do not sync their commits, so this also needs the flushes. */
    @Test
    void everyStepSurvivesACrashAndMayBeRepeated() throws Exception {
        Map<String, List<String>> rows = server.checksums();
        run(
                "UPDATE plain SET u = u + 10; DELETE FROM plain WHERE id = 1; INSERT INTO plain VALUES (3, 1); FLUSH LOCAL LOGS");
        server.crash();
        Reversal reversal = (Reversal) server.assess(common);
        assertThat(reversal.isUndone()).isFalse();

        assertThat(rewinding.undo(reversal, TestPermits.CLEAR)).isEmpty();
        server.crash();
        assertThat(((Reversal) server.assess(common)).isUndone()).isTrue();
        assertThat(rewinding.undo(reversal, TestPermits.CLEAR)).isEmpty();

        rewinding.resetBinaryLogs(reversal);
        server.crash();
        assertThat(rewinding.restoreGtids(reversal.target())).isTrue();
        server.crash();
        assertThat(rewinding.restoreGtids(reversal.target())).isTrue();

        assertThat(server.checksums()).isEqualTo(rows);
        assertThat(server.executed()).isEqualTo(common);
    }

    @Test
    void aServerThatSomeoneElseHasResetGetsNoGtids() throws Exception {
        run("INSERT INTO plain VALUES (3, 3)");
        Reversal reversal = (Reversal) server.assess(common);
        server.gateway.history().reset();

        assertThat(rewinding.restoreGtids(reversal.target())).isFalse();

        assertThat(server.gateway.binaryLogs().list()).hasSize(1);
        if (server.isMariaDb()) {
            run("SET GLOBAL gtid_slave_pos = ''");
        }
    }
}
