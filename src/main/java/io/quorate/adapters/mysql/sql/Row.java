package io.quorate.adapters.mysql.sql;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One result row, with all values as strings. Columns are looked up by lower-case name and may be missing, depending on
 * flavor and version. A missing column is treated like NULL.
 */
public final class Row {

    private final Map<String, Integer> columns;
    private final @Nullable String[] values;

    /** @param columns the index of each column by lower-case name; shared by the rows of a result set */
    public Row(Map<String, Integer> columns, @Nullable String[] values) {
        this.columns = columns;
        this.values = values;
    }

    /** Creates a row from alternating names and values; a null value stands for NULL. */
    public static Row of(@Nullable String... namesAndValues) {
        Map<String, Integer> columns = new HashMap<>();
        @Nullable String[] values = new String[namesAndValues.length / 2];
        for (int i = 0; i < values.length; i++) {
            columns.put(String.valueOf(namesAndValues[2 * i]).toLowerCase(Locale.ROOT), i);
            values[i] = namesAndValues[2 * i + 1];
        }
        return new Row(columns, values);
    }

    /** The value of the first of these columns that the row has; empty for NULL. Names must be in lower case. */
    public Optional<String> text(String... names) {
        return Optional.ofNullable(value(names));
    }

    private @Nullable String value(String[] names) {
        for (String name : names) {
            Integer index = columns.get(name);
            if (index != null) {
                return values[index];
            }
        }
        return null;
    }

    /** Like {@link #text}, with an empty string for NULL or a missing column. */
    public String textOrEmpty(String... names) {
        String value = value(names);
        return value == null ? "" : value;
    }

    /** Like {@link #text}, parsed as an integer; also empty if the value is not an integer. */
    public OptionalLong number(String... names) {
        return parse(textOrEmpty(names));
    }

    public long numberOrZero(String... names) {
        return number(names).orElse(0);
    }

    /** Whether the value is {@code Yes}, {@code ON}, {@code true} or a number other than 0. */
    public boolean isYes(String... names) {
        String text = textOrEmpty(names).trim();
        return text.equalsIgnoreCase("yes")
                || text.equalsIgnoreCase("on")
                || text.equalsIgnoreCase("true")
                || parse(text).orElse(0) != 0;
    }

    /** Whether the column {@code read_only} is on. MariaDB 12 adds {@code NO_LOCK} and {@code NO_LOCK_NO_ADMIN}. */
    public boolean isReadOnly() {
        return isYes("read_only") || textOrEmpty("read_only").startsWith("NO_LOCK");
    }

    /** The first column, whatever its name; empty for NULL. */
    public Optional<String> first() {
        return values.length == 0 ? Optional.empty() : Optional.ofNullable(values[0]);
    }

    /** The first {@code count} columns by position, with an empty string for NULL and for missing columns. */
    public List<String> texts(int count) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String value = i < values.length ? values[i] : null;
            texts.add(value == null ? "" : value);
        }
        return texts;
    }

    /** The first column of the first row; empty when there is no row, and for NULL. */
    public static Optional<String> firstOf(List<Row> rows) {
        return rows.isEmpty() ? Optional.empty() : rows.get(0).first();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Row row && Arrays.equals(values, row.values) && columns.equals(row.columns);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    public static OptionalLong parse(String text) {
        // Reject words without parsing them. Most values in a probe are words, and an exception for each would cost
        // more than the probe.
        if (text.isEmpty() || Character.isLetter(text.charAt(0))) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(text.trim()));
        } catch (NumberFormatException e) {
            // Unsigned variables such as the semi-sync timeout reach 2^64 - 1.
            return text.trim().matches("[0-9]+") ? OptionalLong.of(Long.MAX_VALUE) : OptionalLong.empty();
        }
    }
}
