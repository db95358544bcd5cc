package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import io.quorate.jdbc.SqlEffect.Trait;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link SessionSettings} equal to the session's values on the server. A value that a statement may have
 * changed is stale until it has been read, and a session with a stale value cannot move. Reading overwrites the
 * statement's row count and warnings, so it happens at once only if those can be restored.
 */
@SuppressWarnings("ReferenceEquality") // A link has no other identity.
final class SessionState {

    private static final int MAX_WATCHED = 1_000;

    final EarlierResults results = new EarlierResults();

    private final SessionSettings settings;
    private final boolean isMariaDb;
    private final Set<String> stale = new LinkedHashSet<>();

    /** The user variables that this borrower has named. Any trigger or function may change them. */
    private final Set<String> watched = new LinkedHashSet<>();

    /** The link of the last statement. It has the stale values. */
    private @Nullable Link current;

    private @Nullable Link lastDataLink;

    /** The link before that, on which a routine may have set a variable that this borrower has not named yet. */
    private @Nullable Link earlierDataLink;

    private boolean hasLostDataLink;
    private boolean expectsChangeFlag;
    private volatile StatementContext context = new StatementContext("", "", null);

    SessionState(SessionSettings settings, boolean isMariaDb) {
        this.settings = settings;
        this.isMariaDb = isMariaDb;
    }

    StatementContext context() {
        if (stale.contains(SessionValues.DATABASE) || stale.contains(SessionValues.SQL_MODE)) {
            save();
        }
        return context;
    }

    /** Returns the setting that selects the database on another link. */
    SessionSettings.Setting setCatalog(String catalog) {
        stale.remove(SessionValues.DATABASE);
        context = context.in(catalog, catalog);
        return context::selectDatabase;
    }

    /** Whether the session would lose something with the link. */
    boolean needs(Link link) {
        return !link.pins.isEmpty() || (link == current && !stale.isEmpty());
    }

    void requireMovable(Link link) throws SQLException {
        link.pins.requireNone();
        requireValuesOf(link);
    }

    void requireValuesOf(Link link) throws SQLException {
        if (link == current && !stale.isEmpty()) {
            throw SqlErrors.cannotMove("the value of " + stale.iterator().next() + ", which could not be read,");
        }
    }

    /** Fails if the statement needs something that has stayed on another link. */
    void require(SqlEffect effect, Link link) throws SQLException {
        results.require(effect.dependency(), link);
        Link other = lastDataLink == link ? earlierDataLink : lastDataLink;
        for (String name : effect.reads()) {
            if (other != null && !watched.contains(name) && !settings.contains(name) && link.ask(name + " IS NULL")) {
                copyVariable(name, other, link);
            }
        }
    }

    private void copyVariable(String name, Link from, Link to) throws SQLException {
        SessionValues.Value value = null;
        try {
            if (!from.isAborted() && !hasLostDataLink && (earlierDataLink == null || !earlierDataLink.isAborted())) {
                value = SessionValues.read(from, List.of(name)).get(name);
            }
        } catch (SQLException e) {
            var _ = from.isLostBy(e);
        }
        if (value == null) {
            throw SqlErrors.cannotMove("a value that a trigger or a routine may have given to " + name);
        }
        SessionValues.assignment(name, value).applyTo(to);
    }

    /** A statement that fails may still change values. */
    void beforeSending(SqlEffect effect, Execution<?> execution, Link link) {
        current = link;
        results.beforeSending(effect.kind(), link);
        for (String name : effect.reads()) {
            if (watch(name, link)) {
                stale.add(name);
            }
        }
        if (execution.switchesCatalog() && !context.catalog().equals(context.database())) {
            stale.add(SessionValues.DATABASE);
        }
        if (effect.kind().touchesData()) {
            if (lastDataLink != link) {
                hasLostDataLink |= earlierDataLink != null && earlierDataLink != link;
                earlierDataLink = lastDataLink;
                lastDataLink = link;
            }
            markChanges(effect, link);
            stale.addAll(watched);
        }
    }

    private boolean watch(String name, Link link) {
        if (watched.size() >= MAX_WATCHED) {
            link.pins.add(Pin.Cause.UNKNOWN.pin());
            return false;
        }
        return watched.add(name);
    }

    private void markChanges(SqlEffect effect, Link link) {
        for (String name : effect.changes()) {
            if (!SessionValues.isUserVariable(name) || watch(name, link) || watched.contains(name)) {
                // Variables can overlap, such as a character set and its collation, so their order matters.
                stale.remove(name);
                stale.add(name);
            }
        }
    }

