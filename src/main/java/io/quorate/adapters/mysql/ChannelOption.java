package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ServerVersion;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** An option of {@code CHANGE REPLICATION SOURCE TO} that decides how a channel connects. */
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
    NETWORK_NAMESPACE(Type.HOST_SPECIFIC, "network_namespace");

    private enum Type {
        FLAG,
        NUMBER,
        TEXT,
        PATH,
        HOST_SPECIFIC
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
        String name = this == GET_PUBLIC_KEY ? "GET_" + prefix + "PUBLIC_KEY" : prefix + name();
        boolean isNumeric = (type == Type.FLAG || type == Type.NUMBER) && value.matches("[0-9.]+");
        return name + " = " + (isNumeric ? value : SqlText.quoteWithEscapes(value));
    }
}
