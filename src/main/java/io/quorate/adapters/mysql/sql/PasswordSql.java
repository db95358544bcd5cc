package io.quorate.adapters.mysql.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/** Keeps passwords off the sessions that {@linkplain Session#mayCarryPasswords must not carry them}. */
public final class PasswordSql {
    /** Statements that contain a password, and queries that return the one that a channel stores. */
    private static final Pattern CARRIES_PASSWORD = Pattern.compile(
            "\\bIDENTIFIED (BY|VIA|WITH) |\\b(SOURCE_|MASTER_)?PASSWORD = '|, user_password FROM mysql\\.slave_master_info");

    private PasswordSql() {}

    /** Throws if the session must not carry one of these statements. */
    public static void check(Session session, List<String> statements) throws SQLException {
        if (!session.mayCarryPasswords() && statements.stream().anyMatch(CARRIES_PASSWORD.asPredicate())) {
            throw refusal();
        }
    }

    public static SQLException refusal() {
        return SqlErrors.notSent("the server offers no TLS, so a password would cross the network in plaintext."
                + " Give it a certificate with quorate prepare, or state MySQLTopologyUseMutualTLS as false");
    }
}
