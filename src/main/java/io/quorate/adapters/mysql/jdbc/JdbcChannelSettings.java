package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class JdbcChannelSettings implements ChannelSettings.Writer {

    private static final String STORED_CREDENTIALS = "SELECT user_name, user_password FROM mysql.slave_master_info"
            + " WHERE user_name <> '' ORDER BY channel_name <> ";

    private static final String CONNECTION_CONFIGURATION =
            "SELECT * FROM performance_schema.replication_connection_configuration";

    /**
     * Errors whose text quotes part of the statement, and may therefore contain the password: bad syntax, invalid
     * characters, a string that is too long, and an invalid value.
     */
    private static final Set<Integer> ERRORS_THAT_QUOTE_STATEMENT = Set.of(1064, 1300, 1470, 1525);
    /** The columns of a credentials query: user, password, CA file, certificate file and key file. */
    private static final int CREDENTIALS_COLUMN_COUNT = 5;

    /** The host name that stands for no source; see {@link io.quorate.model.Instance#channel()}. */
    private static final String NO_SOURCE = "_";

    private final SessionRunner calls;
    private final ReplicationCommands commands;
    private final String credentialsQuery;
    private final Optional<ReplicationCredentials> fallbackAccount;

    /**
     * @param credentialsQuery {@code ReplicationCredentialsQuery}; empty when not configured
     * @param fallbackAccount {@code ReplicationUser} and {@code ReplicationPassword}
     */
    JdbcChannelSettings(
            SessionRunner calls,
            ReplicationCommands commands,
            String credentialsQuery,
            Optional<ReplicationCredentials> fallbackAccount) {
        this.fallbackAccount = fallbackAccount;
        this.calls = calls;
        this.commands = commands;
        this.credentialsQuery = SqlText.withoutTerminator(credentialsQuery);
    }

    @Override
    public void setDelay(String channel, Duration delay) throws ServerException {
        calls.call(session -> commands.run(session, dialect -> dialect.setDelay(channel, delay.toSeconds())));
    }

    @Override
    public Optional<ReplicationCredentials> readCredentials(String channel) throws ServerException {
        return calls.call(session -> readCredentials(session, channel)).or(() -> fallbackAccount);
    }

    private Optional<ReplicationCredentials> readCredentials(Session session, String channel) throws SQLException {
        Optional<ReplicationCredentials> configuredCredentials =
                credentialsQuery.isEmpty() ? Optional.empty() : parseCredentials(session.query(credentialsQuery));
        if (configuredCredentials.isPresent() || commands.isMariaDb(session)) {
            return configuredCredentials;
        }
        return parseCredentials(
                queryIfPermitted(session, STORED_CREDENTIALS + SqlText.quote(channel) + ", channel_name LIMIT 1"));
    }

    /** Reads the columns by position, because the user's query may name them freely. */
    static Optional<ReplicationCredentials> parseCredentials(List<Row> rows) {
        if (rows.isEmpty() || rows.get(0).first().orElse("").isEmpty()) {
            return Optional.empty();
        }
        List<String> values = rows.get(0).texts(CREDENTIALS_COLUMN_COUNT);
        return Optional.of(new ReplicationCredentials(
                values.get(0), Secret.of(values.get(1)), values.get(2), values.get(3), values.get(4)));
    }

    @Override
    public void setCredentials(String channel, ReplicationCredentials credentials) throws ServerException {
        calls.call(session -> {
            try {
                commands.run(session, dialect -> dialect.setCredentials(channel, credentials));
            } catch (SQLException e) {
                throw withoutPassword(e);
            }
            commands.unstoredAccounts().markStored(channel);
            return true;
        });
    }

    /** Replaces an error whose text could contain the password. */
    static SQLException withoutPassword(SQLException error) {
        return ERRORS_THAT_QUOTE_STATEMENT.contains(error.getErrorCode())
                ? new SQLException(
                        "The replication credentials were rejected; check their length and characters",
                        error.getSQLState(),
                        error.getErrorCode())
                : error;
    }

    @Override
    public Map<ChannelOption, String> readOptions(String channel) throws ServerException {
        return calls.call(session -> {
            Map<ChannelOption, String> options = commands.statusOptions(session, channel);
            if (!commands.isMariaDb(session)) {
                options.putAll(ChannelOption.read(queryIfPermitted(session, CONNECTION_CONFIGURATION), channel));
            }

            return options;
        });
    }

    static List<Row> queryIfPermitted(Session session, String sql) throws SQLException {
        try {
            return session.query(sql);
        } catch (SQLException e) {
            if (SqlErrors.isAccessDenied(e) || SqlErrors.isUnknownToServer(e)) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public void copyOptions(String channel, Map<ChannelOption, String> options) throws ServerException {
        calls.call(session -> {
            Map<ChannelOption, String> existingOptions = commands.statusOptions(session, channel);
            ServerVersion version = commands.version(session);
            Map<ChannelOption, String> optionsToSet = new HashMap<>(options);
            optionsToSet
                    .keySet()
                    .removeIf(option -> option.isHostSpecific()
                            || (option.isPath() && existingOptions.containsKey(option))
                            || !option.existsIn(version));
            if (existingOptions.isEmpty()) {
                // A new channel needs a host. Without one, MySQL does not list the channel, and MariaDB treats it as a
                // duplicate of the default channel.
                optionsToSet.put(ChannelOption.HOST, NO_SOURCE);
            }
            return optionsToSet.isEmpty()
                    ? List.of()
                    : commands.run(session, dialect -> dialect.setOptions(channel, optionsToSet));
        });
    }
}
