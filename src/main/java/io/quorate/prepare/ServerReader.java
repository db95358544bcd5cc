package io.quorate.prepare;

import io.quorate.model.Grant.Scope;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import io.quorate.mysql.Accounts;
import io.quorate.mysql.dialect.Dialect;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.Session;
import io.quorate.mysql.sql.SqlErrors;
import io.quorate.mysql.sql.SqlText;
import io.quorate.prepare.Server.AccountName;
import io.quorate.prepare.Server.Channel;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads one server. It changes nothing. */
final class ServerReader {

    private static final String SYSTEM_SCHEMAS = "('mysql', 'sys', 'information_schema', 'performance_schema')";
    private static final int MAX_EVENTS = 100_000;

    /** Events that manage accounts or load time zones, as an installation does, and the events that frame them. */
    private static final Pattern INSTALLATION_EVENT = Pattern.compile(
            "(?is)(use `[^`]*`; )?\\s*((CREATE|ALTER|DROP|RENAME)( OR REPLACE)? (USER|ROLE)|GRANT|REVOKE|FLUSH|BEGIN|COMMIT"
                    + "|SET (PASSWORD|DEFAULT ROLE)|(TRUNCATE|ALTER) TABLE `?time_zone|(INSERT INTO|DELETE FROM) `?(time_zone|mysql\\b)).*"
                    + "|table_id: \\d+ \\(mysql\\..*");

    private final Goal goal;
    private final AdminSessions sessions;
    private final InstanceKey key;
    private final Session session;
    private final Map<String, String> variables;
    private final ServerVersion version;

    ServerReader(Goal goal, AdminSessions sessions, InstanceKey key) throws SQLException {
        this.goal = goal;
        this.sessions = sessions;
        this.key = key;
        this.session = sessions.to(key);
        this.variables = variables(session, "SHOW GLOBAL VARIABLES");
        this.version = ServerVersion.parse(value("version"), value("version_comment"));
    }

    private static Map<String, String> variables(Session session, String query) throws SQLException {
        Map<String, String> values = new HashMap<>();
        for (Row row : session.query(query)) {
            values.put(
                    ServerSettings.normalizeName(row.texts(2).get(0)),
                    row.texts(2).get(1));
        }
        return values;
    }

    private String value(String variable) {
        return variables.getOrDefault(variable, "");
    }

    private List<String> column(String query) throws SQLException {
        return session.query(query).stream()
                .flatMap(row -> row.first().stream())
                .toList();
    }

    Server read() throws SQLException, IOException {
        // Without these privileges, the server would hide tables and replicas, and so look unused.
        Privileges own = new Privileges(column("SHOW GRANTS"));
        if (!own.has("SELECT", Scope.GLOBAL) || !own.has("PROCESS", Scope.GLOBAL)) {
            throw SqlErrors.notSent("the administrator lacks SELECT or PROCESS ON *.*; use an account that has"
                    + " ALL PRIVILEGES ON *.* WITH GRANT OPTION");
        }
        boolean canPersist = value("persisted_globals_load").equals("ON");
        ServerSettings settings = new ServerSettings(
                variables,
                canPersist ? variables(session, "SELECT * FROM performance_schema.persisted_variables") : Map.of());
        Map<AccountName, Privileges> grants = new HashMap<>();
        Map<AccountName, String> loginErrors = new HashMap<>();
        Set<AccountName> unverified = new HashSet<>();
        for (Goal.Account account : goal.accounts()) {
            List<Row> rows = session.query("SELECT host, SUBSTRING_INDEX(USER(), '@', -1) LIKE CONVERT(host USING utf8)"
                    + " COLLATE utf8_general_ci AS is_usable FROM mysql.user WHERE user = "
                    + SqlText.quoteWithEscapes(account.user()));
            if (rows.isEmpty()) {
                continue;
            }
            AdminSessions.Login login =
                    sessions.tryLogin(key, new Accounts.Account(account.user(), account.password()));
            for (Row row : rows) {
                AccountName name = new AccountName(account.user(), row.textOrEmpty("host"));
                grants.put(name, new Privileges(column("SHOW GRANTS FOR " + name)));
                if (!login.refusal().isEmpty() && row.isYes("is_usable")) {
                    loginErrors.put(name, login.refusal());
                } else if (!login.currentUser().equals(name.user() + "@" + name.host())) {
                    unverified.add(name);
                }
            }
        }
        int replicaCount = column("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'")
                .size();
        return new Server(
                key,
                version,
                settings,
                canPersist,
                startsReadOnly(settings),
                channels(),
                replicaCount,
                grants,
                loginErrors,
                unverified,
                contents());
    }

