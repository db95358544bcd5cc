package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.OracleGtidSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a channel the configured accounts, one after the other, while its source answers the login with error 1045. It
 * belongs to one step that waits for a channel which the plan has started, and sends nothing before that error appears.
 */
final class LoginRetry {

    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

    private static final String UNAPPLIED =
            "a change of account would discard relay logs that are not applied yet; run start-replica once they are";

    private final ServerWriter connection;
    private final String channel;
    private final StepCalls.Call start;
    private final Supplier<Verdict> guard;

    /** Null until the first denial. */
    private @Nullable Deque<ReplicationCredentials> untried;

    private Optional<ReplicationCredentials> original = Optional.empty();
    private boolean isReplaced;
    private boolean hasEnded;
    private String result = "";

    /**
     * @param start starts both threads in the way that the plan did
     * @param guard whether this node may still change the server
     */
    LoginRetry(ServerWriter connection, String channel, StepCalls.Call start, Supplier<Verdict> guard) {
        this.connection = connection;
        this.channel = channel;
        this.start = start;
        this.guard = guard;
    }

    /** The part that a wait sees. */
    interface Hook {

        Hook NONE = status -> false;

        /** Returns whether the channel was denied and now tries another account, so that the status is out of date. */
        boolean retryIfDenied(ReplicationStatus status) throws ServerException;
    }

    /** What was done about a denial, as a clause; empty if there was none. */
    String result() {
        return result;
    }

    boolean retryIfDenied(ReplicationStatus status) throws ServerException {
        if (hasEnded
                || status.channel(channel).filter(ReplicationChannel::isDenied).isEmpty()) {
            return false;
        }
        ReplicationCredentials next = untried().poll();
        if (next == null) {
            giveUp();
            return false;
        }
        try {
            switchTo(next);
            isReplaced = true;
            result = "after error 1045 it logs in with the configured account " + next.user();
        } catch (StepFailure obstacle) {
            hasEnded = true;
            result = "the configured account was not tried, because " + obstacle.reason();
        }
        return !hasEnded;
    }

    private Deque<ReplicationCredentials> untried() throws ServerException {
        Deque<ReplicationCredentials> accounts = untried;
        if (accounts == null) {
            accounts = new ArrayDeque<>(connection.channelSettings().readConfiguredCredentials());
            original = accounts.isEmpty()
                    ? Optional.empty()
                    : connection.channelSettings().readStoredCredentials(channel);
            if (original.filter(stored -> stored.password().reveal().isEmpty()).isPresent()) {
                // The operator has chosen not to store a password on this server.
                accounts.clear();
                result = "its channel stores no password, and Quorate stores none for it";
            } else {
                result = accounts.isEmpty()
                        ? "set ReplicationUser and ReplicationPassword, reload the nodes, and run start-replica"
                        : "";
                original.ifPresent(accounts::remove);
            }
            untried = accounts;
        }
        return accounts;
    }

    private void giveUp() throws ServerException {
        hasEnded = true;
        if (isReplaced || result.isEmpty()) {
            result = "the source denies the configured account too; correct ReplicationPassword or the result of"
                    + " ReplicationCredentialsQuery, or the account on the source, and run start-replica";
        }
        if (isReplaced && original.isPresent()) {
            // Another source may still accept the channel's own account.
            try {
                switchTo(original.get());
            } catch (StepFailure obstacle) {
                result += "; its own account was not restored, because " + obstacle.reason();
            }
        }
    }

    private void switchTo(ReplicationCredentials account) throws ServerException, StepFailure {
        if (!keepsRelayLogs(connection.readStatus()) && !connection.awaitRelayLogsApplied(channel, APPLY_TIMEOUT)) {
            throw new StepFailure(UNAPPLIED);
        }
        StepFailure.require(guard.get());
        stopAndChange(account);
        start.run();
    }

    /** The SQL thread is stopped only once it has applied everything, so this start discards nothing. */
    private void restartAfterRejection(ServerException rejection) {
        try {
            start.run();
        } catch (StepFailure obstacle) {
            result = "it was not started again, because " + obstacle.reason();
        } catch (ServerException e) {
            rejection.addSuppressed(e);
        }
    }

    private void stopAndChange(ReplicationCredentials account) throws ServerException, StepFailure {
        connection.stopReplication(channel, ReplicationThreads.IO);
        if (!keepsRelayLogs(connection.readStatus())) {
            // A login may have succeeded just before the stop. Only now is it certain what the relay logs hold.
            if (!connection.awaitRelayLogsApplied(channel, APPLY_TIMEOUT)) {
                if (isApplying(connection.readStatus())) {
                    connection.startReplication(channel, ReplicationThreads.IO);
                }
                throw new StepFailure(UNAPPLIED);
            }
            connection.stopReplication(channel, ReplicationThreads.SQL);
        }
        try {
            connection.channelSettings().setCredentials(channel, account);
        } catch (ServerException e) {
            if (e.errorNumber() != 0) {
                restartAfterRejection(e);
            }
            throw e;
        }
    }

    /** MySQL changes the account while the SQL thread runs. With both threads stopped, any server discards its relay logs. */
    private boolean keepsRelayLogs(ReplicationStatus status) {
        return isApplying(status)
                && status.executed().filter(OracleGtidSet.class::isInstance).isPresent();
    }

    private boolean isApplying(ReplicationStatus status) {
        return status.channel(channel)
                .filter(found -> found.sqlThread().isRunning())
                .isPresent();
    }
}
