package io.quorate.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The tokens of one statement. Words are in upper case, and keep their {@code @} or {@code @@}. Comments are dropped,
 * except those that the server executes.
 */
final class SqlTokens {

    /** Stands for any quoted string or name. */
    static final String QUOTED = "'";

    /** Stands for a quote that does not end. The server may read the text differently. */
    static final String UNTERMINATED = "''";

    private record Token(String word, int start, int end) {}

    private final String sql;
    private final List<Token> tokens;

    private SqlTokens(String sql, List<Token> tokens) {
        this.sql = sql;
        this.tokens = tokens;
    }

    /** No statement in the result is empty. */
    static List<SqlTokens> split(String sql, boolean hasBackslashEscapes) {
        return new Scanner(sql, hasBackslashEscapes).scan();
    }

    int size() {
        return tokens.size();
    }

    /** Empty outside the statement. */
    String word(int index) {
        return index >= 0 && index < size() ? tokens.get(index).word() : "";
    }

    boolean is(int index, String word) {
        return word(index).equals(word);
    }

    /** The token as it was written. */
    String text(int index) {
        return index < size()
                ? sql.substring(tokens.get(index).start(), tokens.get(index).end())
                : "";
    }

    /** The token without its leading {@code @} and its quotes. */
    String name(int index) {
        String text = text(index).replaceFirst("^@+", "");
        if (text.length() < 2 || !isQuote(text.charAt(0))) {
            return text;
        }
        String quote = text.substring(0, 1);
        return text.substring(1, text.length() - 1).replace(quote + quote, quote);
    }

    boolean isUserVariable(int index) {
        return word(index).startsWith("@") && !word(index).startsWith("@@");
    }

    int indexOf(String word) {
        for (int i = 0; i < size(); i++) {
            if (is(i, word)) {
                return i;
            }
        }
        return -1;
    }

    boolean contains(String word) {
        return indexOf(word) >= 0;
    }

    SqlTokens from(int index) {
        return new SqlTokens(sql, tokens.subList(Math.min(index, size()), size()));
    }

    /** The parts between the commas outside parentheses. */
    List<SqlTokens> items() {
        List<SqlTokens> items = new ArrayList<>();
        int start = 0;
        int depth = 0;
        for (int i = 0; i <= size(); i++) {
            depth += (is(i, "(") ? 1 : 0) - (is(i, ")") ? 1 : 0);
            if (i == size() || (depth == 0 && is(i, ","))) {
                items.add(new SqlTokens(sql, tokens.subList(start, i)));
                start = i + 1;
            }
        }
        return items;
    }

    private static boolean isQuote(char c) {
        return c == '\'' || c == '"' || c == '`';
    }

    private static final class Scanner {
        private final String sql;
        private final boolean hasBackslashEscapes;
        private final List<SqlTokens> statements = new ArrayList<>();
        private List<Token> tokens = new ArrayList<>();
        private int position;

        Scanner(String sql, boolean hasBackslashEscapes) {
            this.sql = sql;
            this.hasBackslashEscapes = hasBackslashEscapes;
        }

        List<SqlTokens> scan() {
            while (position < sql.length()) {
                if (!skipSeparator()) {
                    int start = position;
                    String word = scanToken();
                    tokens.add(new Token(word, start, Math.min(position, sql.length())));
                }
            }
            endStatement();
            return statements;
        }

        private boolean skipSeparator() {
            char c = sql.charAt(position);
            if (c <= ' ' || c == '{' || c == '}') {
                position++;
            } else if (isWordCharacter(c)) {
                return false;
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
                return false;
            }
            return true;
        }

        private String scanToken() {
            char c = sql.charAt(position);
            // The @ after a quoted user name is not that of a variable, which may follow a keyword without a space.
            if (isWordCharacter(c) || (c == '@' && !isQuote(charAt(position - 1)))) {
                return scanWord();
            }
            if (isQuote(c)) {
                return scanQuoted();
            }
            position++;
            return c == '@' ? "." : String.valueOf(c);
        }

        private String scanWord() {
            int start = position;
            while (charAt(position) == '@') {
                position++;
            }
            boolean isUserVariable = position == start + 1;
            if (position > start && isQuote(charAt(position))) {
                String prefix = sql.substring(start, position);
                return scanQuoted().equals(UNTERMINATED) ? UNTERMINATED : prefix;
            }
            while (isWordCharacter(charAt(position)) || (isUserVariable && charAt(position) == '.')) {
                position++;
            }
            return sql.substring(start, position).toUpperCase(Locale.ROOT);
        }

        private String scanQuoted() {
            char quote = sql.charAt(position);
            int start = ++position;
            while (position < sql.length() && (charAt(position) != quote || charAt(position + 1) == quote)) {
                char c = charAt(position);
                position += c == quote || (c == '\\' && quote != '`' && hasBackslashEscapes) ? 2 : 1;
            }
            if (++position > sql.length()) {
                return UNTERMINATED;
            }
            // A quoted name can still be that of a built-in function.
            boolean isCall = quote == '`' && charAt(position) == '(' && isWordCharacter(charAt(start));
            return isCall ? sql.substring(start, position - 1).toUpperCase(Locale.ROOT) : QUOTED;
        }

        private void skipPast(String end) {
            int found = sql.indexOf(end, position);
            position = found < 0 ? sql.length() : found + end.length();
        }

        private void endStatement() {
            if (!tokens.isEmpty()) {
                statements.add(new SqlTokens(sql, tokens));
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
}
