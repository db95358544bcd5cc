package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.sql.SqlErrors;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The statements that change no server. Only these may be sent by an observe-only node, or be sent a second time. */
final class ReadOnlySql {

    /** Makes the server refuse writes that are not visible in the SQL text, such as those of a stored function. */
    static final String SESSION_SETUP = "SET SESSION TRANSACTION READ ONLY";

    /**
     * Matches quoted text and comments, which are removed before a statement is checked. Executable comments are not
     * matched, because the server runs their content as SQL.
     */
    private static final Pattern QUOTED_OR_COMMENT = Pattern.compile(
            "'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|/\\*(?!M?!).*?\\*/|(?:--\\s|#)[^\\n]*+",
            Pattern.DOTALL);

    private static final Pattern ALLOWED = Pattern.compile(
            "[\\s(]*+(?:(?:SELECT|SHOW)\\b(?!.*\\b(?:OUTFILE|DUMPFILE)\\b).*"
                    + "|WITH\\b(?!.*\\b(?:UPDATE|DELETE|OUTFILE|DUMPFILE)\\b).*"
                    + "|SET\\s+(?:@\\w|SESSION\\s+(?:default_master_connection|time_zone"
                    + "|lock_wait_timeout|max_execution_time|max_statement_time)\\b)"
                    + "(?!.*\\b(?:GLOBAL|PERSIST)).*)?",
            Pattern.DOTALL | Pattern.CASE_INSENSITIVE);

    private ReadOnlySql() {}

    static boolean allows(String sql) {
        return isSingleRead(sql)
                || Stream.of(QUOTED_OR_COMMENT.matcher(sql).replaceAll(" ").split(";", -1))
                        .allMatch(statement -> ALLOWED.matcher(statement).matches());
    }

    /** Recognizes the long status queries without the patterns, which would slow down every read of a failover. */
    private static boolean isSingleRead(String sql) {
        if (!(sql.startsWith("SELECT ") || sql.startsWith("SHOW ")) || mayHaveSecondStatement(sql)) {
            return false;
        }
        String upperCase = sql.toUpperCase(Locale.ROOT);
        return !upperCase.contains("OUTFILE") && !upperCase.contains("DUMPFILE");
    }

    /** Leaves a semicolon to the patterns, unless plain single quotes are the only syntax that can hide it. */
    private static boolean mayHaveSecondStatement(String sql) {
        int lastSemicolon = sql.lastIndexOf(';');
        boolean isQuoted = false;
        for (int i = 0; i <= lastSemicolon; i++) {
            char character = sql.charAt(i);
            if (character == '\\' || (!isQuoted && ";\"`#/-".indexOf(character) >= 0)) {
                return true;
            }
            isQuoted ^= character == '\'';
        }
        return false;
    }

    /** Throws if a statement is not allowed. The error omits the statement, which may contain a password. */
    static void require(List<String> statements) throws SQLException {
        if (!statements.stream().allMatch(ReadOnlySql::allows)) {
            throw SqlErrors.notSent("the statement was not sent, because ObserveOnly allows only SELECT and SHOW");
        }
    }
}
