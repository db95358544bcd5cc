package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.AccountPasswords;
import io.quorate.adapters.mysql.PasswordHash;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import io.quorate.model.Verdict;
import io.quorate.setup.RunningNodes.KnownServer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One user's passwords and uses on one server.
 *
 * @param rejectsHashes whether MariaDB's strict password validation refuses a password that is given as a hash
 * @param accounts one for each of the user's hosts
 * @param channels the channels that store this user
 * @param binlogReaders the addresses from which this user reads the binary log
 */
record ServerAccount(
        KnownServer server,
        ServerVersion version,
        boolean isWritable,
        boolean rejectsHashes,
        int sourceCount,
        boolean isReplicating,
        List<AccountPasswords> accounts,
        List<Channel> channels,
        List<String> binlogReaders) {

    private static final String STRICT_VALIDATION = "SELECT 1 FROM information_schema.plugins"
            + " WHERE plugin_type = 'PASSWORD VALIDATION' AND plugin_status = 'ACTIVE' AND EXISTS (SELECT 1"
            + " FROM information_schema.global_variables WHERE variable_name = 'strict_password_validation' AND variable_value = 'ON')";

    /**
     * @param source empty if the channel only keeps the account for later, as on a primary
     * @param password empty if the server does not show it
     */
    record Channel(String name, Optional<InstanceKey> source, boolean isRunning, Optional<Secret> password) {}

    /** @param knownPasswords an account at {@code localhost} is left out unless it has one of these */
    static ServerAccount read(KnownServer server, Session session, String user, List<Secret> knownPasswords)
            throws SQLException {
        Row variables = session.query(
                        "SELECT @@version AS version, @@version_comment AS comment, @@read_only AS read_only")
                .get(0);
        ServerVersion version = ServerVersion.parse(variables.textOrEmpty("version"), variables.textOrEmpty("comment"));
        String quotedUser = SqlText.quoteWithEscapes(user);
        Map<String, Secret> stored = new HashMap<>();
        if (!version.isMariaDb()) {
            session.query("SELECT channel_name, user_password FROM mysql.slave_master_info WHERE user_name = "
                            + quotedUser)
                    .forEach(row ->
                            stored.put(row.textOrEmpty("channel_name"), Secret.of(row.textOrEmpty("user_password"))));
        }
        List<Channel> channels = new ArrayList<>();
        int sourceCount = 0;
        boolean isReplicating = false;
        for (Row row : session.query(Dialect.of(version).replicationStatus().get(0))) {
            String name = row.textOrEmpty("channel_name", "connection_name");
            Optional<InstanceKey> source = Optional.of(
                            new InstanceKey(row.textOrEmpty("source_host", "master_host"), (int)
                                    row.numberOrZero("source_port", "master_port")))
                    .filter(key -> !key.host().isEmpty() && !key.host().equals("_"));
            sourceCount += source.isPresent() ? 1 : 0;
            boolean isRunning = row.isYes("replica_io_running", "slave_io_running")
                    && row.isYes("replica_sql_running", "slave_sql_running");
            isReplicating |= isRunning;
            if (row.textOrEmpty("source_user", "master_user").equals(user)) {
                channels.add(new Channel(name, source, isRunning, Optional.ofNullable(stored.remove(name))));
            }
            stored.remove(name);
        }
        stored.forEach(
                (name, password) -> channels.add(new Channel(name, Optional.empty(), false, Optional.of(password))));
        return new ServerAccount(
                server,
                version,
                !variables.isReadOnly(),
                version.isMariaDb() && !session.query(STRICT_VALIDATION).isEmpty(),
                sourceCount,
                isReplicating,
                AccountPasswords.read(session, version, List.of(user)).stream()
                        .filter(account ->
                                !account.isLocal() || knownPasswords.stream().anyMatch(account::accepts))
                        .toList(),
                channels,
                session
                        .query(
                                "SELECT host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%' AND user = "
                                        + quotedUser)
                        .stream()
                        .map(row -> row.textOrEmpty("host"))
                        .toList());
    }

    InstanceKey key() {
        return server.key();
    }

    boolean refuses(Secret password) {
        return accounts.stream().anyMatch(account -> account.refuses(password));
    }

    /** Whether statements can be sent to this server. A replica applies them regardless. */
    Verdict acceptsStatements() {
        return Verdict.refusedIf(
                rejectsHashes && !accounts.isEmpty(),
                key()
                        + " validates passwords strictly, so it refuses hashes, and the password itself would reach its binary log."
                        + " Run SET GLOBAL strict_password_validation = OFF there until the rotation is complete");
    }

    /**
     * Why no rotation can continue on this server.
     *
     * @param added the passwords that this rotation may have added
     */
    List<String> obstacles(List<Secret> added) {
        if (!accounts.isEmpty() && !AccountPasswords.allowsTwo(version)) {
            return List.of(key() + " cannot keep two passwords; that needs MySQL 8.0.14 or MariaDB 10.4");
        }
        List<String> obstacles = new ArrayList<>();
        for (AccountPasswords account : accounts) {
            String subject = name(account) + " on " + key();
            if (account.hashes().isEmpty()) {
                obstacles.add(
                        subject
                                + " must use only caching_sha2_password or mysql_native_password, with the default hash format");
            } else if (account.hashes().size() > 1 && added.stream().noneMatch(newest(account)::matches)) {
                obstacles.add(subject
                        + " has a second password that this command did not add. Remove the one that is not in use"
                        + (version.isMariaDb()
                                ? " with ALTER USER"
                                : ", for example with ALTER USER " + name(account) + " DISCARD OLD PASSWORD"));
            }
        }
        return List.copyOf(obstacles);
    }

    private PasswordHash newest(AccountPasswords account) {
        return account.hashes().get(version.isMariaDb() ? account.hashes().size() - 1 : 0);
    }

    /** The statements that add the password. On MySQL a repetition would remove the old one, so each is needed only once. */
    List<Secret> addStatements(Secret password) {
        return accounts.stream()
                .filter(account -> account.refuses(password))
                .map(account -> alter(
                        account,
                        version.isMariaDb()
                                ? "IDENTIFIED VIA "
                                        + nativeClause(newest(account)) + " OR "
                                        + nativeClause(PasswordHash.nativeOf(password))
                                : "IDENTIFIED BY " + SqlText.quoteWithEscapes(password.reveal())
                                        + " RETAIN CURRENT PASSWORD"))
                .toList();
    }

    /** The statements that leave only this password. */
    List<Secret> dropStatements(Secret password) {
        List<Secret> statements = new ArrayList<>();
        for (AccountPasswords account : accounts) {
            if (account.hashes().size() < 2 || !account.accepts(password)) {
                continue;
            }
            if (version.isMariaDb()) {
                statements.add(alter(account, "IDENTIFIED VIA " + nativeClause(PasswordHash.nativeOf(password))));
                continue;
            }
            if (!newest(account).matches(password)) {
                statements.add(alter(account, "IDENTIFIED BY " + SqlText.quoteWithEscapes(password.reveal())));
            }
            statements.add(alter(account, "DISCARD OLD PASSWORD"));
        }
        return statements;
    }

    boolean hasOnly(Secret password) {
        return accounts.stream().allMatch(account -> account.hashes().size() == 1 && account.accepts(password));
    }

    /** MySQL logs a hash in place of the password. MariaDB logs the statement as it is, so it gets only hashes. */
    private static String nativeClause(PasswordHash hash) {
        return "mysql_native_password USING "
                + SqlText.quoteWithEscapes(hash.text().reveal());
    }

    /** {@code IF EXISTS} keeps a replica running that lacks the account. */
    private static Secret alter(AccountPasswords account, String clause) {
        return Secret.of("ALTER USER IF EXISTS " + name(account) + " " + clause);
    }

    private static Server.AccountName name(AccountPasswords account) {
        return new Server.AccountName(account.user(), account.host());
    }
}
