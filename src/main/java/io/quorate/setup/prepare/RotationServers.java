package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.PasswordSql;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.gtid.GtidSet;
import io.quorate.setup.RunningNodes.KnownServer;
import io.quorate.setup.prepare.PasswordRotation.Delay;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads and changes one user's passwords on all servers, as the administrator. */
final class RotationServers {

    private static final long POLL_MILLIS = 100;

    private final AdminSessions sessions;
    private final String user;
    private final Duration replicaWait;
    private final boolean usesSockets;
    private final List<Secret> knownPasswords = new ArrayList<>();
    private final Set<InstanceKey> opened = new HashSet<>();
    private final Set<InstanceKey> down = new HashSet<>();

    RotationServers(AdminSessions sessions, PasswordRotation.Options options) {
        this.sessions = sessions;
        this.user = options.current().user();
        this.replicaWait = options.replicaWait();
        this.usesSockets = options.ssh().isPresent();
        knownPasswords.add(options.current().password());
    }

    void addKnownPassword(Secret password) {
        knownPasswords.add(password);
    }

    /** Whether neither the nodes nor this run could connect to the server. */
    boolean isDown(InstanceKey key) {
        return down.contains(key);
    }

    /** Reads the servers that are not {@linkplain #isDown down}. */
    List<ServerAccount> read(List<KnownServer> servers) throws Delay {
        List<String> problems = new ArrayList<>();
        for (KnownServer server : servers) {
            if (opened.add(server.key())) {
                sessions.open(server.key())
                        .ifPresentOrElse(
                                problem -> {
                                    if (server.isUnreachable()) {
                                        down.add(server.key());
                                    } else {
                                        problems.add(problem);
                                    }
                                },
                                () -> checkTls(server.key())
                                        .or(() -> checkSocket(server.key()))
                                        .ifPresent(problems::add));
            }
        }
        Delay.throwIfAny(problems);
        List<ServerAccount> accounts = new ArrayList<>();
        for (KnownServer server : servers) {
            if (!isDown(server.key())) {
                accounts.add(read(server));
            }
        }
        return accounts;
    }

    private Optional<String> checkTls(InstanceKey key) {
        return sessions.to(key).mayCarryPasswords()
                ? Optional.empty()
                : Optional.of(describe(key, PasswordSql.refusal()));
    }

    private Optional<String> checkSocket(InstanceKey key) {
        try {
            return usesSockets
                            && sessions.to(key)
                                            .query("SELECT @@port AS port")
                                            .get(0)
                                            .numberOrZero("port")
                                    != key.port()
                    ? Optional.of("The socket on " + key.host() + " does not belong to " + key
                            + "; name the right one with --socket")
                    : Optional.empty();
        } catch (SQLException e) {
            return Optional.of(describe(key, e));
        }
    }

    private ServerAccount read(KnownServer server) throws Delay {
        try {
            return ServerAccount.read(server, sessions.to(server.key()), user, knownPasswords);
        } catch (SQLException e) {
            throw failure(server.key(), e);
        }
    }

    /** Runs the statements on each primary, and waits until no server needs any. */
    void change(List<ServerAccount> servers, Function<ServerAccount, List<Secret>> statements)
            throws Delay, InterruptedException {
        Map<String, List<ServerAccount>> clusters = servers.stream()
                .collect(Collectors.groupingBy(server -> server.server().cluster(), TreeMap::new, Collectors.toList()));
        List<String> lagging = new ArrayList<>();
        for (List<ServerAccount> cluster : clusters.values()) {
            if (cluster.stream().allMatch(server -> statements.apply(server).isEmpty())) {
                continue;
            }
            ServerAccount first = cluster.get(0);
            if (cluster.size() == 1 && !first.isWritable() && first.sourceCount() == 0) {
                // A spare server must stay without transactions.
                changeWithoutLogging(first.server(), statements);
                continue;
            }
            ServerAccount primary = read(primaryOf(cluster).server());
            if (!primary.isWritable()) {
                throw new Delay(primary.key() + " has become read-only");
            }
            run(primary, statements.apply(primary), /* isLogged= */ true);
            CallDeadline deadline = CallDeadline.in(replicaWait);
            for (ServerAccount replica : cluster) {
                if (!awaitChange(replica.server(), primary.key(), statements, deadline)) {
                    lagging.add(replica.key() + " has not applied the change of " + primary.key()
                            + " yet. It is delayed, lags or does not replicate");
                }
            }
        }
        Delay.throwIfAny(lagging);
    }

    void changeWithoutLogging(KnownServer server, Function<ServerAccount, List<Secret>> statements) throws Delay {
        ServerAccount current = read(server);
        run(current, statements.apply(current), /* isLogged= */ false);
    }

    /** A statement on any other server would be an errant transaction. */
    private static ServerAccount primaryOf(List<ServerAccount> cluster) throws Delay {
        return cluster.stream()
                .filter(server -> server.server().isPrimary() && server.isWritable())
                .filter(server -> server.sourceCount() == 0
                        || cluster.stream()
                                .anyMatch(other -> server.server().source().equals(Optional.of(other.key()))))
                .findFirst()
                .orElseThrow(() -> new Delay("The cluster "
                        + cluster.get(0).server().cluster() + " has no writable primary that the nodes know"));
    }

