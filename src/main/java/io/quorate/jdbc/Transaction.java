package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the transactions of one session. An open transaction keeps its link in use. If that link is aborted, every
 * statement fails until the application ends the transaction.
 */
final class Transaction {

    /** The server's mode, which Connector/J does not know after {@code SET autocommit}. */
    volatile boolean isAutoCommit = true;

    /** The thread that has a transaction open, or is about to open one. */
    volatile @Nullable Object thread;

    private final Router router;
    private volatile @Nullable Link link;

    /** Whether a statement, such as DDL, may have committed a part of what the application regards as the transaction. */
    private boolean mayHaveCommitted;

    /** Whether {@code SET TRANSACTION} waits for a statement that uses a table. */
    private boolean hasOnlyOptions;

    /** Whether the transaction has other options than the session's. */
    private boolean hasOptions;

    /** The server reports no transaction while it has only a savepoint. */
    private boolean hasSavepoint;

    /** The error of the last commit, until the application rolls back or starts other work. */
    private @Nullable Supplier<SQLException> failedCommit;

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

    /** Whether the server has options for the next transaction, but reports no open one. */
    boolean awaitsFirstStatement() {
        Link current = link;
        return hasOnlyOptions
                && current != null
                && !current.isAborted()
                && (current.flags() & (ServerStatus.IN_TRANSACTION | ServerStatus.UNKNOWN)) == 0;
    }

    boolean isLost() {
        Link current = link;
        return failedCommit != null || (current != null && current.isAborted());
    }

    /** Whether the statement commits a transaction, if one is open. */
    boolean isCommittedBy(Kind kind) {
        return kind == Kind.COMMIT || kind == Kind.BEGIN || (kind == Kind.AUTOCOMMIT_ON && !isAutoCommit);
    }

    /** Only while no transaction is open. */
    void setAutoCommit(boolean isOn) {
        mayHaveCommitted &= isAutoCommit || !isOn;
        isAutoCommit = isOn;
        thread = isOn ? null : router.currentThread();
    }

    /** A second commit would find nothing to do, and so report success for work that is lost. */
    void requireNoFailedCommit() throws SQLException {
        if (failedCommit != null) {
            throw failedCommit.get();
        }
    }

    /** An open transaction keeps the mode that the session had at its start. */
    void afterAccessModeChange() {
        hasOptions |= isOpen();
    }

    void beforeNewWork() {
        failedCommit = null;
    }

    /** A statement that fails may still have begun a transaction, or committed one. */
    void beforeSending(Kind kind, Link target) {
        if (kind.touchesData() || kind == Kind.OPTIONS) {
            beforeNewWork();
        }
        if (kind.touchesData()) {
            if (!isAutoCommit) {
                begin(target);
            }
            mayHaveCommitted |= isOpen() && (kind == Kind.OTHER || (isAutoCommit && hasOnlyOptions));
        }
    }

    /** Whether the text leaves it open if the server has a transaction after the statement. */
    boolean needsFlags(Kind kind, boolean hasFailed) {
        return switch (kind) {
            case NEUTRAL, SETTING, OPTIONS -> false;
            // A deadlock ends a transaction. With autocommit, each further statement then commits.
            case READ, WRITE -> hasFailed && isAutoCommit && isOpen() && !hasOnlyOptions;
            default -> true;
        };
    }

    /** Takes the result that the text suggests. {@link #follow} then corrects it. */
    void afterSuccess(SqlEffect effect, Link target) {
        Kind kind = effect.kind();
        boolean usesOptions = hasOnlyOptions && effect.has(SqlEffect.Trait.USES_TABLES);
        if (isCommittedBy(kind) || kind == Kind.ROLLBACK || (usesOptions && isAutoCommit)) {
            // Unlike COMMIT, turning autocommit on leaves the options in force for one more statement.
            boolean keepsOptions = hasOptions && kind == Kind.AUTOCOMMIT_ON;
            boolean passesOptionsOn = keepsOptions
                    || (hasOnlyOptions && kind == Kind.BEGIN)
                    || (hasOptions && effect.has(SqlEffect.Trait.MAY_CHAIN));
            Supplier<SQLException> failure = kind == Kind.AUTOCOMMIT_ON ? failedCommit : null;
            end();
            failedCommit = failure;
            hasOnlyOptions = keepsOptions;
            hasOptions = passesOptionsOn;
        }
        hasOptions |= kind == Kind.OPTIONS || (kind == Kind.BEGIN && effect.has(SqlEffect.Trait.SETS_READ_ONLY));
        if (effect.changes().contains(SessionValues.READ_ONLY)) {
            afterAccessModeChange();
        }
        hasSavepoint |= !isAutoCommit && effect.has(SqlEffect.Trait.USES_SAVEPOINT);
        hasOnlyOptions = kind == Kind.OPTIONS || (hasOnlyOptions && !usesOptions);
        if (kind == Kind.BEGIN || hasOnlyOptions) {
            begin(target);
        }
        if (kind == Kind.AUTOCOMMIT_ON || kind == Kind.AUTOCOMMIT_OFF) {
            isAutoCommit = kind == Kind.AUTOCOMMIT_ON;
        }
    }

    /** Takes the server's word, from a known {@link ServerStatus}. */
    void follow(int flags, Kind kind, Link target) {
        isAutoCommit = (flags & ServerStatus.AUTOCOMMIT) != 0;
        if ((flags & ServerStatus.IN_TRANSACTION) != 0) {
            begin(target);
            hasOnlyOptions = false;
            mayHaveCommitted |= kind == Kind.OTHER;
        } else if (!hasOnlyOptions && (isAutoCommit || (kind == Kind.OTHER && !hasSavepoint))) {
            mayHaveCommitted |= isOpen();
            release();
        }
    }

    /**
     * Returns the error for a statement whose transaction is lost. An attempt to commit ends the transaction.
     *
     * @param mayHaveRun whether the server may have run the statement
     */
    SQLException lose(Kind kind, boolean mayHaveRun, Link lost, @Nullable SQLException cause) {
        boolean isUnknown = mayHaveCommitted || lost.pins.mayHideTransaction() || (mayHaveRun && isCommittedBy(kind));
        String reason = lost.abortReason();
        Supplier<SQLException> error =
                () -> isUnknown ? SqlErrors.outcomeUnknown(reason, cause) : SqlErrors.rolledBack(reason, cause);
        if (isCommittedBy(kind)) {
            end();
            failedCommit = error;
        } else if (mayHaveRun && isAutoCommit && hasOnlyOptions && kind.touchesData()) {
            end();
        }
        return error.get();
    }

    private void begin(Link target) {
        if (link == null) {
            router.retain(target);
            link = target;
        }
        thread = router.currentThread();
    }

    /** The server has no transaction. */
    void release() {
        Link current = link;
        if (current != null) {
            router.leave(current);
        }
        link = null;
        thread = null;
    }

    /** The application has ended the transaction. */
    void end() {
        release();
        mayHaveCommitted = false;
        hasOnlyOptions = false;
        hasSavepoint = false;
        hasOptions = false;
        failedCommit = null;
    }
}
