package io.quorate.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** A result, which stays on its link. Rows that have arrived remain readable after the session has moved. */
final class ResultProxy extends JdbcProxy {

    private final Session session;
    private final Link link;
    private final SqlEffect.Kind statementKind;
    private final ResultSet rows;
    private final @Nullable Statement statement;
    private final Runnable onEnd;
    private final Runnable onClose;

    private ResultProxy(
            Session session,
            Link link,
            SqlEffect.Kind statementKind,
            ResultSet rows,
            @Nullable Statement statement,
            Runnable onEnd,
            Runnable onClose) {
        this.session = session;
        this.link = link;
        this.statementKind = statementKind;
        this.rows = rows;
        this.statement = statement;
        this.onEnd = onEnd;
        this.onClose = onClose;
    }

    /** @param onEnd runs after the last row, and when the result is closed */
    static ResultSet of(
            Session session,
            Link link,
            SqlEffect.Kind statementKind,
            ResultSet rows,
            @Nullable Statement statement,
            Runnable onEnd,
            Runnable onClose) {
        return new ResultProxy(session, link, statementKind, rows, statement, onEnd, onClose).as(ResultSet.class);
    }

    @Override
    @Nullable
    Object handle(Object self, Invocation call) throws SQLException {
        return switch (call.name()) {
            case "getStatement" -> statement;
            case "insertRow", "updateRow", "deleteRow" -> onSameLink(SqlEffect.Kind.WRITE, call);
            case "unwrap" -> {
                Object unwrapped = read(call);
                session.pinUnwrapped(link);
                yield unwrapped;
            }
            case "close" -> close();
            case "refreshRow" -> onSameLink(SqlEffect.Kind.READ, call);
            default -> read(call);
        };
    }

    private @Nullable Object read(Invocation call) throws SQLException {
        boolean isNext = call.name().equals("next");
        try {
            Object result = call.on(rows);
            if (isNext && Boolean.FALSE.equals(result)) {
                onEnd.run();
            }
            return result;
        } catch (SQLException e) {
            // Connector/J reports some failures of a streamed result as general errors.
            throw !isNext && isUsageError(e, link) ? e : session.explain(e, statementKind, link);
        }
    }

    private @Nullable Object close() throws SQLException {
        try {
            rows.close();
        } catch (SQLException e) {
            if (!link.isLostBy(e)) {
                throw e;
            }
        } finally {
            onEnd.run();
        }
        onClose.run();
        return null;
    }

    private @Nullable Object onSameLink(SqlEffect.Kind kind, Invocation call) throws SQLException {
        return session.execute(SqlEffect.of(kind), new Execution<Object>() {
            @Override
            @SuppressWarnings("ReferenceEquality")
            public void bind(Link current) throws SQLException {
                if (current != link) {
                    throw SqlErrors.cannotMove("an updatable result");
                }
            }

            @Override
            public @Nullable Object run(Link current) throws SQLException {
                return call.on(rows);
            }
        });
    }
}
