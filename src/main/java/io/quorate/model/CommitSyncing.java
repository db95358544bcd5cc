package io.quorate.model;

import java.util.Optional;

/**
 * How often a server syncs its commits to disk.
 *
 * @param syncBinlog {@code sync_binlog}
 * @param flushRedoLog {@code innodb_flush_log_at_trx_commit}
 */
public record CommitSyncing(long syncBinlog, int flushRedoLog) {

    /** Commits still reach the operating system, and so survive a crash of the server's process. */
    public static final CommitSyncing RELAXED = new CommitSyncing(0, 2);

    /** Empty unless both values are known. */
    public static Optional<CommitSyncing> of(ServerSettings settings) {
        return settings.value(SettingRule.SYNC_BINLOG.variable())
                .filter(binlog -> binlog.matches("\\d{1,10}"))
                .flatMap(binlog -> settings.value(SettingRule.INNODB_FLUSH_LOG_AT_TRX_COMMIT.variable())
                        .filter(redo -> redo.matches("\\d"))
                        .map(redo -> new CommitSyncing(Long.parseLong(binlog), Integer.parseInt(redo))));
    }

    /** Whether every commit waits for at least one sync. */
    public boolean waitsForDisk() {
        return syncBinlog == 1 || flushRedoLog == 1 || flushRedoLog == 3;
    }
}
