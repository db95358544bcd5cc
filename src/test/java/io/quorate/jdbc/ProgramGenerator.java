package io.quorate.jdbc;

import io.quorate.jdbc.Program.Role;
import io.quorate.jdbc.Program.Step;
import java.sql.CallableStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Makes the {@link Program} of a seed. Each draws on a few topics, so that their steps meet often. */
final class ProgramGenerator {

    @FunctionalInterface
    private interface Action {
        void on(ProgramRun run) throws SQLException;
    }

    private static final String INSERT = "INSERT INTO t (n) VALUES (?)";
    private static final String SESSION =
            "SELECT DATABASE(), @@autocommit, @@time_zone, @@sql_mode, @@collation_connection, @@character_set_results,"
                    + " @@group_concat_max_len, @@foreign_key_checks, @@max_sort_length, @@long_query_time, @@timestamp = 1000";
    private static final String VARIABLES =
            "SELECT HEX(@x), @x / 3, IF(@x IS NULL, '', COLLATION(@x)), @y, @`odd name`";

    private final Random random;
    private final boolean isMovable;
    private final boolean prefersSetCatalog;
    private final boolean usesReplicas;
    private final boolean movesAfterCall;
    private final List<Step> steps = new ArrayList<>();

    private ProgramGenerator(long seed) {
        // The first numbers of neighbouring seeds are alike.
        random = new Random(new Random(seed).nextLong());
        usesReplicas = random.nextInt(5) == 0;
        movesAfterCall = random.nextBoolean();
        prefersSetCatalog = random.nextBoolean();
        isMovable = random.nextInt(3) == 0;
    }

    static Program of(long seed) {
        return new ProgramGenerator(seed).generate();
    }

    private Program generate() {
        List<Runnable> all = new ArrayList<>(List.of(
                this::boundary,
                this::boundary,
                this::savepoint,
                this::catalog,
                this::setting,
                this::prepared,
                this::batch,
                this::error,
                this::readOnly));
        if (!isMovable) {
            all.addAll(List.of(
                    this::variable,
                    this::variable,
                    this::routine,
                    this::unmovable,
                    this::earlierResult,
                    this::unusual));
        }
        Collections.shuffle(all, random);
        List<Runnable> topics = new ArrayList<>(all.subList(0, 2 + random.nextInt(4)));
        topics.add(this::data);
        for (int i = 5 + random.nextInt(25); i > 0; i--) {
            topics.get(random.nextInt(topics.size())).run();
        }
        for (int i = pick(0, 1, 1, 1, 1, 2, 2, 2, 3, 3); i > 0; i--) {
            disturb();
        }
        sql(SESSION);
        call(
                "JDBC state",
                run -> Arrays.asList(
                        run.connection.getCatalog(),
                        run.connection.getAutoCommit(),
                        run.connection.isReadOnly(),
                        run.connection.getTransactionIsolation()));
        sql(Role.BOUNDARY, pick("COMMIT", "COMMIT", "ROLLBACK"));
        if (uses(" @x")) {
            sql(VARIABLES);
        }
        return new Program(
                "socketTimeout=20000&useServerPrepStmts=" + random.nextBoolean()
                        + "&rewriteBatchedStatements="
                        + random.nextBoolean() + "&quorateReadReplicas=" + usesReplicas + "&quorateMoveAfterCall="
                        + movesAfterCall,
                isMovable && !(uses("prepared executeBatch") && (uses("USE ") || uses("setCatalog"))),
                steps);
    }

    private boolean uses(String text) {
        return steps.stream().anyMatch(step -> step.name().contains(text));
    }