    /** A server tells where the value came from, but forgets the option file's value after {@code SET GLOBAL}. */
    private Optional<Boolean> startsReadOnly(ServerSettings settings) throws SQLException {
        if (settings.persistedBoolean("read_only").isPresent() || !version.isAtLeast(8, 0, 0)) {
            return settings.persistedBoolean("read_only");
        }
        return column(
                        version.isMariaDb()
                                ? "SELECT global_value_origin FROM information_schema.system_variables WHERE variable_name = 'READ_ONLY'"
                                : "SELECT variable_source FROM performance_schema.variables_info WHERE variable_name = 'read_only'")
                .stream()
                .filter(origin -> !origin.equals("SQL") && !origin.equals("DYNAMIC"))
                .map(origin -> !value("read_only").equals("OFF"))
                .findFirst();
    }

    private List<Channel> channels() throws SQLException {
        List<String> withoutPassword = version.isMariaDb()
                ? List.of()
                : column("SELECT channel_name FROM mysql.slave_master_info WHERE user_password = '' AND ssl_cert = ''");
        List<Channel> channels = new ArrayList<>();
        for (Row row : session.query(Dialect.of(version).replicationStatus().get(0))) {
            String name = channelName(row);
            channels.add(new Channel(
                    name,
                    new InstanceKey(row.textOrEmpty("source_host", "master_host"), (int)
                            row.numberOrZero("source_port", "master_port")),
                    row.numberOrZero("source_server_id", "master_server_id"),
                    row.isYes("auto_position") || row.textOrEmpty("using_gtid").endsWith("_Pos"),
                    isRunning(row),
                    !withoutPassword.contains(name)));
        }
        return channels;
    }

    static String channelName(Row status) {
        return status.textOrEmpty("channel_name", "connection_name");
    }

    static boolean isRunning(Row status) {
        return status.isYes("replica_io_running", "slave_io_running")
                && status.isYes("replica_sql_running", "slave_sql_running");
    }

    private Server.Contents contents() throws SQLException {
        Optional<String> userData = Optional.empty();
        for (String kind : List.of("table", "routine", "event")) {
            if (userData.isEmpty()) {
                userData = Row.firstOf(session.query(
                        "SELECT CONCAT('the %1$s ', %1$s_schema, '.', %1$s_name) FROM information_schema.%1$ss WHERE %1$s_schema NOT IN %2$s LIMIT 1"
                                .formatted(kind, SYSTEM_SCHEMAS)));
            }
        }
        Set<String> ownUsers = goal.accounts().stream().map(Goal.Account::user).collect(Collectors.toSet());
        Set<String> otherAccounts = session.query("SELECT user, host FROM mysql.user").stream()
                .map(row -> new AccountName(row.textOrEmpty("user"), row.textOrEmpty("host")))
                .filter(name -> !ownUsers.contains(name.user()) && !name.host().equalsIgnoreCase(value("hostname")))
                .map(AccountName::toString)
                .collect(Collectors.toSet());
        String gtids = String.join(
                        "", column(version.isMariaDb() ? "SELECT @@gtid_current_pos" : "SELECT @@global.gtid_executed"))
                + value("gtid_binlog_pos");
        boolean isExamined = goal.replicates() && userData.isEmpty() && !gtids.isEmpty();
        return new Server.Contents(
                userData,
                Set.copyOf(column("SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN "
                        + SYSTEM_SCHEMAS)),
                otherAccounts,
                !gtids.isEmpty(),
                isExamined ? loggedChange() : Optional.empty());
    }

    /** Names the place of the change and not its text, which could contain a password. */
    private Optional<String> loggedChange() throws SQLException {
        if (!value("log_bin").equals("ON") || !value("gtid_purged").isEmpty()) {
            return Optional.of("transactions that are not in its binary log");
        }
        for (String file : column("SHOW BINARY LOGS")) {
            List<Row> events = session.query("SHOW BINLOG EVENTS IN " + SqlText.quote(file) + " LIMIT " + MAX_EVENTS);
            for (Row event : events) {
                if (Set.of("Query", "Table_map").contains(event.textOrEmpty("event_type"))
                        && (events.size() == MAX_EVENTS
                                || !INSTALLATION_EVENT
                                        .matcher(event.textOrEmpty("info"))
                                        .matches())) {
                    return Optional.of("the transaction at " + file + ":" + event.textOrEmpty("pos"));
                }
            }
        }
        return Optional.empty();
    }
}
