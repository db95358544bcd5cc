package io.quorate.operations.run;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Looks for proof that two servers have executed the same transaction. Blocks. */
record SharedHistory(ServerConnections connections) {

    private static final int FIRST_EVENT = 4;

    /**
     * A MySQL GTID is unique in the world. A MariaDB GTID is not, because unrelated servers often have the same
     * {@code server_id}. There, the newest common GTID must also have the same commit time in both binary logs.
     */
    boolean existsBetween(Instance first, Instance second) throws ServerException {
        GtidSet firstGtids = first.gtid().executed().orElse(null);
        GtidSet secondGtids = second.gtid().executed().orElse(null);
        if (firstGtids instanceof OracleGtidSet one && secondGtids instanceof OracleGtidSet other) {
            return !one.intersect(other).isEmpty();
        }
        if (!(firstGtids instanceof MariaDbGtidSet one) || !(secondGtids instanceof MariaDbGtidSet other)) {
            return false;
        }
        Optional<MariaDbGtid> common = one.lastGtids().stream()
                .flatMap(gtid -> other.lastOf(gtid.domain(), gtid.server()).stream()
                        .map(last -> last.sequence() < gtid.sequence() ? last : gtid))
                .max(Comparator.comparingLong(MariaDbGtid::sequence));
        if (common.isEmpty()) {
            return false;
        }
        Optional<Instant> committedAt = commitTime(first.key(), common.get());
        return committedAt.isPresent() && committedAt.equals(commitTime(second.key(), common.get()));
    }

    /** Empty if the server's binary logs do not hold the transaction. */
    private Optional<Instant> commitTime(InstanceKey server, MariaDbGtid wanted) throws ServerException {
        BinaryLogs logs = connections.to(server).binaryLogs();
        List<BinaryLogFile> files = logs.list();
        for (int i = files.size() - 1; i >= 0; i--) {
            String file = files.get(i).name();
            boolean isInEarlierFile = logs.previousGtids(file).orElse(null) instanceof MariaDbGtidSet previous
                    && previous.lastOf(wanted.domain(), wanted.server())
                            .filter(last -> last.sequence() >= wanted.sequence())
                            .isPresent();
            if (!isInEarlierFile) {
                return search(logs, file, wanted);
            }
        }
        return Optional.empty();
    }

    private static Optional<Instant> search(BinaryLogs logs, String file, MariaDbGtid wanted) throws ServerException {
        AtomicReference<Instant> committedAt = new AtomicReference<>();
        logs.replay(BinlogCoordinates.binary(file, FIRST_EVENT), event -> {
            if (event.mariaDbGtid().filter(wanted::equals).isPresent()) {
                committedAt.set(event.timestamp());
            }
            return committedAt.get() == null;
        });
        return Optional.ofNullable(committedAt.get());
    }
}
