package io.quorate.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Splits SQL text into statements of tokens. Words are in upper case, and keep their {@code @} or {@code @@}. Comments
 * are dropped, except those that the server executes.
 */
final class SqlTokens {

    /** Stands for any quoted string or name. */
    static final String QUOTED = "'";

    private final String sql;
    private final List<List<String>> statements = new ArrayList<>();
    private List<String> tokens = new ArrayList<>();
    private int position;

    private SqlTokens(String sql) {
        this.sql = sql;
    }

    /** No statement in the result is empty. */
    static List<List<String>> of(String sql) {
        SqlTokens scanner = new SqlTokens(sql);
        while (scanner.position < sql.length()) {
            scanner.scanToken();
        }
        scanner.endStatement();
        return scanner.statements;
    }

    private void scanToken() {
        char c = sql.charAt(position);
        if (c <= ' ' || c == '{' || c == '}') {
            position++;
        } else if (isWordCharacter(c) || (c == '@' && !followsName())) {
            scanWord();
        } else if (c == '\'' || c == '"' || c == '`') {
            skipQuoted(c);
        } else if (c == '#' || (sql.startsWith("--", position) && charAt(position + 2) <= ' ')) {
            skipPast("\n");
        } else if (sql.startsWith("/*!", position) || sql.startsWith("/*M!", position)) {
            skipPast("!");
            while (Character.isDigit(charAt(position))) {
                position++;
            }
        } else if (sql.startsWith("/*", position)) {
            position += 2;
            skipPast("*/");
        } else if (sql.startsWith("*/", position) && charAt(position + 2) != '*') {
            position += 2;
        } else if (c == ';') {
            position++;
            endStatement();
        } else {
            // The @ of an account name is not that of a variable.
            tokens.add(c == '@' ? "." : String.valueOf(c));
            position++;
        }
    }

    /** Only a quoted user name counts, because a variable may follow a keyword without a space. */
    private boolean followsName() {
        char previous = charAt(position - 1);
        return previous == '\'' || previous == '"' || previous == '`';
    }

    private void scanWord() {
        int start = position;
        while (charAt(position) == '@') {
            position++;
        }
        while (isWordCharacter(charAt(position))) {
            position++;
        }
        tokens.add(sql.substring(start, position).toUpperCase(Locale.ROOT));
    }

    private void skipQuoted(char quote) {
        int start = ++position;
        while (position < sql.length() && sql.charAt(position) != quote) {
            position += sql.charAt(position) == '\\' && quote != '`' ? 2 : 1;
        }
        position++;
        // A quoted name can still be that of a built-in function.
        boolean isCall = quote == '`' && charAt(position) == '(' && isWordCharacter(charAt(start));
        tokens.add(isCall ? sql.substring(start, position - 1).toUpperCase(Locale.ROOT) : QUOTED);
    }

    private void skipPast(String end) {
        int found = sql.indexOf(end, position);
        position = found < 0 ? sql.length() : found + end.length();
    }

    private void endStatement() {
        if (!tokens.isEmpty()) {
            statements.add(tokens);
            tokens = new ArrayList<>();
        }
    }

    private char charAt(int index) {
        return index >= 0 && index < sql.length() ? sql.charAt(index) : ' ';
    }

    private static boolean isWordCharacter(char c) {
        return c > 0x7f || c == '_' || c == '$' || Character.isLetterOrDigit(c);
    }
}