    /**
     * @param flags the server's status after the statement
     * @throws SQLException if a setting was lost with its link, so that it can be repeated
     */
    void afterSuccess(SqlEffect effect, Execution<?> execution, Link link, int flags) throws SQLException {
        if ((flags & ServerStatus.SESSION_STATE_CHANGED) != 0 && mayBeChangeByRoutine(effect, execution, link)) {
            stale.addAll(SessionValues.TRACKED);
        }
        // MySQL restores a hint's variables after its answer, and reports that with the next one.
        expectsChangeFlag = effect.has(Trait.HAS_OWN_VARIABLES);
        boolean isOnlyChange = effect.kind() == Kind.SETTING && stale.isEmpty();
        markChanges(effect, link);
        boolean affectsNoRows = effect.has(Trait.AFFECTS_NO_ROWS) || execution.switchesCatalog();
        if (hasUnreadState(link) && (affectsNoRows || effect.has(Trait.RETURNS_ONE_ROW))) {
            try {
                saveAndRestoreResults(link, affectsNoRows);
            } catch (SQLException e) {
                var _ = link.isLostBy(e);
            }
        }
        if (isOnlyChange && link.isAborted() && !stale.isEmpty()) {
            stale.clear();
            throw new SQLException("the setting was lost with its connection");
        }
    }

    /**
     * Connector/J stays in the catalog of a server-prepared statement that has failed.
     *
     * @param mustRestore whether the application may never see the error
     */
    void afterErrorInOtherCatalog(Link link, boolean mustRestore) {
        try {
            Connection connection = link.connection();
            String catalog = connection.getCatalog() == null ? connection.getSchema() : connection.getCatalog();
            if (mustRestore) {
                context.selectDatabase(link);
            } else if (!context.catalog().equals(catalog)) {
                settings.putOrPin(SessionValues.DATABASE, setCatalog(catalog), link);
            }
        } catch (SQLException e) {
            link.abort("its database could not be selected again");
        }
    }

    private boolean mayBeChangeByRoutine(SqlEffect effect, Execution<?> execution, Link link) {
        // MariaDB reports a change after ordinary writes too, and MySQL after DDL.
        boolean isMeaningful = link.isMariaDbServer
                ? effect.has(Trait.RETURNS_ONE_ROW) || effect.has(Trait.AFFECTS_NO_ROWS)
                : !expectsChangeFlag;
        return isMeaningful
                && (effect.kind() == Kind.READ || effect.kind() == Kind.WRITE)
                && !effect.has(Trait.HAS_OWN_VARIABLES)
                && !execution.hasOwnVariables();
    }

    private boolean hasUnreadState(Link link) {
        return (!stale.isEmpty() || link.pins.mayHaveReleasedLocks()) && !link.isAborted() && !link.isStreaming();
    }

    /** Does nothing after several warnings, because {@code SIGNAL} can restore only one. */
    private void saveAndRestoreResults(Link link, boolean affectsNoRows) throws SQLException {
        int warnings = link.status.warningCount().getAsInt();
        if (warnings == 0) {
            save();
            results.afterRestore(affectsNoRows);
        } else if (warnings == 1 && affectsNoRows) {
            String signal = link.query(
                    "SHOW WARNINGS LIMIT 1",
                    row -> row.next() && row.getString(1).equals("Warning")
                            ? "SIGNAL SQLSTATE '01000' SET MYSQL_ERRNO = " + row.getInt(2) + ", MESSAGE_TEXT = "
                                    + SessionValues.literal(row.getString(3))
                            : "");
            if (!signal.isEmpty()) {
                save();
                link.execute(signal);
                results.afterRestore(/* hasOtherRowCount= */ false);
            }
        }
    }

    /** Reads the stale values if that is possible. */
    void save() {
        Link link = current;
        if (link == null || !hasUnreadState(link)) {
            return;
        }
        results.beforeOwnStatement(link);
        try {
            if (!stale.isEmpty()) {
                SessionValues.read(link, stale).forEach((name, value) -> store(name, value, link));
                stale.clear();
            }
            link.pins.removeReleasedLocks(link);
        } catch (SQLException e) {
            var _ = link.isLostBy(e);
        }
    }

    /** Also reads the last generated ID, which would cost too much after every write. */
    void saveBeforeMove(Link link) {
        save();
        try {
            results.saveInsertId(link, settings);
        } catch (SQLException e) {
            var _ = link.isLostBy(e);
        }
    }

    private void store(String name, SessionValues.Value value, Link link) {
        SessionSettings.Setting setting = SessionValues.assignment(name, value);
        if (name.equals(SessionValues.DATABASE)) {
            context = context.in(isMariaDb ? value.text() : context.catalog(), value.text());
            setting = context::selectDatabase;
        } else if (name.equals(SessionValues.SQL_MODE)) {
            context = new StatementContext(context.catalog(), context.database(), value.text());
        }
        settings.putOrPin(name, setting, link);
    }

    /** Whether the end of a request would change more than {@link #forgetReads} does. */
    boolean hasRequestState() {
        return !stale.isEmpty() || !watched.isEmpty() || results.hasWritten();
    }

    void forgetReads() {
        lastDataLink = null;
        earlierDataLink = null;
        hasLostDataLink = false;
    }

    /** A value that cannot be read now moves as it was last seen. */
    void endRequest() {
        save();
        stale.clear();
        watched.clear();
        results.endRequest();
        forgetReads();
    }
}
