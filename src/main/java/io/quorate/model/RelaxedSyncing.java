package io.quorate.model;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The record that a server may not be syncing its commits, because a failover has sped up its catch-up. Stored in a tag of that
 * server from before the change until its data is durable again.
 */
public record RelaxedSyncing(CommitSyncing original, Instant since) {

    public static final String TAG = "relaxed-syncing";

    private static final Pattern VALUE = Pattern.compile("binlog:(\\d{1,10});redo:(\\d);since:(\\d{1,15})");

    public static Optional<RelaxedSyncing> of(Member server) {
        return Optional.ofNullable(server.annotations().tags().get(TAG)).flatMap(RelaxedSyncing::parse);
    }

    public static Optional<RelaxedSyncing> parse(String value) {
        Matcher parts = VALUE.matcher(value);
        return parts.matches()
                ? Optional.of(new RelaxedSyncing(
                        new CommitSyncing(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2))),
                        Instant.ofEpochMilli(Long.parseLong(parts.group(3)))))
                : Optional.empty();
    }

    public String toTag() {
        return "binlog:" + original.syncBinlog() + ";redo:" + original.flushRedoLog() + ";since:"
                + since.toEpochMilli();
    }

    /** If so, a power loss may have left its tables and its binary log with different transactions. */
    public boolean isInterruptedByRestart(Observation server) {
        return Restarts.mayHaveStartedAfter(server, since);
    }
}
