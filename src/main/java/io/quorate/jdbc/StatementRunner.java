package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import io.quorate.jdbc.SqlEffect.Trait;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of one session. It keeps each transaction on one link, decides what may be repeated, and says what
 * became of interrupted work. The session's lock guards it.
 */
final class StatementRunner {

    /** ER_OPTION_PREVENTS_STATEMENT, which other options than {@code read_only} cause too, and ER_READ_ONLY_MODE. */
    private static final Set<Integer> READ_ONLY_CODES = Set.of(1290, 1836);

    /** As the application has set it through JDBC. */
    volatile boolean isReadOnly;

    volatile boolean hasBackslashEscapes = true;

    private final DriverUrl url;
    private final Router router;
    private final SessionLinks links;
    private final SessionSettings settings;
    private final SessionState state;
    private final Transaction transaction;
    private Link.Role lastRole = Link.Role.WRITER;

    StatementRunner(
            DriverUrl url,
            Router router,
            SessionLinks links,
            SessionSettings settings,
            SessionState state,
            Transaction transaction) {
        this.url = url;
        this.router = router;
        this.links = links;
        this.settings = settings;
        this.state = state;
        this.transaction = transaction;
    }

    /** Reads stay on a primary that has state of the session, such as a temporary table. */
    Link.Role role() {
        Link link = transaction.link();
        if (link != null) {
            return link.role;
        }
        if (!isReadOnly || !url.readsFromReplicas()) {
            return Link.Role.WRITER;
        }
        return links.isNeeded(Link.Role.WRITER) ? Link.Role.WRITER : Link.Role.READER;
    }

    /** Whether either link could serve the next call, so that none should wait for the primary without need. */
    boolean hasChoice() {
        return url.readsFromReplicas()
                && !transaction.isOpen()
                && !links.isNeeded(Link.Role.WRITER)
                && !links.isNeeded(Link.Role.READER);
    }

    /**
     * Runs a call that is no statement of the application and changes nothing, so that it can always be repeated.
     *
     * @param needsData false if any server gives the same answer
     */
    <T> @Nullable T query(Execution<T> call, boolean needsData, Wait wait) throws SQLException {
        boolean mayUseEither = !needsData && hasChoice();
        Link.Role role = mayUseEither ? router.preferredRole(lastRole) : role();
        for (int attempt = 0; ; attempt++) {
            boolean triesOtherNext = mayUseEither && attempt % 2 == 0;
            wait.shareAmong(triesOtherNext ? 2 : 1);
            Link link = needsData || transaction.isOpen()
                    ? tryEnter(Kind.NEUTRAL, role, wait)
                    : links.tryEnterBriefly(role, wait);
            if (link != null) {
                try (var _ = wait.guard(link)) {
                    return call.run(link);
                } catch (SQLException e) {
                    throwUnlessHarmless(e, Kind.NEUTRAL, link, /* isSent= */ false);
                    router.avoidForValidation(link);
                    wait.note(link.abortReason(), e);
                } finally {
                    router.leave(link);
                }
            }
            role = mayUseEither ? role.other() : role;
            if (!triesOtherNext) {
                wait.pause();
            }
        }
    }

    <T> @Nullable T execute(SqlEffect effect, Execution<T> execution, Wait wait) throws SQLException {
        Kind kind = effect.kind();
        if (kind == Kind.COMMIT) {
            transaction.requireNoFailedCommit();
        }
        for (; ; wait.pause()) {
            boolean isFirst = !transaction.isOpen();
            Link link = tryEnter(kind, roleFor(effect), wait);
            if (link == null) {
                continue;
            }
            List<Pin> newPins = null;
            try {
                wait.requireNotCancelled();
                execution.bind(link);
                newPins = beforeSending(effect, execution, link);
                T result = execution.run(link);
                afterSuccess(effect, execution, link);
                return result;
            } catch (SQLException e) {
                if (newPins == null || link.isLostBy(e)) {
                    throwUnlessHarmless(e, kind, link, /* isSent= */ newPins != null);
                    wait.note(link.abortReason(), e);
                } else {
                    newPins.forEach(link.pins::remove);
                    if (execution.switchesCatalog()) {
                        state.afterErrorInOtherCatalog(link, /* mustRestore= */ hasReadOnlyCode(e));
                    }
                    undoOrThrow(e, effect, link, /* isRepeatable= */ isFirst && execution.isRepeatable(), wait);
                }
            } finally {
                router.leave(link);
            }
        }
    }

