package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.LoggedHistory;
import io.quorate.adapters.mysql.binlog.TransactionStamps.Stamp;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a replica has received transactions that its source has since lost from the end of a binary log file. Unlike a
 * probe, this works however often the source has restarted or rotated its log since. Blocks.
 */
record LostBinlogTail(ServerConnections connections) {

    private static final Logger LOG = LoggerFactory.getLogger(LostBinlogTail.class);

    /** The size of an encrypted file includes a header that positions leave out. */
    private static final int ENCRYPTION_HEADER_BYTES = 512;

    boolean isHeldBy(Instance replica, Instance source) throws ServerException {
        return hasReadBeyondFileEnd(replica, source) || hasOlderTransactions(replica, source);
    }

    /** Once the replica has resumed, only the transactions themselves differ. */
    private boolean hasOlderTransactions(Instance replica, Instance source) {
        GtidSet executed = replica.executedGtids().orElse(null);
        if (executed == null) {
            return false;
        }
        LoggedHistory history = new LoggedHistory(connections.to(replica.key()).binaryLogs());
        try {
            for (List<Stamp> start : new LoggedHistory(
                            connections.to(source.key()).binaryLogs())
                    .firstAfterEachStart(source.serverId())) {
                for (Stamp first : start) {
                    if (executed.contains(first.gtid()) && history.compare(first) == LoggedHistory.Match.OLDER) {
                        return true;
                    }
                }
            }
        } catch (ServerException e) {
            // Damaged binary logs are a reason for a rebuild, and could not be exported either.
            LOG.warn("Cannot compare the binary logs of {} and {}: {}", replica.key(), source.key(), e.getMessage());
        }
        return false;
    }

    private boolean hasReadBeyondFileEnd(Instance replica, Instance source) throws ServerException {
        BinlogCoordinates read = replica.channel()
                .filter(channel -> channel.source().equals(source.key())
                        && !channel.ioThread().isRunning())
                .map(ReplicationChannel::readCoordinates)
                .orElse(BinlogCoordinates.NONE);
        GtidSet received = LostTransactions.receivedGtids(replica).orElse(null);
        if (read.isEmpty() || received == null) {
            return false;
        }
        BinaryLogs logs = connections.to(source.key()).binaryLogs();
        List<BinaryLogFile> files = logs.list();
        for (int i = 0; i + 1 < files.size(); i++) {
            // After a crash, a replica can report an older position than it had reached. That proves nothing.
            if (files.get(i).name().equals(read.file())
                    && read.position() > files.get(i).bytes() - ENCRYPTION_HEADER_BYTES) {
                return logs.previousGtids(files.get(i + 1).name())
                        .flatMap(kept -> LostTransactions.missingFrom(kept, source, received))
                        .isPresent();
            }
        }
        return false;
    }
}
