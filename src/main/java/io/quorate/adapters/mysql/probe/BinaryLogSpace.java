package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Whether a commit has found the binary log's volume full. The write probe cannot try that itself, because its
 * transaction would be errant after the failover.
 */
public enum BinaryLogSpace {
    NO_EVIDENCE,
    /** A thread waits for space for an unknown file, or the binary log was full some minutes ago. */
    MAY_BE_FULL,
    FULL;

    /** After ENOSPC, the server logs MY-000035 and sleeps this long. It logs only every tenth retry. */
    private static final int RETRY_SECONDS = 60;

    private static final String LOGGED_WAITS = "SELECT data, TIMESTAMPDIFF(SECOND, logged, NOW(6)) AS age,"
            + " SUBSTRING_INDEX(@@global.log_bin_basename, '/', -1) AS name FROM performance_schema.error_log"
            + " WHERE error_code = 'MY-000035' AND logged >= NOW(6) - INTERVAL " + 11 * RETRY_SECONDS + " SECOND";

    private static final String PREPARED = "ACTIVE (PREPARED)";

    /** @param threads the result of {@code SHOW FULL PROCESSLIST} */
    public static BinaryLogSpace read(Session session, List<Row> threads) throws SQLException {
        BinaryLogSpace logged = ofLoggedWaits(BlockageReader.queryIfAllowed(session, LOGGED_WAITS));
        if (logged == FULL || threads.stream().noneMatch(CommitStallReader::waitsForSpace)) {
            return logged;
        }
        return BlockageReader.queryIfAllowed(session, "SHOW ENGINE INNODB STATUS").stream()
                        .anyMatch(row -> isCommitWaitingForSpace(threads, row.textOrEmpty("status")))
                ? FULL
                : MAY_BE_FULL;
    }

    static BinaryLogSpace ofLoggedWaits(List<Row> entries) {
        return entries.stream()
                .filter(entry -> Pattern.compile("['/]" + Pattern.quote(entry.textOrEmpty("name")) + "\\.\\d+'")
                        .matcher(entry.textOrEmpty("data"))
                        .find())
                .map(entry -> entry.numberOrZero("age") < RETRY_SECONDS ? FULL : MAY_BE_FULL)
                .max(BinaryLogSpace::compareTo)
                .orElse(NO_EVIDENCE);
    }

    /** A thread's state does not name the file, but a prepared transaction has only the binary log left to write. */
    static boolean isCommitWaitingForSpace(List<Row> threads, String innoDbStatus) {
        // The status quotes the statements of clients, which must not pass for its own lines.
        if (threads.stream().anyMatch(thread -> thread.textOrEmpty("info").contains(PREPARED))) {
            return false;
        }
        String transactions = innoDbStatus.substring(Math.max(0, innoDbStatus.lastIndexOf("LIST OF TRANSACTIONS")));
        List<String> prepared = Pattern.compile("\n---TRANSACTION ")
                .splitAsStream(transactions)
                .filter(transaction -> transaction.contains(PREPARED))
                .map(transaction -> transaction.split(" OS thread handle", 2)[0])
                .toList();
        return threads.stream()
                .filter(CommitStallReader::waitsForSpace)
                .map(thread -> " thread id " + thread.numberOrZero("id") + ",")
                .anyMatch(id -> prepared.stream().anyMatch(transaction -> transaction.endsWith(id)));
    }
}
