package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** What a session has left on a server, and cannot take to another. */
@SuppressWarnings("ReferenceEquality") // A link has no other identity.
final class SessionState {

    private @Nullable Link pinned;
    private String pinnedState = "";
    private @Nullable Link lastWrite;
    private @Nullable Link lastStatement;
    private boolean hasOwnStatementSince;
    private boolean hasWrittenOnTwoLinks;

    void pin(Link link, String state) {
        if (pinned == null) {
            pinned = link;
            pinnedState = state;
        }
    }

    boolean isPinned() {
        return pinned != null;
    }

    boolean isPinnedTo(Link.Role role) {
        return pinned != null && pinned.role == role;
    }

    boolean isLost() {
        return pinned != null && pinned.isAborted();
    }

    void requireMovable() throws SQLException {
        if (pinned != null) {
            throw SqlErrors.cannotMove(pinnedState);
        }
    }

    /** Another server would answer {@code LAST_INSERT_ID()} or {@code FOUND_ROWS()} wrongly, without an error. */
    void require(SqlEffect.Dependency dependency, Link link) throws SQLException {
        boolean isLost = switch (dependency) {
            case NONE -> false;
            // Not every write generates an ID, so the last one may be older than the move.
            case INSERT_ID -> lastWrite != null && (lastWrite != link || (hasWrittenOnTwoLinks && !link.hasInsertId()));
            case SEQUENCE_VALUE -> lastWrite != null && (lastWrite != link || hasWrittenOnTwoLinks);
            case LAST_STATEMENT -> lastStatement != null && (lastStatement != link || hasOwnStatementSince);
        };
        if (isLost) {
            throw SqlErrors.cannotMove("the result of an earlier statement, such as LAST_INSERT_ID(),");
        }
    }

    /** A statement that fails may still leave state. */
    void beforeSending(SqlEffect effect, Link link) {
        if (effect.state() != null) {
            pin(link, effect.state());
        }
        if (Transaction.touchesData(effect.kind())) {
            if (effect.kind() != Kind.READ) {
                hasWrittenOnTwoLinks |= lastWrite != null && lastWrite != link;
                lastWrite = link;
            }
            lastStatement = link;
            hasOwnStatementSince = false;
        }
    }

    /** Call for each statement that the application did not send. */
    void beforeOwnStatement() {
        hasOwnStatementSince = true;
    }
}
