package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts MySQL channels whose account was only passed to {@code START REPLICA USER = ... PASSWORD = ...}. The server
 * forgets that account when the I/O thread ends. Quorate reads the account with {@code ReplicationCredentialsQuery} and
 * passes it to {@code START REPLICA} again. It does not store the account, because the DBA chose not to store the
 * password. Used by one thread at a time.
 */
final class UnstoredAccounts {

    private static final Logger LOG = LoggerFactory.getLogger(UnstoredAccounts.class);

    private static final String STORED_ACCOUNT_QUERY =
            "SELECT user_name, user_password <> '' OR ssl_cert <> '' AS has_secret"
                    + " FROM mysql.slave_master_info WHERE channel_name = ";

    private final ReplicationCommands commands;
    private final String credentialsQuery;

    /**
     * The channels that had an unstored account when they were stopped. They must be remembered, because a stopped
     * channel shows its stored account, which may be obsolete.
     */
    private final Set<String> stoppedWithUnstoredAccount = new HashSet<>();

    /** @param credentialsQuery empty when not configured */
    UnstoredAccounts(ReplicationCommands commands, String credentialsQuery) {
        this.commands = commands;
        this.credentialsQuery = SqlText.withoutTerminator(credentialsQuery);
    }

    /** Call before the I/O thread is stopped. Sends nothing unless a credentials query is configured. */
    void beforeStop(Session session, String channel) throws SQLException {
        if (!credentialsQuery.isEmpty() && hasUnstoredAccount(session, channel)) {
            stoppedWithUnstoredAccount.add(channel);
        }
    }

    /** Call when the channel has been given a stored account. */
    void markStored(String channel) {
        stoppedWithUnstoredAccount.remove(channel);
    }

    /** Throws if the I/O thread could not be restarted after a stop, because its account would be lost. */
    void requireRestartable(Session session, String channel) throws SQLException {
        if (hasUnstoredAccount(session, channel)
                && readConfiguredAccount(session).isEmpty()) {
            throw SqlErrors.notSent(
                    "the I/O thread was not restarted, because its account is not stored and would be lost;"
                            + " make ReplicationCredentialsQuery return the account over TLS, or store it with CHANGE REPLICATION SOURCE TO");
        }
    }

    /** Runs a {@code START} statement that includes the I/O thread, adding the account if the channel needs one. */
    void start(Session session, String channel, Function<Dialect, String> statement) throws SQLException {
        boolean needsAccount = !credentialsQuery.isEmpty()
                && (stoppedWithUnstoredAccount.contains(channel) || hasUnstoredAccount(session, channel));
        Optional<ReplicationCredentials> account = needsAccount ? tryReadConfiguredAccount(session) : Optional.empty();
        if (account.isEmpty()) {
            commands.run(session, statement);
            return;
        }
        try {
            commands.run(session, dialect -> withAccount(statement.apply(dialect), channel, account.get()));
        } catch (SQLException e) {
            throw JdbcChannelSettings.withoutPassword(e);
        }
        stoppedWithUnstoredAccount.remove(channel);
    }

    private static String withAccount(String startStatement, String channel, ReplicationCredentials account) {
        String forChannel = " FOR CHANNEL " + SqlText.quote(channel);
        return startStatement.substring(0, startStatement.lastIndexOf(forChannel)) + " USER = "
                + SqlText.quoteWithEscapes(account.user()) + " PASSWORD = "
                + SqlText.quoteWithEscapes(account.password().reveal()) + forChannel;
    }

    /**
     * Whether the channel's account is not stored on the server. While the I/O thread runs, the replica status shows
     * the user given to {@code START REPLICA}, whereas {@code mysql.slave_master_info} shows the stored user.
     */
    private boolean hasUnstoredAccount(Session session, String channel) throws SQLException {
        if (commands.isMariaDb(session)) {
            return false;
        }
        Optional<String> user =
                commands.status(session, channel).map(row -> row.textOrEmpty("source_user", "master_user"));
        if (user.isEmpty() || user.get().isEmpty()) {
            return user.isPresent();
        }
        List<Row> storedAccounts =
                JdbcChannelSettings.queryIfPermitted(session, STORED_ACCOUNT_QUERY + SqlText.quote(channel));
        return storedAccounts.stream()
                .anyMatch(row -> !row.textOrEmpty("user_name").equals(user.get()) || !row.isYes("has_secret"));
    }

    private Optional<ReplicationCredentials> readConfiguredAccount(Session session) throws SQLException {
        return credentialsQuery.isEmpty() || !session.mayCarryPasswords()
                ? Optional.empty()
                : JdbcChannelSettings.parseCredentials(session.query(credentialsQuery));
    }

    /**
     * The configured account; empty if the query fails. The failure is only logged, because it must not keep the
     * applier of a promotion candidate from starting. The I/O thread then reports its own login error.
     */
    private Optional<ReplicationCredentials> tryReadConfiguredAccount(Session session) throws SQLException {
        try {
            return readConfiguredAccount(session);
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            LOG.warn(
                    "ReplicationCredentialsQuery failed with error [{}], so the channel is started without credentials",
                    e.getErrorCode());
            return Optional.empty();
        }
    }
}
