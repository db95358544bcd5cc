package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.AccountPasswords;
import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.ServerGrant.Scope;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import io.quorate.setup.prepare.Server.AccountName;
import io.quorate.setup.prepare.Server.Channel;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads one server. It changes nothing. */
final class ServerReader {

    private final Goal goal;
    private final AdminSessions sessions;
    private final InstanceKey key;
    private final Session session;
    private final Map<String, String> variables;
    private final ServerVersion version;

    static Fleet readAll(Goal goal, AdminSessions sessions) throws ServerException {
        List<Server> servers = new ArrayList<>();
        for (InstanceKey key : goal.servers()) {
            try {
                servers.add(new ServerReader(goal, sessions, key).read());
            } catch (SQLException | IOException e) {
                throw SqlErrors.toServerException(key, e, /* isPartial= */ false);
            }
        }
        return new Fleet(servers);
    }

    private ServerReader(Goal goal, AdminSessions sessions, InstanceKey key) throws SQLException {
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

    private Server read() throws SQLException, IOException, ServerException {
        // Without these privileges, the server would hide tables and replicas, and so look unused.
        List<String> ownGrants = column("SHOW GRANTS");
        Privileges own = new Privileges(ownGrants);
        if (!own.has("SELECT", Scope.GLOBAL)
                || !own.has("PROCESS", Scope.GLOBAL)
                || ownGrants.stream().anyMatch(grant -> grant.startsWith("REVOKE SELECT"))) {
            throw SqlErrors.notSent("the administrator lacks SELECT or PROCESS ON *.*; use an account that has"
                    + " ALL PRIVILEGES ON *.* WITH GRANT OPTION");
        }
        if (goal.ssh().isPresent()
                && !value("skip_networking").equals("ON")
                && !value("port").equals(Integer.toString(key.port()))) {
            throw SqlErrors.notSent("the socket belongs to a server on port " + value("port")
                    + "; name that port, or the right socket with --socket");
        }
        Instance probe = probe();
        boolean canPersist = value("persisted_globals_load").equals("ON");
        ServerSettings settings = new ServerSettings(
                variables,
                canPersist ? variables(session, "SELECT * FROM performance_schema.persisted_variables") : Map.of());
        Map<AccountName, Privileges> grants = new HashMap<>();
        Map<AccountName, String> loginErrors = new HashMap<>();
        Set<AccountName> unverified = new HashSet<>();
        // On the socket, an anonymous local account takes precedence over those for any host.
        boolean isShadowed = goal.ssh().isPresent()
                && !column("SELECT 1 FROM mysql.user WHERE user = '' AND host = 'localhost'")
                        .isEmpty();
        for (Goal.Account account : goal.accounts()) {
            List<Row> rows = session.query("SELECT host, SUBSTRING_INDEX(USER(), '@', -1) LIKE CONVERT(host USING utf8)"
                    + " COLLATE utf8_general_ci AS is_usable FROM mysql.user WHERE user = "
                    + SqlText.quoteWithEscapes(account.user()));
            if (rows.isEmpty()) {
                continue;
            }
            List<AccountPasswords> hashes = version.isMariaDb() && !AccountPasswords.allowsTwo(version)
                    ? List.of()
                    : AccountPasswords.read(session, version, List.of(account.user()));
            // A failed login can count towards a limit that locks the account.
            AdminSessions.Login login = rows.stream().anyMatch(this::isUsable)
                    ? sessions.tryLogin(key, new Accounts.Account(account.user(), account.password()))
                    : new AdminSessions.Login("", "this host may not use the account");
            for (Row row : rows) {
                AccountName name = new AccountName(account.user(), row.textOrEmpty("host"));
                grants.put(name, new Privileges(column("SHOW GRANTS FOR " + name)));
                Optional<AccountPasswords> stored = hashes.stream()
                        .filter(entry -> entry.host().equals(name.host()))
                        .findFirst();
                if (!login.refusal().isEmpty() && isUsable(row) && !isShadowed) {
                    loginErrors.put(name, login.refusal());
                } else if (stored.filter(entry -> entry.refuses(account.password()))
                        .isPresent()) {
                    loginErrors.put(name, "the password does not match the account's hash");
                } else if (!login.currentUser().equals(name.user() + "@" + name.host())
                        && stored.filter(entry -> entry.accepts(account.password()))
                                .isEmpty()) {
                    unverified.add(name);
                }
            }
        }
        List<String> binlogReaders =
                column("SELECT host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'");
        return new Server(
                key,
                probe,
                version,
                settings,
                origins(),
                canPersist,
                !variables(session, "SHOW SESSION STATUS LIKE 'Ssl_cipher'")
                        .getOrDefault("ssl_cipher", "")
                        .isEmpty(),
                startsReadOnly(settings),
                channels(probe),
                binlogReaders,
                grants,
                loginErrors,
                unverified,
                new ContentsReader(goal, session, version, settings).read());
    }

    /** Whether a login from this host would use the account. {@code USER()} has the host's name, if it has one. */
    private boolean isUsable(Row account) {
        return account.isYes("is_usable")
                || sessions.localAddress(key).equals(Optional.of(account.textOrEmpty("host")));
    }

    private Map<String, String> origins() throws SQLException {
        if (version.isMariaDb() ? !version.isAtLeast(10, 5, 0) : !version.isAtLeast(8, 0, 0)) {
            return Map.of();
        }
        return variables(
                session,
                version.isMariaDb()
                        ? "SELECT LOWER(variable_name), global_value_path FROM information_schema.system_variables WHERE global_value_origin = 'CONFIG' AND global_value_path <> ''"
                        : "SELECT variable_name, variable_path FROM performance_schema.variables_info WHERE variable_path <> '' AND variable_source <> 'PERSISTED'");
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

    private Instance probe() throws SQLException, ServerException {
        try (ServerGateway gateway = sessions.newGateway(key)) {
            Instance probe = gateway.probe();
            if (!probe.impairments().queryErrors().isEmpty()
                    || probe.executedGtids().isEmpty()) {
                throw SqlErrors.notSent("its GTIDs or its replication state cannot be read "
                        + probe.impairments().queryErrors().values()
                        + "; use an account that has ALL PRIVILEGES ON *.*");
            }
            if (!value("server_id").equals(Long.toString(probe.serverId()))
                    || !value("server_uuid").equals(probe.serverUuid())) {
                throw SqlErrors.notSent("several servers answer at this address; name each server, not a proxy");
            }
            return probe;
        }
    }

    private List<Channel> channels(Instance probe) throws SQLException {
        List<String> withPassword =
                version.isMariaDb() || value("source_info_repository").equals("FILE")
                        ? List.of()
                        : column(
                                "SELECT channel_name FROM mysql.slave_master_info WHERE user_password <> '' OR ssl_cert <> ''");
        List<Channel> channels = new ArrayList<>();
        for (Row row : session.query(Dialect.of(version).replicationStatus().get(0))) {
            String name = channelName(row);
            channels.add(new Channel(
                    name,
                    new InstanceKey(row.textOrEmpty("source_host", "master_host"), (int)
                            row.numberOrZero("source_port", "master_port")),
                    row.numberOrZero("source_server_id", "master_server_id"),
                    row.textOrEmpty("source_uuid", "master_uuid"),
                    row.isYes("auto_position") || row.textOrEmpty("using_gtid").endsWith("_Pos"),
                    isRunning(row),
                    version.isMariaDb() || (withPassword.contains(name) && !probe.losesAccountOnStop(name))));
        }
        return channels;
    }

    private static String channelName(Row status) {
        return status.textOrEmpty("channel_name", "connection_name");
    }

    private static boolean isRunning(Row status) {
        return status.isYes("replica_io_running", "slave_io_running")
                && status.isYes("replica_sql_running", "slave_sql_running");
    }
}
