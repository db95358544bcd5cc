package io.quorate.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** A result, which stays on its link. Rows that have arrived remain readable after the session has moved. */
final class ResultProxy extends JdbcProxy {

    private final Session session;
    private final Link link;
    private final ResultSet rows;
    private final @Nullable Statement statement;
    private final Runnable onEnd;

    private ResultProxy(Session session, Link link, ResultSet rows, @Nullable Statement statement, Runnable onEnd) {
        this.session = session;
        this.link = link;
        this.rows = rows;
        this.statement = statement;
        this.onEnd = onEnd;
    }

    /** @param onEnd runs after the last row, and when the result is closed */
    static ResultSet of(Session session, Link link, ResultSet rows, @Nullable Statement statement, Runnable onEnd) {
        return new ResultProxy(session, link, rows, statement, onEnd).as(ResultSet.class);
    }

    @Override
    @Nullable
    Object handle(Object self, Invocation call) throws SQLException {
        return switch (call.name()) {
            case "getStatement" -> statement;
            case "insertRow", "updateRow", "deleteRow" -> onSameLink(SqlEffect.Kind.WRITE, call);
            case "refreshRow" -> onSameLink(SqlEffect.Kind.READ, call);
            default -> read(call);
        };
    }

    private @Nullable Object read(Invocation call) throws SQLException {
        boolean isClose = call.name().equals("close");
        try {
            Object result = call.on(rows);
            if (isClose || (Boolean.FALSE.equals(result) && call.name().equals("next"))) {
                onEnd.run();
            }
            return result;
        } catch (SQLException e) {
            if (isClose && link.isLostBy(e)) {
                return null;
            }
            throw session.explain(e, link);
        }
    }

    private @Nullable Object onSameLink(SqlEffect.Kind kind, Invocation call) throws SQLException {
        return session.execute(SqlEffect.of(kind), new Session.Execution<Object>() {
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
