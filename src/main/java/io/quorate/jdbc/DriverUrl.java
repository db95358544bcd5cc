package io.quorate.jdbc;

import io.quorate.client.ClientSettings;
import io.quorate.client.ServerKey;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A parsed URL with its properties. No error quotes more of it than a name, because it may contain secrets. */
final class DriverUrl {

    static final String PREFIX = "jdbc:quorate:";

    private static final Pattern SHAPE =
            Pattern.compile("jdbc:quorate:(mysql|mariadb)://([^/?]+)/([^/?=]+)(?:/([^/?=]*))?(?:\\?(.*))?");
    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?");
    private static final Pattern NAME =
            Pattern.compile("(?!quorate(Token|Password).)[a-zA-Z]{1,28}", Pattern.CASE_INSENSITIVE);
    private static final int DEFAULT_NODE_PORT = 3000;

    /** A driver that reconnects by itself would silently lose the session, and may reach a former primary. */
    private static final String RECONNECT_PREFIX = "autoreconnect";

    private final String vendor;
    private final String alias;
    private final String database;
    private final List<String> vendorQuery = new ArrayList<>();
    private final Properties vendorProperties = new Properties();
    private final Map<Option, String> options = new EnumMap<>(Option.class);
    private final NodeAccess nodes;
    private final List<ServerKey> seeds;
    private final Duration waitLimit;
    private final boolean readsFromReplicas;
    private final boolean movesAfterCall;

    /** A property takes precedence over the URL's parameter with the same name. */
    DriverUrl(String url, Properties properties) throws SQLException {
        Matcher parts = SHAPE.matcher(url.strip());
        if (!parts.matches()) {
            throw SqlErrors.badSetting(
                    "the URL must have the form jdbc:quorate:mysql://NODE:PORT,NODE:PORT/ALIAS/DATABASE?SETTINGS,"
                            + " with mariadb in place of mysql for MariaDB Connector/J");
        }
        vendor = parts.group(1);
        alias = decode(parts.group(3).replace("+", "%2B"), "the cluster's alias");
        database = parts.group(4) == null ? "" : parts.group(4);
        for (String parameter : (parts.group(5) == null ? "" : parts.group(5)).split("&")) {
            String[] pair = parameter.split("=", 2);
            if (isOwn(pair[0])) {
                Option option = option(pair[0]);
                options.put(option, decode(pair.length == 2 ? pair[1] : "", option.key));
            } else if (isPassedOn(pair[0])) {
                vendorQuery.add(parameter);
            }
        }
        for (String name : namesIn(properties)) {
            Object value = properties.containsKey(name) ? properties.get(name) : properties.getProperty(name);
            if (isOwn(name)) {
                options.put(option(name), String.valueOf(value));
            } else if (isPassedOn(name)) {
                vendorProperties.put(name, value);
            }
        }
        nodes = nodeAccess(addresses(parts.group(2), DEFAULT_NODE_PORT, "the list of nodes"));
        seeds = text(Option.SEEDS).isEmpty()
                ? List.of()
                : addresses(text(Option.SEEDS), ServerKey.DEFAULT_PORT, Option.SEEDS.key);
        if (!text(Option.WAIT_MILLISECONDS).matches("[0-9]{1,9}")) {
            throw SqlErrors.badSetting(
                    Option.WAIT_MILLISECONDS.key + " must be a number of milliseconds, such as 30000");
        }
        waitLimit = Duration.ofMillis(Long.parseLong(text(Option.WAIT_MILLISECONDS)));
        readsFromReplicas = flag(Option.READ_REPLICAS);
        movesAfterCall = flag(Option.MOVE_AFTER_CALL);
    }

    NodeAccess nodes() {
        return nodes;
    }

    String alias() {
        return alias;
    }

    List<ServerKey> seeds() {
        return seeds;
    }

    Duration waitLimit() {
        return waitLimit;
    }

    boolean readsFromReplicas() {
        return readsFromReplicas;
    }

    boolean movesAfterCall() {
        return movesAfterCall;
    }

    boolean isMariaDb() {
        return vendor.equals("mariadb");
    }

    /** Whether every version of the wrapped driver tells a MySQL server about {@code setReadOnly}. */
    boolean enforcesReadOnly() {
        return !isMariaDb() && !setsVendorProperty("readOnlyPropagatesToServer");
    }