    private void disturb() {
        int at = random.nextInt(steps.size() + 1);
        // The driver reads values with CAST, and the status after an error with SHOW. It cannot move without them.
        String text = pick("", "", "", "INSERT", "COMMIT", "SET", "USE", "SELECT", "CAST(", isMovable ? "" : "SHOW");
        boolean isDelivered = random.nextBoolean();
        switch (random.nextInt(4)) {
            case 0 -> steps.add(at, step("(takeover)", Role.TAKEOVER, run -> run.server.beginTakeover()));
            case 1 -> steps.add(at, step("(failover)", Role.FAULT, run -> run.server.move()));
            case 2 ->
                steps.add(
                        at,
                        step(
                                "(lost " + (isDelivered ? "after" : "before") + " the next '" + text + "')",
                                Role.FAULT,
                                run -> run.server.primary().resetAt(text, isDelivered, () -> {})));
            default -> {
                steps.add(at, step("(read-only)", Role.FAULT, run -> run.server.setReadOnly(true)));
                steps.add(
                        Math.min(steps.size(), at + 2 + random.nextInt(4)),
                        step("(writable)", Role.FAULT, run -> run.server.setReadOnly(false)));
            }
        }
    }

    private void data() {
        sql(pick(
                insert(),
                insert(),
                insert(),
                "SELECT n FROM t ORDER BY n",
                "SELECT 1",
                SESSION,
                "SELECT add_row(" + number() + ") FROM DUAL",
                "SELECT n FROM adding"));
    }

    private void boundary() {
        boolean isOn = random.nextBoolean();
        switch (random.nextInt(9)) {
            case 0, 1 ->
                steps.add(step("setAutoCommit " + isOn, Role.BOUNDARY, run -> run.connection.setAutoCommit(isOn)));
            case 2 -> steps.add(step("commit()", Role.BOUNDARY, run -> run.connection.commit()));
            case 3 -> steps.add(step("rollback()", Role.BOUNDARY, run -> run.connection.rollback()));
            case 4 ->
                sql(
                        Role.BOUNDARY,
                        pick(
                                        "SET autocommit = ",
                                        "SET `autocommit` = ",
                                        "SET @@session.autocommit := ",
                                        isMovable ? "SET LOCAL autocommit = " : "SET unique_checks = 1, autocommit = ",
                                        "SET autocommit = 0 + ",
                                        "SET @@`autocommit` = ")
                                + (isOn ? 1 : 0));
            case 5 ->
                sql(
                        Role.BOUNDARY,
                        pick(
                                "BEGIN",
                                "begin work",
                                "START TRANSACTION",
                                "START TRANSACTION READ ONLY",
                                "START TRANSACTION WITH CONSISTENT SNAPSHOT",
                                "/*!50000 BEGIN */",
                                "BEGIN; " + insert()));
            case 6 ->
                sql(pick("DROP TABLE IF EXISTS missing", "DROP TABLE missing", "CREATE TABLE IF NOT EXISTS t (n INT)"));
            default ->
                sql(
                        Role.BOUNDARY,
                        pick(
                                "COMMIT",
                                "COMMIT WORK",
                                "COMMIT AND CHAIN",
                                "COMMIT AND NO CHAIN",
                                "ROLLBACK",
                                "ROLLBACK AND CHAIN",
                                insert() + "; COMMIT"));
        }
    }

    private void savepoint() {
        switch (random.nextInt(4)) {
            case 0 -> act("setSavepoint", run -> run.savepoint = run.connection.setSavepoint("p"));
            case 1 ->
                act("rollback(savepoint)", run -> {
                    if (run.savepoint != null) {
                        run.connection.rollback(run.savepoint);
                    }
                });
            default -> sql(pick("SAVEPOINT p", "ROLLBACK TO p", "RELEASE SAVEPOINT p"));
        }
    }

    private void catalog() {
        String name = random.nextInt(7) == 0 ? null : pick("a", "a", "b", "b", "b", "missing");
        // After a mix of both, the database is unknown while a statement of another catalog runs.
        if (name == null || (isMovable ? prefersSetCatalog : random.nextBoolean())) {
            act("setCatalog " + name, run -> run.connection.setCatalog(name));
        } else {
            sql("USE " + name);
        }
    }

