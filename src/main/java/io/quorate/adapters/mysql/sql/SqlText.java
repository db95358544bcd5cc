package io.quorate.adapters.mysql.sql;

/**
 * Quotes values for use in SQL. Values come from servers and users, so the quoting must prevent SQL injection.
 */
public final class SqlText {

    private SqlText() {}

    /**
     * A string literal. Backslashes and control characters are refused rather than escaped: whether a backslash escapes
     * depends on the session's {@code sql_mode}, and no host, file or channel name needs one.
     *
     * @throws IllegalArgumentException if the text contains such a character
     */
    public static String quote(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' || Character.isISOControl(c)) {
                throw new IllegalArgumentException(
                        "Character %d of a name is U+%04X, which is not allowed in a statement"
                                .formatted(i + 1, (int) c));
            }
        }
        return "'" + text.replace("'", "''") + "'";
    }

    /**
     * A string literal for passwords and paths. No content can end the literal early, in any {@code sql_mode}.
     * Backslashes keep their value because the session set-up turns {@code NO_BACKSLASH_ESCAPES} off.
     */
    public static String quoteWithEscapes(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    /** A quoted identifier that is valid in any {@code sql_mode}. */
    public static String identifier(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /** Strips trailing semicolons and whitespace, which configured queries often have. */
    public static String withoutTerminator(String query) {
        int end = query.length();
        while (end > 0 && (query.charAt(end - 1) == ';' || Character.isWhitespace(query.charAt(end - 1)))) {
            end--;
        }
        return query.substring(0, end);
    }
}