    /** A query about an earlier statement goes to the link of that statement. */
    private Link.Role roleFor(SqlEffect effect) {
        Link earlier = state.results.linkFor(effect.dependency());
        return earlier != null && earlier.role == Link.Role.WRITER ? Link.Role.WRITER : role();
    }

    /** Null if the route allows no work now. */
    private @Nullable Link tryEnter(Kind kind, Link.Role role, Wait wait) throws SQLException {
        links.requireOpen();
        Link link = transaction.link();
        if (link != null && router.enter(link, /* mayMove= */ false, Router.Pass.NONE)) {
            return link;
        }
        if (kind == Kind.ROLLBACK) {
            transaction.end();
        } else if (link != null) {
            throw transaction.lose(kind, /* mayHaveRun= */ false, link, null);
        }
        return links.tryEnter(role, wait);
    }

    private List<Pin> beforeSending(SqlEffect effect, Execution<?> execution, Link link) throws SQLException {
        if (link.role == Link.Role.READER && effect.has(Trait.ALLOWS_WRITES)) {
            throw SqlErrors.writeOnReader();
        }
        state.require(effect, link);
        if (transaction.isCommittedBy(effect.kind()) && transaction.isOpen()) {
            router.beginCommit(link);
        }
        if (link.isAborted()) {
            throw new SQLException("not sent");
        }
        if (link.isStreaming()) {
            link.hasWholeResult = new AtomicBoolean(true);
        }
        lastRole = link.role;
        List<Pin> newPins = link.pins.beforeSending(effect, execution);
        state.beforeSending(effect, execution, link);
        transaction.beforeSending(effect.kind(), link);
        return newPins;
    }

    private void afterSuccess(SqlEffect effect, Execution<?> execution, Link link) throws SQLException {
        Kind kind = effect.kind();
        int flags = link.flags();
        boolean wasAutoCommit = transaction.isAutoCommit;
        transaction.afterSuccess(effect, link);
        if (transaction.needsFlags(kind, /* hasFailed= */ false) && !effect.has(Trait.MAY_SEND_NOTHING)) {
            // Connector/J clears the flags when it closes a prepared statement of its own, as it may after a batch.
            boolean mayBeCleared = flags == 0 && !execution.isRepeatable();
            follow(
                    mayBeCleared ? link.askForFlags() : flags,
                    kind,
                    link,
                    /* isCertain= */ kind != Kind.OTHER && !effect.has(Trait.MAY_CHAIN));
        }
        rememberAutoCommit(wasAutoCommit, link);
        if (effect.changes().contains(SessionValues.SQL_MODE)) {
            hasBackslashEscapes = (flags & ServerStatus.NO_BACKSLASH_ESCAPES) == 0;
        }
        link.pins.afterSuccess(effect, execution);
        state.afterSuccess(effect, execution, link, flags);
    }

    /** @param isCertain whether the text is enough if the flags are unknown */
    private void follow(int flags, Kind kind, Link link, boolean isCertain) {
        if (flags != ServerStatus.UNKNOWN) {
            transaction.follow(flags, kind, link);
        } else if (!isCertain) {
            link.pins.add(Pin.Cause.UNKNOWN.pin());
        }
    }

    private void rememberAutoCommit(boolean wasOn, Link link) {
        if (transaction.isAutoCommit != wasOn) {
            settings.putOrPin(
                    SessionValues.AUTOCOMMIT, target -> target.execute("SET autocommit = " + (wasOn ? 0 : 1)), link);
        }
    }

