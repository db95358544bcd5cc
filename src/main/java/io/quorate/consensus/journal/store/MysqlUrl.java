package io.quorate.consensus.journal.store;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A validated JDBC URL for a MySQL journal. It names exactly one server and a schema, and has no option that lets the
 * driver connect elsewhere or silently repeat a statement. It contains no credentials, so it may be logged.
 *
 * @param jdbc the whole JDBC URL
 * @param authority {@code host:port} as given
 * @param schema the name of the schema
 */
public record MysqlUrl(String jdbc, String authority, String schema) {

    private static final Pattern URL_PATTERN = Pattern.compile("jdbc:mysql://([^/?#]+)/([^/?#]+)(?:\\?(.*))?");

    /** Throws an {@code IllegalArgumentException} that describes the problem without quoting any secret. */
    public static MysqlUrl parse(String url) {
        Matcher matcher = URL_PATTERN.matcher(url);
        if (!matcher.matches()) {
            throw invalidUrl(
                    "must have the form jdbc:mysql://host:port/schema; check MySQLOrchestratorHost and MySQLOrchestratorDatabase");
        }
        String authority = matcher.group(1);
        if (authority.contains("@")) {
            throw invalidUrl("contains credentials; use the settings store.mysql.user and store.mysql.password");
        }
        if (authority.contains(",") || authority.contains("(")) {
            throw invalidUrl("names several servers or uses the address=(...) syntax; specify one server as host:port");
        }
        String options = matcher.group(3) == null ? "" : matcher.group(3).toLowerCase(Locale.ROOT);
        for (String option : options.split("&")) {
            checkOption(option);
        }
        return new MysqlUrl(url, authority, matcher.group(2));
    }

    private static void checkOption(String option) {
        String name = option.split("=", 2)[0];
        switch (name) {
            case "user", "password", "password1", "password2", "password3" ->
                throw invalidUrl("contains the option " + name + "; use store.mysql.user and store.mysql.password");
            case "autoreconnect", "autoreconnectforpools" ->
                throw invalidUrl("contains the option " + name + ", which could write an event twice");
            default -> {}
        }
    }

    private static IllegalArgumentException invalidUrl(String problem) {
        return new IllegalArgumentException("Journal setting store.mysql.url " + problem + ".");
    }
}
