package io.quorate.adapters.mysql.binlog;

import java.util.Optional;

/** Checks that the {@code mysql} client passes a statement to the server unchanged when it reads it from a script. */
final class ClientSyntax {

    private ClientSyntax() {}

    /** @return the text to which a semicolon can be appended; empty if the client would split or alter the statement */
    static Optional<String> forScript(String statement, boolean hasBackslashEscapes) {
        if (statement.indexOf('\0') >= 0) {
            return Optional.empty();
        }
        int at = 0;
        while (at < statement.length()) {
            char c = statement.charAt(at);
            int last = at;
            if (c == '\'' || c == '"' || c == '`') {
                last = closingQuote(statement, at, hasBackslashEscapes && c != '`');
            } else if (startsLineComment(statement, at)) {
                last = statement.indexOf('\n', at);
                if (last < 0) {
                    return Optional.of(statement + "\n");
                }
            } else if (statement.startsWith("/*", at) && !statement.startsWith("/*!", at)) {
                int end = statement.indexOf("*/", at + 2);
                last = end < 0 ? -1 : end + 1;
            } else if (c == ';' || c == '\\') {
                last = -1;
            }
            if (last < 0) {
                return Optional.empty();
            }
            at = last + 1;
        }
        return Optional.of(statement);
    }

    private static boolean startsLineComment(String statement, int at) {
        return statement.charAt(at) == '#'
                || (statement.startsWith("--", at)
                        && (at + 2 == statement.length() || statement.charAt(at + 2) <= ' '));
    }

    /** Negative if there is none, or if the text has a CR LF, which the client turns into LF. */
    private static int closingQuote(String statement, int opening, boolean hasBackslashEscapes) {
        boolean isEscaped = false;
        for (int at = opening + 1; at < statement.length() && !statement.startsWith("\r\n", at); at++) {
            char c = statement.charAt(at);
            if (!isEscaped && c == statement.charAt(opening)) {
                return at;
            }
            isEscaped = !isEscaped && hasBackslashEscapes && c == '\\';
        }
        return -1;
    }
}
