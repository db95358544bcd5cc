package io.quorate.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The configured name of a table that Quorate writes to. It contains no character that needs escaping. */
public record TableName(String schema, String name) {

    private static final Pattern NAME_PATTERN = Pattern.compile("([A-Za-z0-9_$]{1,64})\\.([A-Za-z0-9_$]{1,64})");

    /** Parses {@code schema.table}. Empty unless both parts consist of letters, digits, {@code _} and {@code $}. */
    public static Optional<TableName> parse(String text) {
        Matcher matcher = NAME_PATTERN.matcher(text);
        return matcher.matches() ? Optional.of(new TableName(matcher.group(1), matcher.group(2))) : Optional.empty();
    }

    public String createSchemaSql() {
        return "CREATE DATABASE IF NOT EXISTS `" + schema + "`";
    }

    /** The quoted name for use in SQL. */
    @Override
    public String toString() {
        return "`" + schema + "`.`" + name + "`";
    }
}
