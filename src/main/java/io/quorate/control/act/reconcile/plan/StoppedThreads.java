package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.diagnose.analysis.IoThreadStopReason;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells why a replica's threads have stopped, and whether a restart can help.
 *
 * @param uptime the replica's uptime
 */
record StoppedThreads(ReplicationChannel channel, Duration uptime) {

    /** The source refused the login for now: it had too many connections, was shutting down or was in offline mode. */
    private static final Set<Integer> TRANSIENT_LOGIN_ERRORS = Set.of(1040, 1053, 1203, 1226, 3032);

    /** The SQL thread could not read its relay log. MySQL 8.0 and later use the second number. */
    private static final Set<Integer> RELAY_LOG_ERRORS = Set.of(1594, 13121);

    private static final Pattern MARIADB_RETRY_LIMIT =
            Pattern.compile("retry-time: (\\d{1,9}) +maximum-retries: (\\d{1,9}) ");

    /** The server must be a replica. */
    static StoppedThreads of(Instance replica) {
        return new StoppedThreads(replica.channel().orElseThrow(), replica.uptime());
    }

    /** Empty if the SQL thread runs, and the I/O thread runs or is connecting with an account that was not denied. */
    Optional<Threads> threads() {
        if (needsIoStart()) {
            return Optional.of(isSqlStopped() ? Threads.BOTH : Threads.IO);
        }
        return isSqlStopped() ? Optional.of(Threads.SQL) : Optional.empty();
    }

    boolean isIoStopped() {
        return channel.ioThread() == ThreadState.STOPPED;
    }

    /** A start tries the configured account if the source denies the channel's own. */
    boolean needsIoStart() {
        return isIoStopped() || channel.isDenied();
    }

    boolean isSqlStopped() {
        return channel.sqlThread() == ThreadState.STOPPED;
    }

    /** Whether a statement stopped at least one thread. The other thread is then left alone too. */
    boolean isDeliberate() {
        return (isSqlStopped() && !channel.sqlError().isPresent())
                || (isIoStopped() && (!channel.ioError().isPresent() || hadConnectionAttemptsLeft()));
    }

    /** An I/O thread keeps its last connection error when an operator stops it. */
    private boolean hadConnectionAttemptsLeft() {
        if (IoThreadStopReason.ofFailedConnection(channel) == IoThreadStopReason.STOPPED_BY_OPERATOR) {
            return true;
        }
        // MariaDB reports its limit but not its attempts. The default limit takes more than two months to reach.
        Matcher limit = MARIADB_RETRY_LIMIT.matcher(channel.ioError().message());
        return limit.find()
                && uptime.toSeconds() < Long.parseLong(limit.group(1)) * (Long.parseLong(limit.group(2)) - 1);
    }

    /** Whether the relay logs are unreadable, and GTIDs tell the source what to send again. */
    boolean needsRefetch() {
        return isSqlStopped() && RELAY_LOG_ERRORS.contains(channel.sqlError().number()) && channel.usesGtid();
    }

    /** Refuses if the SQL thread would stop again. */
    Verdict mayRestartSql() {
        ReplicationError error = channel.sqlError();
        return isSqlStopped() && error.isPresent() && !error.isLockConflict() && !needsRefetch()
                ? Verdict.refused("its SQL thread stopped with error " + error.number()
                        + ", which is not transient, and Quorate never skips a transaction")
                : Verdict.allowed();
    }

    boolean isPositionRejected() {
        return isIoStopped() && channel.ioError().isPositionRejected();
    }

    /** Refuses if the I/O thread would stop again with the same source. */
    Verdict mayRestartIo() {
        ReplicationError error = channel.ioError();
        if (!isIoStopped()
                || !error.isPresent()
                || error.isLostConnection()
                || error.isAccessDenied()
                || TRANSIENT_LOGIN_ERRORS.contains(error.number())) {
            return Verdict.allowed();
        }
        return Verdict.refused("its I/O thread stopped with error " + error.number()
                + (error.isPositionRejected()
                        ? ": the binary logs of " + channel.source() + " do not continue from its position"
                        : ", which is not transient"));
    }
}