    String vendorUrl(ServerKey server) {
        return "jdbc:" + vendor + "://" + server.toUriAuthority() + "/" + database
                + (vendorQuery.isEmpty() ? "" : "?" + String.join("&", vendorQuery));
    }

    Properties vendorProperties() {
        return (Properties) vendorProperties.clone();
    }

    boolean setsVendorProperty(String name) {
        return namesIn(vendorProperties).stream().anyMatch(name::equalsIgnoreCase)
                || vendorQuery.stream().anyMatch(parameter -> parameter.split("=", 2)[0].equalsIgnoreCase(name));
    }

    private NodeAccess nodeAccess(List<ServerKey> addresses) throws SQLException {
        boolean hasTlsFiles = !(text(Option.CA_FILE) + text(Option.CERTIFICATE_FILE)).isEmpty();
        if (!text(Option.KEY_FILE).isEmpty() && text(Option.CERTIFICATE_FILE).isEmpty()) {
            throw SqlErrors.badSetting(Option.KEY_FILE.key + " needs " + Option.CERTIFICATE_FILE.key);
        }
        String scheme = scheme(hasTlsFiles);
        String token = text(Option.TOKEN);
        if (token.isEmpty() && text(Option.TOKEN_FILE).isEmpty()) {
            token = System.getenv().getOrDefault("QUORATE_TOKEN", "").strip();
        }
        try {
            return new NodeAccess(
                    ClientSettings.of(addresses.stream()
                                    .map(node -> scheme + node.toUriAuthority())
                                    .toArray(String[]::new))
                            .endpoints(),
                    alias,
                    token,
                    text(Option.TOKEN_FILE),
                    text(Option.USER),
                    options.getOrDefault(Option.PASSWORD, ""),
                    text(Option.CA_FILE),
                    text(Option.CERTIFICATE_FILE),
                    text(Option.KEY_FILE));
        } catch (IllegalArgumentException e) {
            throw SqlErrors.badSetting(String.valueOf(e.getMessage()));
        }
    }

    /** Empty if the URL leaves the choice to the client, which decides for each address. */
    private String scheme(boolean hasTlsFiles) throws SQLException {
        if (text(Option.TLS).isEmpty()) {
            return hasTlsFiles ? "https://" : "";
        }
        return flag(Option.TLS) || hasTlsFiles ? "https://" : "http://";
    }

    private static List<ServerKey> addresses(String list, int defaultPort, String what) throws SQLException {
        List<ServerKey> addresses = new ArrayList<>();
        for (String entry : list.split(",", -1)) {
            String problem = "entry " + (addresses.size() + 1) + " in " + what
                    + " must be HOST or HOST:PORT, with a port up to 65535 and without credentials";
            if (!ADDRESS.matcher(entry.strip()).matches()) {
                throw SqlErrors.badSetting(problem);
            }
            try {
                addresses.add(ServerKey.parse(entry, defaultPort));
            } catch (IllegalArgumentException e) {
                throw SqlErrors.badSetting(problem);
            }
        }
        return addresses.stream().distinct().toList();
    }

    private static List<String> namesIn(Properties properties) {
        List<String> names = new ArrayList<>(properties.stringPropertyNames());
        properties.keySet().stream().map(String::valueOf).forEach(names::add);
        return names.stream().distinct().toList();
    }

    private static boolean isOwn(String name) {
        return name.toLowerCase(Locale.ROOT).startsWith("quorate");
    }

    private static boolean isPassedOn(String name) {
        return !name.isEmpty() && !name.toLowerCase(Locale.ROOT).startsWith(RECONNECT_PREFIX);
    }

    private static Option option(String name) throws SQLException {
        for (Option option : Option.values()) {
            if (option.key.equalsIgnoreCase(name)) {
                return option;
            }
        }
        // Without its "=", a secret would be part of the name.
        throw SqlErrors.badSetting("unknown setting" + (NAME.matcher(name).matches() ? " " + name : "") + "; use "
                + Arrays.stream(Option.values()).map(option -> option.key).collect(Collectors.joining(", ")));
    }

    private static String decode(String text, String what) throws SQLException {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw SqlErrors.badSetting(what + " has an invalid percent escape; write % as %25");
        }
    }

    private String text(Option option) {
        return options.getOrDefault(option, option.defaultValue).strip();
    }

    private boolean flag(Option option) throws SQLException {
        return switch (text(option).toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw SqlErrors.badSetting(option.key + " must be true or false");
        };
    }
}
