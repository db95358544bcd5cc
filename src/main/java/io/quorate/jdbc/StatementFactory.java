package io.quorate.jdbc;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes a statement of the wrapped driver, on any link, so that its names mean what they meant on the first. */
final class StatementFactory {

    @FunctionalInterface
    interface SetUp {
        void applyTo(Statement statement) throws SQLException;
    }

    private static final ClassValue<Boolean> IS_SERVER_PREPARED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getSimpleName().equals("ServerPreparedStatement")
                    || (type.getSuperclass() != null && get(type.getSuperclass()));
        }
    };

    private final Session session;
    private final Invocation creation;

    /** Connector/J fixes it when the statement is made. MariaDB Connector/J fixes it when it first needs the server. */
    private @Nullable StatementContext context;

    /** Whether the call that fixed the context has succeeded. After an error, the statement may be unprepared. */
    private boolean isConfirmed;

    private boolean isAmbiguous;

    /** MariaDB Connector/J may prepare a client-side statement for a batch, and keep that database for later batches. */
    private final Set<String> batchDatabases = new HashSet<>();

    private boolean hasMovedAfterBatch;

    /** Null before the first statement is made. */
    private @Nullable Boolean isServerPrepared;

    StatementFactory(Session session, Invocation creation) {
        this.session = session;
        this.creation = creation;
        this.context = session.isMariaDb() ? null : session.context();
        this.isConfirmed = !session.isMariaDb();
    }

    /** Call before the wrapped statement runs or describes itself. */
    void beforeUse() {
        if (!isConfirmed && Boolean.TRUE.equals(isServerPrepared)) {
            isAmbiguous |= context != null && !context.equals(session.context());
            context = session.context();
        }
    }

    void beforeBatch() throws SQLException {
        if (session.isMariaDb() && Boolean.FALSE.equals(isServerPrepared) && creation.returnType() != Statement.class) {
            batchDatabases.add(session.context().database());
            if (hasMovedAfterBatch && batchDatabases.size() > 1) {
                throw SqlErrors.cannotMove("a prepared batch whose database is uncertain");
            }
        }
    }

    void afterUse() {
        isConfirmed = context != null;
    }

    /** MariaDB Connector/J writes a timeout or a row limit into the SQL for its own server, and prepares that again. */
    void afterLimitChange() {
        isConfirmed = !session.isMariaDb();
    }

    boolean isInOtherDatabase() {
        return context != null && !context.hasSameDatabases(session.context());
    }

    boolean switchesCatalog() {
        return !session.isMariaDb()
                && context != null
                && !context.catalog().equals(session.context().catalog());
    }

    Optional<String> database() {
        boolean isUnknown =
                isAmbiguous || switchesCatalog() || (Boolean.TRUE.equals(isServerPrepared) && isInOtherDatabase());
        return isUnknown ? Optional.empty() : Optional.of(session.context().database());
    }

    Statement create(Link link, SetUp setUp) throws SQLException {
        StatementContext now = session.context();
        StatementContext own = Objects.requireNonNullElse(context, now);
        if (isAmbiguous || (!isConfirmed && !own.equals(now))) {
            throw SqlErrors.cannotMove("a prepared statement whose database is uncertain");
        }
        hasMovedAfterBatch = !batchDatabases.isEmpty();
        boolean isClientSide = Boolean.FALSE.equals(isServerPrepared) || creation.returnType() == Statement.class;
        boolean mustSwitch = isClientSide ? switchesCatalog() : isInOtherDatabase();
        if (mustSwitch) {
            select(isClientSide ? own.in(own.catalog(), own.catalog()) : own, link);
        }
        try {
            return createHere(link, setUp, /* hasSameMode= */ Objects.equals(own.sqlMode(), now.sqlMode()));
        } finally {
            if (mustSwitch && !link.isAborted()) {
                select(now, link);
            }
        }
    }

    private Statement createHere(Link link, SetUp setUp, boolean hasSameMode) throws SQLException {
        Statement statement = creation.on(link.connection(), Statement.class);
        try {
            isServerPrepared = IS_SERVER_PREPARED.get(statement.getClass());
            if (isServerPrepared && !hasSameMode) {
                throw SqlErrors.cannotMove("a statement that was prepared under another sql_mode");
            }
            setUp.applyTo(statement);
            if (session.isMariaDb() && isConfirmed && statement instanceof PreparedStatement prepared) {
                prepareNow(prepared, link);
            }
            return statement;
        } catch (SQLException e) {
            statement.close();
            throw e;
        }
    }

    /** In the session's own database, the execution can try again and report the error. */
    private void prepareNow(PreparedStatement statement, Link link) throws SQLException {
        try {
            var _ = statement.getMetaData();
        } catch (SQLException e) {
            if (link.isLostBy(e) || isInOtherDatabase()) {
                throw e;
            }
            isConfirmed = false;
        }
    }

    private static void select(StatementContext target, Link link) throws SQLException {
        try {
            target.selectDatabase(link);
        } catch (SQLException e) {
            throw link.isLostBy(e) ? e : SqlErrors.cannotRestore(link, e);
        }
    }
}
