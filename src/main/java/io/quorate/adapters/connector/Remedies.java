package io.quorate.adapters.connector;

import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Suggests remedies for errors caused by an account's limits or authentication method, or by a server setting.
 */
public final class Remedies {

    /** Matches the driver's messages about authentication plugins, which have no error number. */
    private static final Pattern UNUSABLE_PLUGIN = Pattern.compile(
            "Unable to load authentication plugin|SSL connection required for plugin|Public Key Retrieval is not allowed");

    /**
     * Extracts the exceeded limit from the message of error 1226, which contains the variable's name whatever the
     * server's language.
     */
    private static final Pattern RESOURCE =
            Pattern.compile("max_(questions|queries|updates|connections|user_connections)");

    private static final String CHANGE_PLUGIN = "Change the account with ALTER USER ... IDENTIFIED WITH"
            + " caching_sha2_password (MySQL) or mysql_native_password (MariaDB)";

    private Remedies() {}

    /** Whether the server asked for an authentication method that the driver lacks, or that needs TLS. */
    public static boolean isUnusablePlugin(Throwable error) {
        return UNUSABLE_PLUGIN.matcher(String.valueOf(error.getMessage())).find();
    }

    /** Returns the remedy as a sentence without a final period; empty if none is known. */
    public static Optional<String> of(SQLException error) {
        String message = String.valueOf(error.getMessage());
        if (message.contains("Public Key Retrieval")) {
            return Optional.of("Enable TLS on the server; without it, this login could reveal the password");
        }
        if (isUnusablePlugin(error)) {
            return Optional.of(
                    message.contains("SSL connection")
                            ? "Enable TLS for this connection; this authentication method sends the password in clear text"
                            : "Quorate does not support this authentication method. " + CHANGE_PLUGIN);
        }
        String remedy = switch (error.getErrorCode()) {
            case 1129 ->
                "Run TRUNCATE TABLE performance_schema.host_cache on the server (MariaDB: FLUSH HOSTS), and raise max_connect_errors";
            case 1130 -> "Create the accounts for that host, or correct its reverse DNS entry";
            case 1184 ->
                message.contains("init_connect")
                        ? "Correct init_connect, or grant the account the privileges to run it"
                        : "";
            case 1203 -> "Raise max_user_connections, or the account's own MAX_USER_CONNECTIONS";
            case 1226 -> "Remove the limit with ALTER USER ... WITH " + resourceOption(message) + " 0";
            case 1461 -> "Raise max_prepared_stmt_count";
            // MySQL answers an unknown account with a plugin that it picks at random.
            case 1524 ->
                message.contains("_password")
                        ? "The account may not exist for this host. If it does: " + CHANGE_PLUGIN
                        : "";
            case 1665 -> "Set binlog_format to ROW or MIXED";
            case 1820, 1862 -> "Renew the password with ALTER USER ... IDENTIFIED BY ... PASSWORD EXPIRE NEVER";
            case 1872 ->
                message.contains("repository")
                        ? "A crash or an interrupted change of source has damaged the channel. If the source still has"
                                + " the transactions in the relay logs, run RESET REPLICA (MySQL 5.7: RESET SLAVE), which"
                                + " deletes those logs. Then set any delay or binlog coordinates again, and retry"
                        : "";
            // 4151 means "account locked" only on MariaDB, so the message is checked too.
            case 3118, 3955, 4151 -> message.contains("locked") ? "Run ALTER USER ... ACCOUNT UNLOCK" : "";
            case 3159 -> "Enable TLS for this connection, as require_secure_transport demands";
            default -> "";
        };
        return Optional.of(remedy).filter(text -> !text.isEmpty());
    }

    private static String resourceOption(String message) {
        Matcher resource = RESOURCE.matcher(message);
        String name = resource.find() ? resource.group(1) : "questions";
        return switch (name) {
            case "user_connections" -> "MAX_USER_CONNECTIONS";
            case "questions" -> "MAX_QUERIES_PER_HOUR";
            default -> "MAX_" + name.toUpperCase(Locale.ROOT) + "_PER_HOUR";
        };
    }
}
