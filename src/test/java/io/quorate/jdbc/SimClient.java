package io.quorate.jdbc;

import static io.quorate.jdbc.DriverInvariant.COMMIT_IS_WHOLE;
import static io.quorate.jdbc.DriverInvariant.DRAIN;
import static io.quorate.jdbc.DriverInvariant.KNOWN_ERRORS;
import static io.quorate.jdbc.DriverInvariant.NO_LEAK;
import static io.quorate.jdbc.DriverInvariant.ROLLED_BACK;
import static io.quorate.jdbc.DriverInvariant.SESSION;
import static io.quorate.jdbc.DriverInvariant.UNKNOWN_IS_REPORTED;
import static io.quorate.jdbc.DriverInvariant.WRITABLE;

import io.quorate.jdbc.FakeConnection.ServerError;
import io.quorate.jdbc.FakeConnection.Write;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One connection through the real driver. Each method makes a call, tracks what an application may conclude from the
 * answer, and compares that with the servers. It returns the SQL state of the error, or {@link #OK}.
 */
final class SimClient {

    static final String OK = "00000";

    private static final Set<String> DRIVER_STATES = Set.of("40001", "08007", "08006", "08001", "08003");

    private enum Role {
        /** Changes no data and no transaction. */
        PLAIN,
        DATA,
        COMMITS
    }

    @FunctionalInterface
    private interface Call {
        void run() throws SQLException;
    }

    final List<Write> writes = new ArrayList<>();
    final List<FakeConnection> connections = new ArrayList<>();
    int committedWrites;

    /** Whether the driver could not learn what a failed statement has left. */
    boolean hasLostStatus;

    private final SimWorld world;
    private final String name;
    private final Map<String, Object> settings = new TreeMap<>();

    /** The writes that were attempted since the transaction began. */
    private final List<Write> attempted = new ArrayList<>();

    /** The writes that the next commit must include. */
    private final List<Write> pending = new ArrayList<>();

    private @Nullable Connection connection;
    private @Nullable Statement statement;
    private @Nullable PreparedStatement insert;
    private @Nullable Statement stream;
    private @Nullable Savepoint savepoint;
    private int pendingAtSavepoint;
    private int lastInsertId = -1;
    private int releases;
    private boolean isAutoCommit = true;
    private boolean isReadOnly;
    private boolean hasTemporaryTable;
    private boolean isUnwrapped;

    /** Whether the application has begun a transaction, and has not ended it. */
    private boolean hasTransaction;

    /** Whether the server has the transaction that {@code BEGIN} opened. DDL and deadlocks end it. */
    private boolean isExplicit;

    private boolean hasOptions;
    private boolean hasOnlyOptions;
    private boolean hasFailedCommit;
    private boolean isDoomed;
    private boolean hadOpenWork;
    private boolean wasHeld;
    private long holdsBefore;

    SimClient(SimWorld world, String name) {
        this.world = world;
        this.name = name;
    }

    String open(String options) {
        return call("open", Role.PLAIN, () -> {
            DriverUrl url = new DriverUrl("jdbc:quorate:mysql://node/shop/orders?" + options, new Properties());
            connection = ConnectionProxy.of(Session.open(
                    url,
                    world.router,
                    link -> FakeConnection.open(world, this, link),
                    Duration.ZERO,
                    () -> releases++));
            try {
                statement = connection.createStatement();
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        });
    }

    Connection connection() {
        return Objects.requireNonNull(connection);
    }

    boolean isClosed() {
        return releases > 0;
    }

    boolean wasOpened() {
        return connection != null;
    }

    FakeConnection latest() {
        return connections.get(connections.size() - 1);
    }

    String close() {
        String state = connection == null ? OK : call("close", Role.PLAIN, connection()::close);
        NO_LEAK.require(releases == 1, "the feed was released " + releases + " times");
        NO_LEAK.require(connections.stream().allMatch(open -> open.link.isAborted()), "a socket is still open");
        return state;
    }

    String insert() {
        return call("insert", Role.DATA, () -> {
            int id = newWrite();
            execute(FakeConnection.INSERT.replace("?", String.valueOf(id)));
            acknowledge(id, id);
        });
    }

    /** More than one row is a batch. */
    String insertPrepared(int rows) {
        return call("insert " + rows + " prepared", Role.DATA, () -> {
            insert = insert == null ? connection().prepareStatement(FakeConnection.INSERT) : insert;
            insert.clearBatch();
            int first = writes.size();
            for (int row = 0; row < rows; row++) {
                insert.setInt(1, newWrite());
                if (rows > 1) {
                    insert.addBatch();
                    world.spend(1);
                }
            }
            var _ = rows > 1 ? insert.executeBatch() : insert.execute();
            acknowledge(first, writes.size() - 1);
        });
    }

    /** Writes behind the driver's back, in a transaction that the application commits through the driver. */
    String insertUnwrapped() {
        if (isAutoCommit) {
            return OK;
        }
        return call("insert unwrapped", Role.PLAIN, () -> {
            FakeConnection unwrapped = connection().unwrap(FakeConnection.class);
            isUnwrapped = true;
            hasTransaction = true;
            int id = newWrite();
            try {
                unwrapped.insertDirectly(id);
                acknowledge(id, id);
            } catch (SQLException e) {
                lastInsertId = -1;
                if (e.getErrorCode() == FakeConnection.DEADLOCK) {
                    onServerRollback();
                }
            }
        });
    }

    String createTable() {
        return call("create table", Role.DATA, () -> {
            int id = newWrite();
            execute(FakeConnection.CREATE_TABLE.replace("?", String.valueOf(id)));
            requireCommitted(List.of(writes.get(id)));
            requireCommitted(pending);
            onServerRollback();
        });
    }

    String createTemporaryTable() {
        return call("create temporary table", Role.DATA, () -> {
            lastInsertId = -1;
            execute(FakeConnection.CREATE_TEMPORARY);
            hasTemporaryTable = true;
        });
    }

    String select() {
        return call(
                "select",
                Role.DATA,
                () -> statement().executeQuery(FakeConnection.SELECT).close());
    }

    String selectLastInsertId() {
        return call("last insert ID", Role.DATA, () -> {
            try (ResultSet rows = statement().executeQuery(FakeConnection.LAST_INSERT_ID)) {
                SESSION.require(lastInsertId < 0 || rows.getInt(1) == lastInsertId, "LAST_INSERT_ID() is wrong");
            }
        });
    }

    /** Opens a streamed result, or closes the open one. */
    String toggleStream() {
        Statement open = stream;
        if (open != null) {
            stream = null;
            return call("close stream", Role.PLAIN, open::close);
        }
        return call("stream", Role.DATA, () -> {
            Statement created = connection().createStatement();
            created.setFetchSize(1);
            var _ = created.executeQuery(FakeConnection.SELECT);
            stream = created;
        });
    }

    String begin() {
        return call("begin", Role.COMMITS, () -> {
            execute("BEGIN");
            boolean takesOptions = hasOnlyOptions;
            acknowledgeCommit();
            hasOptions = takesOptions;
            hasTransaction = true;
            isExplicit = true;
        });
    }

    /** Sets an option of the next transaction only. */
    String setTransaction() {
        if (hasTransaction || isUnwrapped) {
            return OK;
        }
        return call("set transaction", Role.PLAIN, () -> {
            execute(FakeConnection.SET_TRANSACTION);
            endTransaction();
            hasTransaction = true;
            hasOnlyOptions = true;
            hasOptions = true;
        });
    }

    String commit(boolean asSql) {
        return call("commit", Role.COMMITS, () -> {
            // The wrapped driver knows of no transaction that SQL has begun.
            either(
                    asSql || connection().getAutoCommit(),
                    "COMMIT",
                    () -> connection().commit());
            acknowledgeCommit();
        });
    }

    String rollback(boolean asSql) {
        // It ends the transaction even if no server is left to run the statement.
        return call("rollback", Role.PLAIN, () -> {
            try {
                either(
                        asSql || (hasTransaction && connection().getAutoCommit()),
                        "ROLLBACK",
                        () -> connection().rollback());
            } catch (ServerError e) {
                // The wrapped driver knows of no transaction that SQL has begun.
                if (hasTransaction || !isAutoCommit) {
                    execute("ROLLBACK");
                }
            } finally {
                endTransaction();
            }
        });
    }

    String setAutoCommit(boolean isOn, boolean asSql) {
        boolean commits = isOn && !isAutoCommit;
        return call("autocommit " + isOn, commits ? Role.COMMITS : Role.PLAIN, () -> {
            either(
                    asSql,
                    "SET autocommit = " + (isOn ? 1 : 0),
                    () -> connection().setAutoCommit(isOn));
            isAutoCommit = isOn;
            if (commits) {
                boolean keepsOptions = hasOptions;
                acknowledgeCommit();
                hasOnlyOptions = keepsOptions;
                hasOptions = keepsOptions;
                hasTransaction = keepsOptions;
            }
        });
    }

    /** Sets a savepoint, or returns to it. */
    String toggleSavepoint() {
        if (isAutoCommit) {
            return OK;
        }
        return call("savepoint", Role.DATA, () -> {
            lastInsertId = -1;
            Savepoint target = savepoint;
            savepoint = null;
            if (target == null) {
                savepoint = connection().setSavepoint();
                pendingAtSavepoint = pending.size();
            } else {
                connection().rollback(target);
                pending.subList(pendingAtSavepoint, pending.size()).clear();
            }
        });
    }

    String setReadOnly(boolean isOn) {
        return call("read-only " + isOn, Role.PLAIN, () -> {
            connection().setReadOnly(isOn);
            hasOptions |= hasTransaction && isReadOnly != isOn;
            isReadOnly = isOn;
        });
    }

    String setDatabase(int number, boolean asSql) {
        return set(
                "database",
                number,
                () -> either(asSql, "USE db" + number, () -> {
                    connection().setCatalog("db" + number);
                    // Older statements would keep their catalog, which the fake connection does not model.
                    statement = connection().createStatement();
                    insert = null;
                }));
    }

    String setZone(int hours) {
        return set("zone", hours, () -> execute("SET time_zone = '+" + hours + "'"));
    }

    String setIsolation(int level) {
        return set("isolation", level, () -> connection().setTransactionIsolation(level));
    }

    String validate() {
        return call("validate", Role.PLAIN, () -> {
            if (!connection().isValid(5)) {
                throw new SQLException("not valid", "08003");
            }
        });
    }

    private String set(String key, int value, Call change) {
        return call(key + " " + value, Role.PLAIN, () -> {
            change.run();
            settings.put(key, value);
        });
    }

    private void either(boolean asSql, String sql, Call method) throws SQLException {
        if (asSql) {
            execute(sql);
        } else {
            method.run();
        }
    }

    private Statement statement() {
        return Objects.requireNonNull(statement);
    }

    private void execute(String sql) throws SQLException {
        var _ = statement().execute(sql);
    }

    private int newWrite() {
        lastInsertId = -1;
        Write write = new Write();
        writes.add(write);
        attempted.add(write);
        return writes.size() - 1;
    }

    private void acknowledge(int first, int last) {
        lastInsertId = last;
        List<Write> written = writes.subList(first, last + 1);
        if (isAutoCommit && !isExplicit) {
            requireCommitted(written);
        } else {
            pending.addAll(written);
        }
    }

    private void acknowledgeCommit() {
        ROLLED_BACK.require(!isDoomed, "a lost transaction was committed");
        requireCommitted(pending);
        endTransaction();
    }

    private static void requireCommitted(List<Write> acknowledged) {
        COMMIT_IS_WHOLE.require(
                acknowledged.stream()
                        .allMatch(write ->
                                write.committedOn != null && write.committedOn.equals(acknowledged.get(0).committedOn)),
                "an acknowledged write is missing, or on another server");
    }

    /** The server has ended the transaction, and its answer will say so. */
    void onServerRollback() {
        pending.clear();
        savepoint = null;
        isExplicit = false;
    }

    private void endTransaction() {
        onServerRollback();
        attempted.clear();
        hasTransaction = false;
        hasOnlyOptions = false;
        hasOptions = false;
        isDoomed = false;
    }

    private String call(String what, Role role, Call call) {
        world.log(name + " calls " + what);
        if (isAutoCommit && (!hasTransaction || hasOnlyOptions)) {
            attempted.clear();
        }
        hadOpenWork = hasTransaction || stream != null;
        wasHeld = world.feed.isHeld();
        holdsBefore = world.feed.holds();
        int committedBefore = committedWrites;
        String state = OK;
        try {
            call.run();
            ROLLED_BACK.require(role != Role.DATA || !isDoomed, "a statement ran in a lost transaction");
            if (hasOnlyOptions && role == Role.DATA && what.matches("insert.*|select|stream")) {
                hasOptions = !isAutoCommit;
                hasTransaction = !isAutoCommit;
                hasOnlyOptions = false;
            }
        } catch (ServerError e) {
            state = e.getSQLState();
            world.log(name + " gets the server's " + e.getErrorCode());
            UNKNOWN_IS_REPORTED.require(e.getErrorCode() != 1927, "a killed commit was not reported as unknown");
            if (e.getErrorCode() == FakeConnection.DEADLOCK || (committedWrites > committedBefore && hasTransaction)) {
                onServerRollback();
            } else if (what.equals("create table") && e.getErrorCode() != 0) {
                onServerRollback();
            }
        } catch (SQLException e) {
            state = String.valueOf(e.getSQLState());
            world.log(name + " gets " + state + " " + e.getMessage());
            UNKNOWN_IS_REPORTED.require(
                    state.equals("08007") || committedWrites == committedBefore, state + " after a commit");
            KNOWN_ERRORS.require(DRIVER_STATES.contains(state), "the application got " + e);
            judgeLoss(state, role);
            world.coverage.add(state);
        }
        if (role == Role.DATA && (state.equals(OK) || !state.matches("0800[13]"))) {
            hasTransaction |= !isAutoCommit;
        }
        NO_LEAK.require(
                hasTransaction
                        || stream != null
                        || isClosed()
                        || connections.stream().allMatch(open -> open.link.uses == 0),
                "an idle connection uses a link");
        return state;
    }

    private void judgeLoss(String state, Role role) {
        boolean wasInTransaction = hasTransaction || (!isAutoCommit && role == Role.DATA);
        if (state.equals("40001") && !(hasFailedCommit && role == Role.COMMITS && !hasTransaction)) {
            ROLLED_BACK.require(wasInTransaction, "40001 outside a transaction");
            for (Write write : attempted) {
                ROLLED_BACK.require(write.committedOn == null, "40001, but a write is committed");
                write.isReportedRolledBack = true;
            }
        }
        if (state.equals("40001") || state.equals("08007")) {
            isDoomed = wasInTransaction && (!isAutoCommit || isExplicit);
            hasFailedCommit |= role == Role.COMMITS;
            if (role == Role.COMMITS) {
                endTransaction();
            }
        }
    }

    /** Judges a statement of the application as it leaves for the server. */
    void checkStatement(FakeConnection target, boolean isWrite) {
        Link link = target.link;
        world.feed.checkStatementMayRun(link);
        SESSION.require(
                target.settings.equals(settings) && target.isAutoCommit == isAutoCommit,
                "a statement ran with other settings");
        SESSION.require(target.hasTemporaryTable || !hasTemporaryTable, "a statement ran without its temporary table");
        if (link.role == Link.Role.WRITER) {
            boolean isNewWork = !hadOpenWork && world.feed.holds() == holdsBefore;
            SESSION.require(target.isReadOnly == isReadOnly, "a statement ran with the wrong read-only setting");
            DRAIN.require(!(isNewWork && wasHeld && world.feed.isHeld()), "work started during a hold");
            WRITABLE.require(
                    !isWrite || (isNewWork ? target.isCheckedSinceHold : target.wasFoundWritable),
                    "a write went to " + link.server + " without a check");
        } else {
            // A transaction that began read-only stays so, and the wrapped driver refuses its writes.
            WRITABLE.require(target.isReadOnly && (isReadOnly || hasTransaction), "a reader got a writer's statement");
            world.coverage.add("statement on a reader");
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
