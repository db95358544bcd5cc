package io.quorate.adapters.mysql.probe;

import io.quorate.model.ReplicationError;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces the text of an applier's error, which can quote rows and whole statements. Every reader of the replica
 * status passes through here, so no row reaches the API, the Raft log, the log file or an alert.
 */
final class ApplierErrors {

    /**
     * The start of a message, up to the first place where the server may quote a value. It is anchored, so that a value
     * cannot pose as a table or a transaction.
     */
    private static final Pattern START = Pattern.compile("""
            (?:Coordinator stopped because [^:']*: )?\
            (?:Worker \\d+ failed executing transaction '(?:(?<gtid>[0-9a-fA-F-]{36}:[\\w:]+)|\\w*)'\
             at \\w+ log \\S*, end_log_pos \\d+[;.] )?\
            (?:Could not execute \\w+ event on table (?<changed>[^;]{1,200});\
            |(?:Error executing row event: 'Table|Column \\d+ of table) '(?<opened>[^']{1,200})')?""");

    private ApplierErrors() {}

    /** Keeps the number, the table and the GTID. The wording follows the server's, for scripts that search it. */
    static ReplicationError withoutValues(ReplicationError error) {
        if (!error.isPresent()) {
            return error;
        }
        // Every part is optional, so the first match is at the start.
        MatchResult start = START.matcher(error.message()).results().findFirst().orElseThrow();
        String table = Stream.of(start.group("changed"), start.group("opened"))
                .filter(Objects::nonNull)
                .findFirst()
                .map(name -> " on table " + name)
                .orElse("");
        String transaction = Optional.ofNullable(start.group("gtid"))
                .map(gtid -> " in transaction '" + gtid + "'")
                .orElse("");
        return new ReplicationError(
                error.number(),
                cause(error.number()) + table + transaction + ", Error_code: " + error.number()
                        + "; the replica's error log has the full text");
    }

    private static String cause(int number) {
        return switch (number) {
            case 1022, 1062, 1586, 1859 -> "Duplicate entry";
            case 1032 -> "Can't find record";
            case 1146 -> "Table doesn't exist";
            case 1205 -> "Lock wait timeout exceeded";
            case 1213 -> "Deadlock found";
            case 1216, 1217, 1451, 1452 -> "A foreign key constraint fails";
            case 1594, 13121 -> "Relay log read failure";
            case 1677, 13146 -> "A column cannot be converted";
            default -> "Could not apply an event";
        };
    }
}
