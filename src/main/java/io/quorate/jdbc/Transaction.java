package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the transactions of one session. An open transaction keeps its link in use. If that link is aborted, every
 * statement fails until the application ends the transaction.
 */
final class Transaction {

    /** A lock wait timeout, a full lock table and a deadlock may make the server roll back the whole transaction. */
    private static final Set<Integer> ROLLBACK_CODES = Set.of(1205, 1206, 1213);

    volatile boolean isAutoCommit = true;

    private final Router router;
    private @Nullable Link link;

    /** Whether a statement, such as DDL, may have committed a part of the transaction. */
    private boolean mayHaveCommitted;

    /** Whether {@code SET TRANSACTION} was the only statement. With autocommit, it applies to the next statement. */
    private boolean hasOnlyOptions;

    Transaction(Router router) {
        this.router = router;
    }

    /** Null unless a transaction is open. */
    @Nullable
    Link link() {
        return link;
    }

    boolean isOpen() {
        return link != null;
    }

    static boolean touchesData(Kind kind) {
        return kind == Kind.READ || kind == Kind.WRITE || kind == Kind.OTHER;
    }

    /** Whether the statement commits a transaction, if one is open. */
    boolean isCommittedBy(Kind kind) {
        return kind == Kind.COMMIT || kind == Kind.BEGIN || (kind == Kind.AUTOCOMMIT_ON && !isAutoCommit);
    }

    /** A statement that fails may still have begun a transaction, or committed one. */
    void beforeSending(Kind kind, Link target) {
        if (!touchesData(kind)) {
            return;
        }
        if (!isAutoCommit) {
            begin(target);
        } else if (hasOnlyOptions) {
            end();
        }
        hasOnlyOptions = false;
        mayHaveCommitted |= isOpen() && kind == Kind.OTHER;
    }

    void afterSuccess(Kind kind, String sql, Link target) {
        if (isCommittedBy(kind) || kind == Kind.ROLLBACK) {
            end();
        }
        if (kind == Kind.BEGIN) {
            begin(target);
            hasOnlyOptions = SqlTokens.of(sql).get(0).contains("SET");
        }
    }

    /** If the server has ended a transaction that {@code BEGIN} opened, each further statement commits. */
    void afterError(Kind kind, SQLException error) {
        mayHaveCommitted |=
                isOpen() && isAutoCommit && (isCommittedBy(kind) || ROLLBACK_CODES.contains(error.getErrorCode()));
    }

    /**
     * Returns the error for a statement whose transaction is lost. An attempt to commit ends the transaction.
     *
     * @param mayHaveRun whether the server may have run the statement
     */
    SQLException lose(Kind kind, boolean mayHaveRun, String reason, @Nullable SQLException cause) {
        SQLException error = mayHaveCommitted || (mayHaveRun && isCommittedBy(kind))
                ? SqlErrors.outcomeUnknown(reason, cause)
                : SqlErrors.rolledBack(reason, cause);
        if (isCommittedBy(kind)) {
            end();
        }
        return error;
    }

    private void begin(Link target) {
        if (link == null) {
            router.retain(target);
            link = target;
        }
    }

    void end() {
        if (link != null) {
            router.leave(link);
        }
        link = null;
        mayHaveCommitted = false;
        hasOnlyOptions = false;
    }
}
