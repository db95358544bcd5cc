package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.AccountPasswords;
import io.quorate.adapters.mysql.Accounts.Account;
import io.quorate.adapters.mysql.PasswordHash;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.Privileges;
import io.quorate.model.Secret;
import io.quorate.model.ServerGrant;
import io.quorate.model.StalePasswords;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Compares the configured and the stored passwords with the hashes of one server's own accounts, on the probe's
 * connection. It never logs in. Used by one thread at a time.
 */
public final class PasswordReader {

    /** Also the delay of the first reading, which keeps it out of the probes of a recovery. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final String STORED_PASSWORDS =
            "SELECT channel_name, user_name, user_password FROM mysql.slave_master_info WHERE user_password <> ''";
    private static final String IO_THREADS =
            "SELECT id FROM information_schema.processlist WHERE command = 'Slave_IO' ORDER BY id";

    private final LongSupplier nanoTime;
    private final Memo<StalePasswords> comparison = new Memo<>();

    /** For each connected MariaDB channel, the hashes that its account had when the channel was first seen. */
    private final Map<String, List<PasswordHash>> hashesAtLogin = new HashMap<>();

    private List<Row> ioThreads = List.of();
    private Duration uptime = Duration.ZERO;
    private long readAt;
    private Optional<StalePasswords> result = Optional.empty();
    private Optional<List<AccountPasswords>> sessionAccount = Optional.empty();
    private Optional<String> replicaRefusal = Optional.empty();

    public PasswordReader(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.readAt = nanoTime.getAsLong();
    }

    /**
     * Returns the earlier result until the next reading is due.
     *
     * @param monitoringAccounts those with which a new connection would try to log in
     */
    public Optional<StalePasswords> read(
            Session session,
            ProbeRows probe,
            Supplier<List<Account>> monitoringAccounts,
            Optional<ReplicationCredentials> replication)
            throws SQLException {
        if (nanoTime.getAsLong() - readAt < INTERVAL.toNanos()) {
            return result;
        }
        readAt = nanoTime.getAsLong();
        sessionAccount = sessionAccount.or(() -> Optional.of(List.of()));
        Privileges privileges = new Privileges(probe.rows(ProbeQuery.GRANTS).stream()
                .flatMap(row -> row.first().stream())
                .toList());
        if (!privileges.allows(ServerGrant.PASSWORD_HASHES, probe.version())
                || !privileges.allows(ServerGrant.MARIADB_PASSWORD_HASHES, probe.version())
                || probe.version().isBinlogServer()) {
            sessionAccount = Optional.of(List.of());
            replicaRefusal = Optional.empty();
            result = Optional.empty();
            return result;
        }
        try {
            result = Optional.of(compare(session, probe, monitoringAccounts.get(), replication))
                    .filter(stale -> !stale.isEmpty());
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            if (SqlErrors.isAccessDenied(e)) {
                // A session loses its privileges on schemas with its account.
                sessionAccount = Optional.of(List.of());
            }
        }
        return result;
    }

    /** The definition of the session's account; an empty list if it is gone or hidden. Absent before the first reading. */
    public Optional<List<AccountPasswords>> sessionAccount() {
        return sessionAccount;
    }

    /** Why this server, as a source, would refuse the login that its own channel uses. */
    public Optional<String> replicaRefusal() {
        return replicaRefusal;
    }

    private static Optional<String> refusalOf(String user, List<AccountPasswords> accounts, boolean lacksPassword) {
        List<AccountPasswords> ofUser =
                accounts.stream().filter(account -> account.user().equals(user)).toList();
        if (ofUser.isEmpty()) {
            return Optional.of("it has no account " + user);
        }
        if (ofUser.stream().allMatch(AccountPasswords::isBlocked)) {
            return Optional.of("the account " + user + " is locked, or its password has expired");
        }
        if (ofUser.stream().noneMatch(AccountPasswords::mayReplicate)) {
            return Optional.of("the account " + user + " lacks REPLICATION SLAVE");
        }
        return lacksPassword
                ? Optional.of("neither the channels nor ReplicationPassword have the password of " + user)
                : Optional.empty();
    }