    private void setting() {
        int level = pick(1, 2, 4, 8, 99);
        int length = 100 + number();
        switch (random.nextInt(8)) {
            case 0 -> act("setTransactionIsolation " + level, run -> run.connection.setTransactionIsolation(level));
            case 1 -> call("prepared SET", run -> run.executePrepared("SET max_sort_length = ?", length));
            default ->
                sql("SET "
                        + pick(
                                "time_zone = '+0" + random.nextInt(5) + ":00'",
                                "LOCAL time_zone = DEFAULT",
                                "@@session.max_sort_length = @@max_sort_length + 1",
                                "SESSION foreign_key_checks = OFF, long_query_time = 2.5",
                                "group_concat_max_len = 1",
                                "NAMES utf8mb4 COLLATE utf8mb4_bin",
                                "character_set_connection = latin1",
                                "character_set_results = NULL",
                                "timestamp = 1000",
                                "timestamp = DEFAULT",
                                "SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
                                "GLOBAL max_sort_length = 500",
                                "missing = 1",
                                "max_sort_length = 50, time_zone = 'nowhere'"));
        }
    }

    private void prepared() {
        int n = number();
        String insert = insert();
        switch (random.nextInt(8)) {
            case 0 -> act("prepare the insert", run -> run.prepared(INSERT));
            case 1 ->
                call("prepared select", run -> run.executePrepared("SELECT COUNT(*), 0 || 1 FROM t WHERE n < ?", n));
            case 2 ->
                call("kept statement: " + insert, run -> run.keptStatement().executeUpdate(insert));
            case 3 -> act("close statements", ProgramRun::closeStatements);
            default -> call("prepared insert " + n, run -> run.executePrepared(INSERT, n));
        }
    }

    private void batch() {
        int n = number();
        String sql = pick(insert(), insert(), "INSERT INTO t (n) VALUES (NULL)");
        switch (random.nextInt(6)) {
            case 0 -> act("addBatch " + sql, run -> run.keptStatement().addBatch(sql));
            case 1 -> call("executeBatch", run -> run.keptStatement().executeBatch());
            case 2 -> call("prepared executeBatch", run -> run.prepared(INSERT).executeBatch());
            default ->
                act("prepared addBatch " + n, run -> {
                    run.prepared(INSERT).setInt(1, n);
                    run.prepared(INSERT).addBatch();
                });
        }
    }

    private void error() {
        switch (random.nextInt(7)) {
            case 0 -> act("negative row limit", run -> run.prepared(INSERT).setMaxRows(-1));
            case 1 -> act("clearWarnings", run -> run.connection.clearWarnings());
            default ->
                sql(pick(
                        "SELECT * FROM missing",
                        "INSERT INTO t (n) VALUES (NULL)",
                        "SELECT FROM",
                        insert() + "; SELECT missing"));
        }
    }

    /** A replica refuses more than the plain driver's read-only mode, so it gets only a whole transaction of reads. */
    private void readOnly() {
        boolean isOn = random.nextInt(3) == 0;
        if (usesReplicas) {
            call("read on a replica", run -> {
                run.connection.setReadOnly(true);
                try {
                    return ProgramRun.execute(run.connection, SESSION.replace("DATABASE(),", ""));
                } finally {
                    if (!run.connection.isClosed()) {
                        run.connection.setReadOnly(false);
                    }
                }
            });
        } else if (random.nextBoolean()) {
            act("setReadOnly " + isOn, run -> run.connection.setReadOnly(isOn));
        } else {
            sql("SET SESSION TRANSACTION READ " + (isOn ? "ONLY" : "WRITE"));
        }
    }

    private void variable() {
        String value = pick(
                "1",
                "-7",
                "1.50",
                "1e-3",
                "18446744073709551615",
                "'it''s'",
                "_latin1 X'e9'",
                "X'00ff'",
                "''",
                "NULL",
                "@x + 1",
                "CAST(5 AS DECIMAL)",
                "(SELECT COUNT(*) FROM t)",
                "@@time_zone");
        sql(pick(
                "SET @x = " + value,
                "SET @x = " + value,
                "SELECT @x := " + value,
                "SET @'odd name' = 3, @Y = 'y'",
                "SELECT COUNT(*), 2 FROM t INTO @x, @y",
                "DO @y := 4",
                VARIABLES,
                "INSERT INTO t (n, v) VALUES (" + number() + ", " + pick("@x", "'note'", "@y := 'z'") + ")",
                "SELECT @noted",
                "SELECT @x, set_x()"));
    }

