package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationFilter;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.PasswordSql;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

class JdbcChannelSettings implements ChannelSettings.Writer {

    private static final String STORED_CREDENTIALS = "SELECT user_name, user_password FROM mysql.slave_master_info"
            + " WHERE user_name <> '' ORDER BY channel_name <> ";

    private static final String CONNECTION_CONFIGURATION =
            "SELECT * FROM performance_schema.replication_connection_configuration";
    private static final String APPLIER_CONFIGURATION =
            "SELECT * FROM performance_schema.replication_applier_configuration";

    /**
     * Errors whose text quotes part of the statement, and may therefore contain the password: bad syntax, invalid
     * characters, a string that is too long, and an invalid value.
     */
    private static final Set<Integer> ERRORS_THAT_QUOTE_STATEMENT = Set.of(1064, 1300, 1470, 1525);
    /** The columns of a credentials query: user, password, CA file, certificate file and key file. */
    private static final int CREDENTIALS_COLUMN_COUNT = 5;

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
        calls.call(session -> changeOptions(session, channel, dialect -> dialect.setDelay(channel, delay.toSeconds())));
    }

    @Override
    public Optional<ReplicationCredentials> readCredentials(String channel) throws ServerException {
        return calls.call(session -> readCredentials(session, channel)).or(() -> fallbackAccount);
    }

    /** Fails also if only the configured account would be used, so that a takeover is refused before it begins. */
    private Optional<ReplicationCredentials> readCredentials(Session session, String channel) throws SQLException {
        requireConfidential(session);
        Optional<ReplicationCredentials> queried = queryCredentials(session);
        return queried.isPresent() ? queried : storedCredentials(session, channel);
    }

    static void requireConfidential(Session session) throws SQLException {
        if (!session.mayCarryPasswords()) {
            throw PasswordSql.refusal();
        }
    }

    private Optional<ReplicationCredentials> queryCredentials(Session session) throws SQLException {
        requireConfidential(session);
        return credentialsQuery.isEmpty() ? Optional.empty() : parseCredentials(session.query(credentialsQuery));
    }

    private Optional<ReplicationCredentials> storedCredentials(Session session, String channel) throws SQLException {
        return commands.isMariaDb(session)
                ? Optional.empty()
                : parseCredentials(queryIfPermitted(
                        session, STORED_CREDENTIALS + SqlText.quote(channel) + ", channel_name LIMIT 1"));
    }

    @Override
    public List<ReplicationCredentials> readConfiguredCredentials() throws ServerException {
        return Stream.concat(calls.call(this::queryCredentials).stream(), fallbackAccount.stream())
                .distinct()
                .toList();
    }

    @Override
    public Optional<ReplicationCredentials> readStoredCredentials(String channel) throws ServerException {
        return calls.call(session -> storedCredentials(session, channel));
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
                changeOptions(session, channel, dialect -> dialect.setCredentials(channel, credentials));
            } catch (SQLException e) {
                throw withoutPassword(e);
            }
            commands.unstoredAccounts().markStored(channel);
            commands.protectLogin(session, channel);
            return true;
        });
    }

    /** Runs a {@code CHANGE} statement that names no source. MariaDB resets the heartbeat period in every such statement. */
    private List<Row> changeOptions(Session session, String channel, Function<Dialect, String> statement)
            throws SQLException {
        String period = commands.isMariaDb(session)
                ? commands.statusOptions(session, channel).get(ChannelOption.HEARTBEAT_PERIOD)
                : null;
        String heartbeat = period == null
                ? ""
                : ", " + ChannelOption.assignments("MASTER_", Map.of(ChannelOption.HEARTBEAT_PERIOD, period));
        return commands.run(session, dialect -> statement.apply(dialect) + heartbeat);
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

    @Override
    public Optional<ChannelSetup> readSetup(String channel) throws ServerException {
        return calls.call(session -> {
            Row status = commands.status(session, channel).orElse(null);
            if (status == null) {
                return Optional.empty();
            }
            List<Row> rows = new ArrayList<>(List.of(status));
            List<String> omissions = new ArrayList<>();
            if (!commands.isMariaDb(session)) {
                for (String table : List.of(CONNECTION_CONFIGURATION, APPLIER_CONFIGURATION)) {
                    queryIfPermitted(session, table).stream()
                            .filter(row -> row.textOrEmpty("channel_name").equalsIgnoreCase(channel))
                            .forEach(rows::add);
                }
                omissions.addAll(omissions(rows));
            }
            SortedMap<String, String> options = new TreeMap<>();
            ChannelOption.read(rows, channel).forEach((option, value) -> options.put(option.name(), value));
            return Optional.of(new ChannelSetup(channel, options, ReplicationFilter.read(status), omissions));
        });
    }

    /** @param rows of the replica status, and of the two tables that could be read */
    private static List<String> omissions(List<Row> rows) {
        List<String> omissions = new ArrayList<>();
        if (rows.size() < 3) {
            omissions.add(
                    "compression, heartbeat and the applier's checks, which Quorate cannot read from performance_schema");
        }
        if (rows.stream().anyMatch(row -> row.isYes("source_connection_auto_failover"))) {
            omissions.add("SOURCE_CONNECTION_AUTO_FAILOVER, because the copy replaces its list of sources");
        }
        if (rows.stream()
                .flatMap(row -> row.text("assign_gtids_to_anonymous_transactions_type").stream())
                .anyMatch(type -> !type.equals("OFF"))) {
            omissions.add("ASSIGN_GTIDS_TO_ANONYMOUS_TRANSACTIONS, which rules out auto-positioning");
        }
        return omissions;
    }

    @Override
    public void create(ChannelSetup setup) throws ServerException {
        calls.call(session -> {
            Map<ChannelOption, String> options = ChannelOption.of(setup, commands.version(session));
            commands.run(session, dialect -> dialect.setOptions(setup.name(), options));
            // A new channel starts with the filters of the option file.
            Map<String, String> present = commands.status(session, setup.name())
                    .map(ReplicationFilter::read)
                    .orElseGet(TreeMap::new);
            for (ReplicationFilter filter : ReplicationFilter.values()) {
                String wanted = setup.filters().getOrDefault(filter.name(), "");
                if (!wanted.equals(present.getOrDefault(filter.name(), ""))) {
                    commands.run(session, dialect -> dialect.setFilter(setup.name(), filter, wanted));
                }
            }
            return true;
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
                            || option.isPartOfRole()
                            || (option.isPath() && existingOptions.containsKey(option))
                            || !option.existsIn(version));
            if (existingOptions.isEmpty()) {
                // A new channel needs a host. Without one, MySQL does not list the channel, and MariaDB treats it as a
                // duplicate of the default channel.
                optionsToSet.put(ChannelOption.HOST, ChannelOption.NO_SOURCE);
            }
            Optional.ofNullable(existingOptions.get(ChannelOption.HEARTBEAT_PERIOD))
                    .filter(period -> !optionsToSet.isEmpty())
                    .ifPresent(period -> optionsToSet.putIfAbsent(ChannelOption.HEARTBEAT_PERIOD, period));
            return optionsToSet.isEmpty()
                    ? List.of()
                    : commands.run(session, dialect -> dialect.setOptions(channel, optionsToSet));
        });
    }
}