    private boolean awaitChange(
            KnownServer replica,
            InstanceKey primary,
            Function<ServerAccount, List<Secret>> statements,
            CallDeadline deadline)
            throws Delay, InterruptedException {
        if (statements.apply(read(replica)).isEmpty()) {
            return true;
        }
        Optional<GtidSet> logged = executed(primary).filter(set -> !set.isEmpty());
        while (true) {
            // Read first: a replica that has the transactions but not the change will never get it by replication.
            boolean isCaughtUp = logged.isPresent()
                    && executed(replica.key())
                            .filter(set -> set.contains(logged.get()))
                            .isPresent();
            ServerAccount current = read(replica);
            List<Secret> missing = statements.apply(current);
            if (missing.isEmpty() || isCaughtUp) {
                run(current, missing, /* isLogged= */ false);
                return true;
            }
            if (deadline.isExpired()) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Optional<GtidSet> executed(InstanceKey key) throws Delay {
        try (ServerGateway server = sessions.newGateway(key)) {
            return server.readStatus().executed();
        } catch (ServerException e) {
            throw failure(key, e);
        }
    }

    private void run(ServerAccount server, List<Secret> statements, boolean isLogged) throws Delay {
        if (statements.isEmpty()) {
            return;
        }
        Delay.throwIfAny(server.acceptsStatements().objection().stream().toList());
        Session session = sessions.to(server.key());
        try {
            // The server stays read-only for applications.
            boolean clearsSuperReadOnly = !isLogged
                    && !server.version().isMariaDb()
                    && session.query("SELECT @@super_read_only AS is_on").get(0).isYes("is_on");
            session.query("SET SESSION sql_log_bin = " + (isLogged ? 1 : 0));
            try {
                if (clearsSuperReadOnly) {
                    session.query("SET GLOBAL super_read_only = OFF");
                }
                for (Secret statement : statements) {
                    send(server, statement);
                }
            } finally {
                if (clearsSuperReadOnly) {
                    session.query(SettingPlanner.SET_SUPER_READ_ONLY);
                }
            }
        } catch (SQLException e) {
            throw failure(server.key(), e);
        }
    }

    private void send(ServerAccount server, Secret statement) throws Delay, SQLException {
        Session session = sessions.to(server.key());
        session.query(statement.reveal());
        // IF EXISTS makes MariaDB report a refusal as a warning.
        if (server.version().isMariaDb()) {
            Delay.throwIfAny(session.query("SHOW WARNINGS").stream()
                    .map(warning -> server.key() + " has refused the change: " + warning.textOrEmpty("message"))
                    .toList());
        }
    }

    /** Logs in once, and only if a login from this host would use an account whose hash matches. */
    void verifyLogin(ServerAccount server, Secret password) throws Delay {
        try {
            List<Row> usable = sessions.to(server.key())
                    .query("SELECT user, host FROM mysql.user WHERE user IN ('', " + SqlText.quoteWithEscapes(user)
                            + ") AND SUBSTRING_INDEX(USER(), '@', -1) LIKE CONVERT(host USING utf8) COLLATE utf8_general_ci"
                            + " OR user = " + SqlText.quoteWithEscapes(user) + " AND host = "
                            + SqlText.quote(sessions.localAddress(server.key()).orElse("localhost")));
            if (usable.isEmpty()
                    || !usable.stream()
                            .allMatch(row -> server.accounts().stream()
                                    .anyMatch(account -> account.user().equals(row.textOrEmpty("user"))
                                            && account.host().equals(row.textOrEmpty("host"))))) {
                return;
            }
            String refusal = sessions.tryLogin(server.key(), new Accounts.Account(user, password))
                    .refusal();
            if (!refusal.isEmpty()) {
                throw new Delay(server.key() + " has the new password, but refuses a login with it: " + refusal);
            }
        } catch (SQLException | IOException e) {
            throw failure(server.key(), e);
        }
    }

    /** For a channel without a source, which has neither threads nor relay logs. */
    void storeInIdleChannel(ServerAccount server, String channel, Secret password) throws Delay {
        if (read(server.server()).channels().stream()
                .noneMatch(current ->
                        current.name().equals(channel) && current.source().isEmpty())) {
            throw new Delay(server.key() + " has changed its role meanwhile");
        }
        try (ServerWriter writer = sessions.newGateway(server.key())) {
            writer.channelSettings().setCredentials(channel, ReplicationCredentials.of(user, password));
        } catch (ServerException e) {
            throw failure(server.key(), e);
        }
    }

    private static Delay failure(InstanceKey key, Exception error) {
        return new Delay(describe(key, error));
    }

    private static String describe(InstanceKey key, Exception error) {
        // A syntax error quotes a part of the statement.
        boolean mayQuotePassword = error instanceof SQLException sqlError && sqlError.getErrorCode() == 1064;
        return key + " failed: " + (mayQuotePassword ? "it does not know the syntax (error 1064)" : error.getMessage());
    }
}
