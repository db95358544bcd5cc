package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Dependency;
import io.quorate.jdbc.SqlEffect.Kind;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Another server would answer {@code LAST_INSERT_ID()} or {@code FOUND_ROWS()} wrongly, without an error. */
@SuppressWarnings("ReferenceEquality") // A link has no other identity.
final class EarlierResults {

    private @Nullable Link lastWrite;
    private boolean hasWrittenOnTwoLinks;

    /** The link with a write since the last generated ID was read. */
    private @Nullable Link unreadId;

    /** Whether the last generated ID may have stayed on an earlier link than {@link #unreadId}. */
    private boolean mayHaveLostId;

    private @Nullable Link lastStatement;
    private boolean hasOwnStatementSince;
    private boolean mustResetRowCount;

    /** Null if any link will do. */
    @Nullable
    Link linkFor(Dependency dependency) {
        return switch (dependency) {
            case NONE -> null;
            case INSERT_ID -> unreadId;
            case SEQUENCE_VALUE -> lastWrite;
            case LAST_STATEMENT -> lastStatement;
        };
    }

    void require(Dependency dependency, Link link) throws SQLException {
        Link required = linkFor(dependency);
        if (required == null) {
            return;
        }
        boolean isLost = required != link
                || switch (dependency) {
                    case NONE -> false;
                    case INSERT_ID -> !hasInsertId(link);
                    case SEQUENCE_VALUE -> hasWrittenOnTwoLinks;
                    case LAST_STATEMENT -> hasOwnStatementSince;
                };
        if (isLost) {
            throw SqlErrors.cannotMove("the result of an earlier statement, such as LAST_INSERT_ID(),");
        }
        if (dependency == Dependency.LAST_STATEMENT && mustResetRowCount) {
            link.execute("DO 0");
        }
    }

    /** Not every write generates an ID, so the last one may be older than the link. */
    private boolean hasInsertId(Link link) throws SQLException {
        mayHaveLostId = mayHaveLostId && !link.ask("LAST_INSERT_ID() <> " + link.assignedInsertId);
        return !mayHaveLostId;
    }

    /** Lets the last generated ID move, if it is on this link. */
    void saveInsertId(Link link, SessionSettings settings) throws SQLException {
        if (unreadId != link) {
            return;
        }
        beforeOwnStatement(link);
        if (hasInsertId(link)) {
            for (SessionValues.Value id :
                    SessionValues.read(link, List.of(SessionValues.INSERT_ID)).values()) {
                SessionSettings.Setting setting = target -> {
                    SessionValues.assignment(SessionValues.INSERT_ID, id).applyTo(target);
                    target.assignedInsertId = id.text();
                };
                unreadId = settings.put(SessionValues.INSERT_ID, setting, link) ? null : link;
            }
        }
    }

    void beforeSending(Kind kind, Link link) {
        if ((kind == Kind.WRITE || kind == Kind.OTHER) && link.role == Link.Role.WRITER) {
            hasWrittenOnTwoLinks |= lastWrite != null && lastWrite != link;
            mayHaveLostId |= unreadId != null && unreadId != link;
            lastWrite = link;
            unreadId = link;
        }
        lastStatement = link;
        hasOwnStatementSince = false;
        mustResetRowCount = false;
    }

    /** Call for each statement that the application did not send. */
    void beforeOwnStatement(Link link) {
        hasOwnStatementSince |= link == lastStatement;
    }

    /** The driver's statements have left what the application's had left, except perhaps a row count of 0. */
    void afterRestore(boolean hasOtherRowCount) {
        hasOwnStatementSince = false;
        mustResetRowCount = hasOtherRowCount;
    }

    boolean hasWritten() {
        return lastWrite != null;
    }

    /** The last ID and statement stay: code that asks for them on its next borrow must get an error, not a wrong value. */
    void endRequest() {
        lastWrite = null;
        hasWrittenOnTwoLinks = false;
    }
}