    private void routine() {
        int n = number();
        if (random.nextInt(4) == 0) {
            call("callable twice", run -> {
                CallableStatement call = (CallableStatement) run.prepared("{call twice(?, ?)}");
                call.setInt(1, n);
                call.registerOutParameter(2, Types.INTEGER);
                call.execute();
                return call.getInt(2);
            });
        } else {
            sql(pick(
                    "CALL twice(4, @x)",
                    "CALL " + pick("begins", "commits", "fails") + "(" + n + ")",
                    "CALL commits(" + n + ")",
                    "SELECT set_zone()",
                    "SELECT " + pick("", "b.") + "add_row(" + n + ")",
                    movesAfterCall ? "DO set_zone()" : "CALL leaves_state()"));
        }
    }

    private void unmovable() {
        List<String> uses = pick(
                List.of(
                        "CREATE TEMPORARY TABLE scratch (n INT)",
                        "SELECT COUNT(*) FROM scratch",
                        "DROP TEMPORARY TABLE scratch",
                        "SELECT COUNT(*) FROM a.scratch"),
                List.of("SELECT GET_LOCK($name, 5)", "SELECT RELEASE_LOCK($name)", "SELECT IS_FREE_LOCK($name)"),
                List.of("LOCK TABLES t READ", insert(), "UNLOCK TABLES"),
                List.of("PREPARE s FROM 'SET max_sort_length = 97'", "EXECUTE s", "DEALLOCATE PREPARE s"),
                List.of("XA START $name", insert(), "XA END $name", "XA COMMIT $name ONE PHASE"));
        uses.stream().filter(sql -> random.nextInt(4) > 0).forEach(this::sql);
    }

    /** A question about the last statement has a defined answer only right after it. */
    private void earlierResult() {
        List<String> pair = pick(
                List.of("SELECT SQL_CALC_FOUND_ROWS @y := n FROM t LIMIT 0", "SELECT FOUND_ROWS()"),
                List.of("SET @y = 1", "SELECT ROW_COUNT()"),
                List.of("SELECT missing FROM t", "SHOW ERRORS"),
                List.of("SET group_concat_max_len = 2", "SHOW WARNINGS"),
                List.of(insert(), "SELECT n FROM t WHERE id = LAST_INSERT_ID()"),
                List.of(insert(), "SELECT ROW_COUNT()"));
        pair.forEach(this::sql);
    }

    private void unusual() {
        String insert = insert();
        String command = pick("USE b", "SET time_zone = '+09:00'", "BEGIN", "COMMIT", insert);
        switch (random.nextInt(8)) {
            case 0 ->
                call("unwrapped: " + command, run -> ProgramRun.execute(run.server.unwrap(run.connection), command));
            case 1 -> sql(Role.BOUNDARY, "SET TRANSACTION READ ONLY");
            case 2 -> act("addBatch " + command, run -> run.keptStatement().addBatch(command));
            case 3 -> act("setQueryTimeout", run -> run.prepared(INSERT).setQueryTimeout(60));
            case 4 -> sql(command + "; " + insert.replace("0)", "1)"));
            default ->
                sql(pick(
                        "SET sql_mode = CONCAT(@@sql_mode, ',PIPES_AS_CONCAT')",
                        "SET sql_mode = 'NO_BACKSLASH_ESCAPES'",
                        "SELECT '\\', @y := 9 -- '",
                        "SET completion_type = 'CHAIN'",
                        "SELEC 1",
                        "/*!999999 COMMIT */ DO 1"));
        }
    }

    private int number() {
        return 10 * steps.size();
    }

    private String insert() {
        return "INSERT INTO t (n) VALUES (" + number() + ")";
    }

    private void sql(String sql) {
        sql(Role.CALL, sql);
    }

    private void sql(Role role, String sql) {
        steps.add(new Step(sql, role, run -> ProgramRun.execute(run.connection, sql.replace("$name", run.name))));
    }

    private void call(String name, Program.Call call) {
        steps.add(new Step(name, Role.CALL, call));
    }

    private void act(String name, Action action) {
        steps.add(step(name, Role.CALL, action));
    }

    private static Step step(String name, Role role, Action action) {
        return new Step(name, role, run -> {
            action.on(run);
            return "done";
        });
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
