package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ChannelSetup;
import io.quorate.model.ServerVersion;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An option of {@code CHANGE REPLICATION SOURCE TO} that decides how a channel connects, or what it applies. */
public enum ChannelOption {
    /** The source's host. Quorate sets this option, but never reads or copies it. */
    HOST(Type.HOST_SPECIFIC, ""),
    SSL(Type.FLAG, "*_ssl_allowed"),
    SSL_CA(Type.PATH, "*_ssl_ca_file"),
    SSL_CAPATH(Type.PATH, "*_ssl_ca_path"),
    SSL_CERT(Type.PATH, "*_ssl_cert"),
    SSL_KEY(Type.PATH, "*_ssl_key"),
    SSL_CRL(Type.PATH, "*_ssl_crl"),
    SSL_CRLPATH(Type.PATH, "*_ssl_crlpath"),
    SSL_CIPHER(Type.TEXT, "*_ssl_cipher"),
    SSL_VERIFY_SERVER_CERT(Type.FLAG, "*_ssl_verify_server_cert"),
    TLS_VERSION(Type.TEXT, "*_tls_version"),
    TLS_CIPHERSUITES(Type.TEXT, "tls_ciphersuites"),
    PUBLIC_KEY_PATH(Type.PATH, "*_public_key_path"),
    GET_PUBLIC_KEY(Type.FLAG, "get_*_public_key"),
    COMPRESSION_ALGORITHMS(Type.TEXT, "compression_algorithm"),
    ZSTD_COMPRESSION_LEVEL(Type.NUMBER, "zstd_compression_level"),
    CONNECT_RETRY(Type.NUMBER, "connect_retry"),
    RETRY_COUNT(Type.NUMBER, "*_retry_count"),
    HEARTBEAT_PERIOD(Type.NUMBER, "heartbeat_interval slave_heartbeat_period"),
    BIND(Type.HOST_SPECIFIC, "*_bind"),
    NETWORK_NAMESPACE(Type.HOST_SPECIFIC, "network_namespace"),
    DELAY(Type.NUMBER, "sql_delay"),
    PRIVILEGE_CHECKS_USER(Type.ACCOUNT, "privilege_checks_user"),
    REQUIRE_ROW_FORMAT(Type.FLAG, "require_row_format"),
    REQUIRE_TABLE_PRIMARY_KEY_CHECK(Type.KEYWORD, "require_table_primary_key_check"),
    GTID_ONLY(Type.FLAG, "gtid_only"),
    IGNORE_SERVER_IDS(Type.ID_LIST, "replicate_ignore_server_ids"),
    DO_DOMAIN_IDS(Type.ID_LIST, "replicate_do_domain_ids"),
    IGNORE_DOMAIN_IDS(Type.ID_LIST, "replicate_ignore_domain_ids");

    /** The host name that stands for no source; see {@link io.quorate.model.Instance#channel()}. */
    public static final String NO_SOURCE = "_";

    /** An account as the performance schema prints it: two string literals. */
    private static final Pattern QUOTED_ACCOUNT = Pattern.compile("'(?:[^'\\\\]|\\\\.)*+'@'(?:[^'\\\\]|\\\\.)*+'");

    private enum Type {
        FLAG,
        NUMBER,
        TEXT,
        PATH,
        HOST_SPECIFIC,
        KEYWORD,
        ACCOUNT,
        ID_LIST
    }

    private final Type type;

    /**
     * Space-separated column names in the replica status or performance schema; {@code *} stands for source or master.
     */
    private final String columns;

    ChannelOption(Type type, String columns) {
        this.type = type;
        this.columns = columns;
    }

    /** Whether the value names a file on the replica's host. */
    public boolean isPath() {
        return type == Type.PATH;
    }

    /** Whether the value is valid only on the replica's own host. Such an option is never copied to another replica. */
    public boolean isHostSpecific() {
        return type == Type.HOST_SPECIFIC;
    }

    /** Whether the option decides what the replica applies, and when. Such an option is never copied to another replica. */
    public boolean isPartOfRole() {
        return switch (this) {
            case DELAY,
                    PRIVILEGE_CHECKS_USER,
                    REQUIRE_ROW_FORMAT,
                    REQUIRE_TABLE_PRIMARY_KEY_CHECK,
                    GTID_ONLY,
                    IGNORE_SERVER_IDS,
                    DO_DOMAIN_IDS,
                    IGNORE_DOMAIN_IDS -> true;
            default -> false;
        };
    }

