package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.SqlText;
import java.util.Arrays;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A filter of a replication channel. The replica status has a column of the same name. */
public enum ReplicationFilter {
    REPLICATE_DO_DB,
    REPLICATE_IGNORE_DB,
    REPLICATE_DO_TABLE,
    REPLICATE_IGNORE_TABLE,
    REPLICATE_WILD_DO_TABLE,
    REPLICATE_WILD_IGNORE_TABLE,
    REPLICATE_REWRITE_DB;

    /** Also the name of MariaDB's variable. */
    public String column() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The filters that are set in a row of the replica status, by name. */
    public static SortedMap<String, String> read(Row status) {
        SortedMap<String, String> filters = new TreeMap<>();
        for (ReplicationFilter filter : values()) {
            status.text(filter.column())
                    .filter(value -> !value.isEmpty())
                    .ifPresent(value -> filters.put(filter.name(), value));
        }
        return filters;
    }

    /** Converts the column's value to the list of MySQL's {@code CHANGE REPLICATION FILTER}. The column quotes no name. */
    public String toMySqlList(String shown) {
        return Arrays.stream(shown.split(this == REPLICATE_REWRITE_DB ? "(?<=\\)),(?=\\()" : ",", -1))
                .filter(entry -> !entry.isEmpty())
                .map(this::toMySqlEntry)
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private String toMySqlEntry(String entry) {
        return switch (this) {
            case REPLICATE_DO_DB, REPLICATE_IGNORE_DB -> SqlText.identifier(entry);
            case REPLICATE_DO_TABLE, REPLICATE_IGNORE_TABLE -> quotePair(entry, ".");
            case REPLICATE_WILD_DO_TABLE, REPLICATE_WILD_IGNORE_TABLE -> SqlText.quoteWithEscapes(entry);
            case REPLICATE_REWRITE_DB -> "(" + quotePair(entry.replaceAll("^\\(|\\)$", ""), ",") + ")";
        };
    }

    private static String quotePair(String pair, String separator) {
        return Arrays.stream(pair.split(Pattern.quote(separator), 2))
                .map(SqlText::identifier)
                .collect(Collectors.joining(separator));
    }
}