    private StalePasswords compare(
            Session session, ProbeRows probe, List<Account> monitoring, Optional<ReplicationCredentials> replication)
            throws SQLException {
        // The sources of a multi-source replica may have different passwords for one user name, unless that is the
        // shared account.
        List<Row> allChannels = probe.rows(ProbeQuery.CHANNELS);
        List<Row> channels = allChannels.stream()
                .filter(channel -> allChannels.size() == 1
                        || replication
                                .filter(account -> account.user().equals(user(channel)))
                                .isPresent())
                .toList();
        Set<String> users = new TreeSet<>();
        monitoring.forEach(account -> users.add(account.user()));
        replication.ifPresent(account -> users.add(account.user()));
        channels.forEach(channel -> users.add(user(channel)));
        List<AccountPasswords> accounts = AccountPasswords.read(session, probe.version(), users);
        boolean isMariaDb = probe.version().isMariaDb();
        List<String> outlived = isMariaDb && !channels.isEmpty()
                ? channelsThatOutlivedTheirPassword(session, probe, channels, accounts)
                : List.of();
        List<Row> stored = isMariaDb || channels.isEmpty() || !session.mayCarryPasswords()
                ? List.of()
                : session.query(STORED_PASSWORDS).stream()
                        .filter(row -> channels.stream()
                                .anyMatch(channel -> name(channel).equals(name(row))
                                        && user(channel).equals(row.textOrEmpty("user_name"))))
                        .toList();
        // Remembered, because one comparison computes 5000 digests.
        StalePasswords stale = comparison.get(
                List.of(accounts, monitoring, replication, outlived, stored),
                () -> new StalePasswords(
                        accounts.stream().anyMatch(own -> own.isOfSession() && refusesAll(own, monitoring)),
                        replication
                                .filter(account ->
                                        AccountPasswords.refuse(accounts, account.user(), account.password()))
                                .isPresent(),
                        isMariaDb
                                ? outlived
                                : stored.stream()
                                        .filter(row -> AccountPasswords.refuse(
                                                accounts,
                                                row.textOrEmpty("user_name"),
                                                Secret.of(row.textOrEmpty("user_password"))))
                                        .map(PasswordReader::name)
                                        .toList(),
                        accounts.stream()
                                .filter(account -> account.hashes().size() > 1)
                                .map(AccountPasswords::user)
                                .distinct()
                                .toList()));
        sessionAccount = Optional.of(
                accounts.stream().filter(AccountPasswords::isOfSession).toList());
        boolean lacksFallback = replication.isEmpty() || stale.isReplicationStale();
        replicaRefusal = channels.stream()
                .filter(channel -> !user(channel).isEmpty())
                .flatMap(channel ->
                        refusalOf(
                                user(channel),
                                accounts,
                                lacksFallback && stale.channels().contains(name(channel)))
                                .stream())
                .findFirst();
        return stale;
    }

    private static boolean refusesAll(AccountPasswords own, List<Account> monitoring) {
        List<Account> ofUser = monitoring.stream()
                .filter(account -> account.user().equals(own.user()))
                .toList();
        return !ofUser.isEmpty() && ofUser.stream().allMatch(account -> own.refuses(account.password()));
    }

    /**
     * MariaDB does not show a channel's password. A connected channel has one that its account accepted then, and keeps
     * it for as long as its I/O thread runs.
     */
    private List<String> channelsThatOutlivedTheirPassword(
            Session session, ProbeRows probe, List<Row> channels, List<AccountPasswords> accounts) throws SQLException {
        List<Row> currentThreads = session.query(IO_THREADS);
        if (!currentThreads.equals(ioThreads) || probe.uptime().plus(INTERVAL).compareTo(uptime) < 0) {
            hashesAtLogin.clear();
        }
        ioThreads = currentThreads;
        uptime = probe.uptime();
        List<String> stale = new ArrayList<>();
        for (Row channel : channels) {
            List<PasswordHash> hashes = accounts.stream()
                    .filter(account -> account.user().equals(user(channel)) && !account.isLocal())
                    .flatMap(account -> account.hashes().stream())
                    .toList();
            if (!hashes.isEmpty()) {
                if (channel.isYes("slave_io_running")) {
                    hashesAtLogin.putIfAbsent(name(channel), hashes);
                }
                if (Collections.disjoint(hashesAtLogin.getOrDefault(name(channel), hashes), hashes)) {
                    stale.add(name(channel));
                }
            }
        }
        return stale;
    }

    private static String name(Row channel) {
        return channel.textOrEmpty("channel_name", "connection_name");
    }

    private static String user(Row channel) {
        return channel.textOrEmpty("source_user", "master_user");
    }
}