    /** The options of a setup that this version of Quorate and the server know, with a host that stands for no source. */
    public static Map<ChannelOption, String> of(ChannelSetup setup, ServerVersion version) {
        Map<ChannelOption, String> values = new EnumMap<>(ChannelOption.class);
        for (ChannelOption option : values()) {
            String value = setup.options().get(option.name());
            if (value != null && option.existsIn(version)) {
                values.put(option, value);
            }
        }
        values.put(HOST, NO_SOURCE);
        return values;
    }

    public boolean existsIn(ServerVersion version) {
        boolean isMySql = !version.isMariaDb();
        return switch (this) {
            case TLS_VERSION, RETRY_COUNT -> isMySql;
            case PUBLIC_KEY_PATH, GET_PUBLIC_KEY -> isMySql && version.isAtLeast(8, 0, 4);
            case COMPRESSION_ALGORITHMS, ZSTD_COMPRESSION_LEVEL -> isMySql && version.isAtLeast(8, 0, 18);
            case TLS_CIPHERSUITES -> isMySql && version.isAtLeast(8, 0, 19);
            default -> true;
        };
    }

    /**
     * Whether a MySQL channel with these options must request the source's RSA public key. Without TLS or that key,
     * {@code caching_sha2_password} works only while the account is in the source's authentication cache. On a new
     * source, or after a change of password, the account is not cached, and the login fails with error 2061.
     */
    public static boolean needsPublicKey(Map<ChannelOption, String> options) {
        return "0".equals(options.get(GET_PUBLIC_KEY))
                && "0".equals(options.get(SSL))
                && !options.containsKey(PUBLIC_KEY_PATH);
    }

    /** The options that these rows show for a channel. Boolean options have the value 0 or 1. */
    public static Map<ChannelOption, String> read(List<Row> rows, String channel) {
        Map<ChannelOption, String> values = new EnumMap<>(ChannelOption.class);
        for (Row row : rows) {
            if (row.textOrEmpty("channel_name", "connection_name").equalsIgnoreCase(channel)) {
                for (ChannelOption option : values()) {
                    option.read(row).ifPresent(value -> values.put(option, value));
                }
            }
        }
        return values;
    }

    private Optional<String> read(Row row) {
        String[] names = (columns.replace("*", "source") + " " + columns.replace("*", "master")).split(" ");
        Optional<String> text = row.text(names).filter(value -> !value.isEmpty());
        return type == Type.FLAG ? text.map(value -> row.isYes(names) ? "1" : "0") : text;
    }

    /** @param prefix {@code SOURCE_} or {@code MASTER_} */
    public static String assignments(String prefix, Map<ChannelOption, String> values) {
        return values.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> entry.getKey().assignment(prefix, entry.getValue()))
                .collect(Collectors.joining(", "));
    }

    private String assignment(String prefix, String value) {
        String name = this == GET_PUBLIC_KEY
                ? "GET_" + prefix + "PUBLIC_KEY"
                : (isPartOfRole() && this != DELAY ? "" : prefix) + name();
        // The server accepts GTID_ONLY only on a channel with auto-positioning.
        String precondition = this == GTID_ONLY && value.equals("1") ? prefix + "AUTO_POSITION = 1, " : "";
        return precondition + name + " = " + literal(value);
    }

    /** A value that does not have the form of its type becomes a string, which the server then rejects. */
    private String literal(String value) {
        boolean isPlain = switch (type) {
            case FLAG, NUMBER -> value.matches("[0-9.]+");
            case KEYWORD -> value.matches("[A-Z]+");
            case ACCOUNT -> QUOTED_ACCOUNT.matcher(value).matches();
            case ID_LIST -> value.matches("[0-9, ]+");
            case TEXT, PATH, HOST_SPECIFIC -> false;
        };
        String literal = isPlain ? value : SqlText.quoteWithEscapes(value);
        return type == Type.ID_LIST ? "(" + literal + ")" : literal;
    }
}
