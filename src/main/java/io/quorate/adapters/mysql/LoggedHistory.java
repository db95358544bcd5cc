package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.binlog.TransactionStamps;
import io.quorate.adapters.mysql.binlog.TransactionStamps.Stamp;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compares servers by the transactions in their binary logs. A restart can lose only the last transactions, so a server that reuses
 * GTIDs does so with its first transaction after the restart. Blocks.
 */
public record LoggedHistory(BinaryLogs logs) {

    private static final int MAX_FILES = 20;

    /** The first transaction of a rarely used MariaDB domain is looked for among this many. */
    private static final int MAX_TRANSACTIONS = 1_000;

    public enum Match {
        SAME,
        /** This server has an earlier transaction under the GTID. */
        OLDER,
        /** This server has not logged the transaction, has purged it, or has logged it in another form. */
        UNKNOWN
    }

    /** For each of the server's recent starts, newest first: the first transaction that it then wrote in each GTID domain. */
    public List<List<Stamp>> firstAfterEachStart(long serverId) throws ServerException {
        List<List<Stamp>> starts = new ArrayList<>();
        for (BinaryLogFile file :
                logs.list().reversed().stream().limit(MAX_FILES).toList()) {
            if (logs.isBegunByStart(file.name())) {
                Set<Object> domains = new HashSet<>();
                AtomicInteger count = new AtomicInteger();
                starts.add(read(
                        file,
                        new TransactionStamps(
                                (gtid, origin) -> count.incrementAndGet() <= MAX_TRANSACTIONS
                                        && origin == serverId
                                        && !gtid.isEmpty()
                                        && domains.add(gtid.fold(_ -> Set.of(), set -> set.domainIds())),
                                () -> count.get() < MAX_TRANSACTIONS)));
            }
        }
        return starts;
    }

    /** Compares another server's transaction with the one that this server has under the same GTID. */
    public Match compare(Stamp other) throws ServerException {
        return find(other.gtid())
                .map(own -> {
                    if (own.equals(other)) {
                        return Match.SAME;
                    }
                    // A filter can drop the first change, which only makes the time later.
                    return own.change().isPresent()
                                    && other.change().isPresent()
                                    && own.time().isBefore(other.time())
                            ? Match.OLDER
                            : Match.UNKNOWN;
                })
                .orElse(Match.UNKNOWN);
    }

    /** Empty unless the binary logs have each of these few transactions. */
    public List<Stamp> findAll(GtidSet gtids) throws ServerException {
        List<GtidSet> wanted = gtids.fold(
                set -> set.toGtidList(MAX_TRANSACTIONS).orElse(List.of()).stream()
                        .<GtidSet>map(OracleGtidSet::of)
                        .toList(),
                set -> set.lastGtids().stream()
                        .<GtidSet>map(gtid -> MariaDbGtidSet.of(List.of(gtid)))
                        .toList());
        List<Stamp> found = new ArrayList<>();
        for (GtidSet gtid : wanted) {
            find(gtid).ifPresent(found::add);
        }
        return found.size() == wanted.size() ? found : List.of();
    }

    private Optional<Stamp> find(GtidSet gtid) throws ServerException {
        for (BinaryLogFile file : logs.list().reversed()) {
            if (logs.previousGtids(file.name())
                    .filter(earlier ->
                            !UnreplicatedTransactions.of(gtid, earlier).isEmpty())
                    .isPresent()) {
                AtomicBoolean isFound = new AtomicBoolean();
                TransactionStamps reader = new TransactionStamps(
                        (logged, _) -> logged.equals(gtid) && !isFound.getAndSet(true), () -> !isFound.get());
                return read(file, reader).stream().findFirst();
            }
        }
        return Optional.empty();
    }

    private List<Stamp> read(BinaryLogFile from, TransactionStamps reader) throws ServerException {
        logs.replay(BinlogCoordinates.binary(from.name(), BinlogCopy.FIRST_EVENT_POSITION), reader);
        return reader.stamps();
    }
}
