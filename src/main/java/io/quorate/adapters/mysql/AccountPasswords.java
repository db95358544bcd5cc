package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The passwords with which one account can log in to one server.
 *
 * @param hashes on MySQL, the current password and then the retained one; empty if the account uses a plugin or a
 *     format that Quorate cannot compare with
 * @param isOfSession whether the reading session uses this account
 * @param isBlocked whether the account is locked, or its password has expired
 * @param requiresTls whether the account has a {@code REQUIRE} clause
 * @param mayReplicate false if neither the account nor any role has {@code REPLICATION SLAVE}
 */
public record AccountPasswords(
        String user,
        String host,
        List<PasswordHash> hashes,
        boolean isOfSession,
        boolean isBlocked,
        boolean requiresTls,
        boolean mayReplicate) {

    private static final Set<String> KNOWN_PLUGINS = Set.of("mysql_native_password", "caching_sha2_password");
    private static final Pattern PLUGIN = Pattern.compile("\"plugin\"\\s*:\\s*\"([^\"]*)\"");
    private static final Pattern HASH = Pattern.compile("\"authentication_string\"\\s*:\\s*\"([^\"]*)\"");

    private static final Pattern BLOCKED =
            Pattern.compile("\"account_locked\"\\s*:\\s*true|\"password_last_changed\"\\s*:\\s*0\\b");
    private static final Pattern REQUIRES_TLS = Pattern.compile("\"ssl_type\"\\s*:\\s*[1-9]");

    /** A lifetime of 0 means that the password never expires. */
    private static final String MYSQL_STATE =
            "ssl_type <> '' AS requires_tls, account_locked = 'Y' OR password_expired = 'Y'"
                    + " OR password_last_changed < NOW() - INTERVAL NULLIF(IFNULL(password_lifetime, @@default_password_lifetime), 0) DAY AS is_blocked";

    /** Quorate may not read who has which role. On MySQL, a role is a locked account. */
    private static final String MYSQL_MAY_REPLICATE = "repl_slave_priv = 'Y' OR EXISTS (SELECT 1 FROM mysql.user AS r"
            + " WHERE r.account_locked = 'Y' AND r.repl_slave_priv = 'Y') AS may_replicate";

    /** The privilege is bit 19 of the access mask. A role has an empty host. */
    private static final String MARIADB_MAY_REPLICATE = "EXISTS (SELECT 1 FROM mysql.global_priv AS r"
            + " WHERE (r.host = '' OR (r.user = global_priv.user AND r.host = global_priv.host))"
            + " AND CAST(JSON_VALUE(r.priv, '$.access') AS UNSIGNED) & 1 << 19) AS may_replicate";

    /** Whether the server can keep two passwords for one account. */
    public static boolean allowsTwo(ServerVersion version) {
        return version.isMariaDb() ? version.isAtLeast(10, 4, 0) : version.isAtLeast(8, 0, 14);
    }

    /**
     * Reads the accounts of these users. The server ends the query after half a second, because an {@code ALTER USER}
     * that waits for a semi-sync acknowledgement can block it.
     */
    public static List<AccountPasswords> read(Session session, ServerVersion version, Collection<String> users)
            throws SQLException {
        String columns =
                " user, host, CAST(CONCAT(user, '@', host) AS BINARY) = CAST(CURRENT_USER() AS BINARY) AS is_own, ";
        String filter = users.stream()
                .map(SqlText::quoteWithEscapes)
                .collect(Collectors.joining(", ", " WHERE user IN (", ") ORDER BY 1, 2"));
        if (version.isMariaDb()) {
            return session
                    .query("SET STATEMENT max_statement_time = 0.5 FOR SELECT" + columns + "priv, "
                            + MARIADB_MAY_REPLICATE + " FROM mysql.global_priv" + filter)
                    .stream()
                    .map(AccountPasswords::ofMariaDb)
                    .toList();
        }
        String retained = allowsTwo(version) ? "HEX(user_attributes ->> '$.additional_password')" : "NULL";
        return session
                .query("SELECT /*+ MAX_EXECUTION_TIME(500) */" + columns
                        + "plugin, HEX(authentication_string) AS current_hash, " + retained
                        + " AS retained_hash, " + MYSQL_STATE + ", " + MYSQL_MAY_REPLICATE + " FROM mysql.user"
                        + filter)
                .stream()
                .map(AccountPasswords::ofMySql)
                .toList();
    }

    private static AccountPasswords ofMySql(Row row) {
        return of(
                row,
                List.of(row.textOrEmpty("plugin")),
                Stream.concat(Stream.of(row.textOrEmpty("current_hash")), row.text("retained_hash").stream())
                        .map(PasswordHash::ofHex)
                        .toList(),
                row.isYes("is_blocked"),
                row.isYes("requires_tls"));
    }

    private static AccountPasswords ofMariaDb(Row row) {
        String json = row.textOrEmpty("priv");
        return of(
                row,
                PLUGIN.matcher(json).results().map(match -> match.group(1)).toList(),
                HASH.matcher(json)
                        .results()
                        .map(match -> new PasswordHash(Secret.of(match.group(1))))
                        .toList(),
                BLOCKED.matcher(json).find(),
                REQUIRES_TLS.matcher(json).find());
    }

    private static AccountPasswords of(
            Row row, List<String> plugins, List<PasswordHash> hashes, boolean isBlocked, boolean requiresTls) {
        boolean isKnown = KNOWN_PLUGINS.containsAll(plugins) && hashes.stream().allMatch(PasswordHash::hasKnownFormat);
        return new AccountPasswords(
                row.textOrEmpty("user"),
                row.textOrEmpty("host"),
                isKnown ? hashes : List.of(),
                row.isYes("is_own"),
                isBlocked,
                requiresTls,
                row.isYes("may_replicate"));
    }

    /** Whether one of the user's accounts that other hosts can use provably refuses the password. */
    public static boolean refuse(List<AccountPasswords> accounts, String user, Secret password) {
        return accounts.stream()
                .anyMatch(account -> account.user.equals(user) && !account.isLocal() && account.refuses(password));
    }

    public boolean isLocal() {
        return host.equals("localhost");
    }

    public boolean accepts(Secret password) {
        return hashes.stream().anyMatch(hash -> hash.matches(password));
    }

    /** False if the passwords are unknown. */
    public boolean refuses(Secret password) {
        return !hashes.isEmpty() && !accepts(password);
    }
}