    private void afterError(Kind kind, Link link) {
        if (transaction.needsFlags(kind, /* hasFailed= */ true)) {
            boolean wasAutoCommit = transaction.isAutoCommit;
            int flags = link.askForFlags();
            follow(flags, kind, link, /* isCertain= */ link.isAborted() && kind != Kind.OTHER);
            rememberAutoCommit(wasAutoCommit, link);
        }
    }

    /** Returns if the server refused the statement as read-only, and the statement has left nothing behind. */
    private void undoOrThrow(SQLException error, SqlEffect effect, Link link, boolean isRepeatable, Wait wait)
            throws SQLException {
        Kind kind = effect.kind();
        if (!hasReadOnlyCode(error) || link.role != Link.Role.WRITER) {
            afterError(kind, link);
            throw error;
        }
        boolean isRefusal =
                isReadOnly(link, wait) || String.valueOf(error.getMessage()).contains("read-only");
        boolean isAlone = isRepeatable && !link.pins.mayHideTransaction();
        if (isRefusal
                && isAlone
                && (kind == Kind.READ || kind == Kind.WRITE)
                && effect.changes().isEmpty()
                && effect.pins().isEmpty()) {
            try {
                link.execute("ROLLBACK");
            } catch (SQLException e) {
                link.abort("the connection to " + link.server + " was lost");
            }
            transaction.release();
            return;
        }
        if (!transaction.isOpen() || !isRefusal || kind == Kind.OTHER) {
            afterError(kind, link);
        }
        if (isRefusal && (transaction.isOpen() || link.pins.mayHideTransaction())) {
            state.save();
            link.abort(link.server + " has become read-only");
            throw transaction.lose(kind, /* mayHaveRun= */ false, link, error);
        }
        throw error;
    }

    private static boolean hasReadOnlyCode(SQLException error) {
        return READ_ONLY_CODES.contains(SqlErrors.serverError(error).getErrorCode());
    }

    private boolean isReadOnly(Link link, Wait wait) {
        try {
            return !links.check(link, wait);
        } catch (SQLException e) {
            return link.isLostBy(e);
        }
    }

    /** Returns if the link was lost, but the statement had no effect and no transaction was lost with it. */
    private void throwUnlessHarmless(SQLException error, Kind kind, Link link, boolean isSent) throws SQLException {
        if (!isSent) {
            links.requireOpen();
        }
        if (error instanceof SqlErrors.CannotMove || !link.isLostBy(error)) {
            throw error;
        }
        if (kind == Kind.ROLLBACK) {
            transaction.end();
        } else if (transaction.isOpen()) {
            throw transaction.lose(kind, isSent, link, error);
        } else if (isSent
                && (kind.touchesData() || (transaction.isCommittedBy(kind) && link.pins.mayHideTransaction()))) {
            throw interrupted(kind, link, error);
        }
    }

    private SQLException interrupted(Kind kind, Link link, SQLException cause) {
        if (kind != Kind.READ && kind != Kind.NEUTRAL) {
            return SqlErrors.outcomeUnknown(link.abortReason(), cause);
        }
        boolean refusesWrites = link.role == Link.Role.READER
                || (isReadOnly
                        && url.enforcesReadOnly()
                        && !link.isMariaDbServer
                        && !settings.contains(SessionValues.READ_ONLY)
                        && !state.needs(link));
        return kind == Kind.NEUTRAL || refusesWrites
                ? SqlErrors.readInterrupted(link.abortReason(), cause)
                : SqlErrors.queryOutcomeUnknown(link.abortReason(), cause);
    }

    /** Explains an error in reading the result of a statement of this kind. */
    @SuppressWarnings("ReferenceEquality")
    SQLException explain(SQLException error, Kind kind, Link link) {
        boolean isInTransaction = transaction.link() == link;
        if (link.isLostBy(error)) {
            return isInTransaction
                    ? transaction.lose(Kind.READ, /* mayHaveRun= */ true, link, error)
                    : interrupted(kind, link, error);
        }
        if (isInTransaction && error.getErrorCode() > 0) {
            afterError(Kind.READ, link);
        }
        return error;
    }
}
