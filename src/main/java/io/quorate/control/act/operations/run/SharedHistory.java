package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/** Looks for proof that two servers have executed the same transaction. Blocks. */
record SharedHistory(ServerConnections connections) {

    /** A start time is in whole seconds, so a single one could match by chance. */
    private static final int MAX_COMPARED = 1_000;

    /** A replica that logs rows omits a statement that changed none, so its transaction can seem to start later. */
    private static final double MIN_MATCHING_SHARE = 0.9;

    /**
     * A MySQL GTID is unique in the world. A MariaDB GTID is not, because unrelated servers often have the same
     * {@code server_id}. There, the newest common GTIDs must also have the same start times in both binary logs.
     */
    boolean existsBetween(Instance first, Instance second) throws ServerException {
        GtidSet firstGtids = first.executedGtids().orElse(null);
        GtidSet secondGtids = second.executedGtids().orElse(null);
        if (firstGtids == null || secondGtids == null) {
            return false;
        }
        GtidSet commonPart = UnreplicatedTransactions.commonPart(firstGtids, secondGtids);
        if (!(commonPart instanceof MariaDbGtidSet state)) {
            return !commonPart.isEmpty();
        }
        Optional<MariaDbGtid> common = state.lastGtids().stream().max(Comparator.comparingLong(MariaDbGtid::sequence));
        if (common.isEmpty()) {
            return false;
        }
        Map<MariaDbGtid, Instant> firstTimes = startTimesUpTo(common.get(), first);
        Map<MariaDbGtid, Instant> secondTimes = startTimesUpTo(common.get(), second);
        firstTimes.keySet().retainAll(secondTimes.keySet());
        long matches = firstTimes.entrySet().stream()
                .filter(secondTimes.entrySet()::contains)
                .count();
        return matches > 0 && matches >= MIN_MATCHING_SHARE * firstTimes.size();
    }

    /** The start times of the transaction and of those before it in the same file. Empty if no file holds it. */
    private Map<MariaDbGtid, Instant> startTimesUpTo(MariaDbGtid wanted, Instance server) throws ServerException {
        BinaryLogs logs = connections.to(server.key()).binaryLogs();
        List<BinaryLogFile> files = logs.list();
        for (int i = files.size() - 1; i >= 0; i--) {
            String file = files.get(i).name();
            MariaDbGtidSet previous = logs.previousGtids(file).orElse(null) instanceof MariaDbGtidSet state
                    ? state
                    : MariaDbGtidSet.empty();
            if (previous.lastOf(wanted.domain(), wanted.server())
                    .filter(last -> last.sequence() >= wanted.sequence())
                    .isEmpty()) {
                long skippable = wanted.sequence()
                        - MAX_COMPARED
                        - previous.last(wanted.domain())
                                .map(MariaDbGtid::sequence)
                                .orElse(0L);
                Map<MariaDbGtid, Instant> times = skippable > 0 ? seek(logs, server, wanted) : new HashMap<>();
                BinlogCoordinates start = BinlogCoordinates.binary(file, BinlogCopy.FIRST_EVENT_POSITION);
                return times.isEmpty() ? search(reader -> logs.replay(start, reader), wanted) : times;
            }
        }
        return new HashMap<>();
    }

    /** Lets the server skip the earlier part of a large file. Empty if it cannot. */
    private static Map<MariaDbGtid, Instant> seek(BinaryLogs logs, Instance server, MariaDbGtid wanted)
            throws ServerException {
        List<MariaDbGtid> position = new ArrayList<>();
        position.add(new MariaDbGtid(wanted.domain(), wanted.server(), wanted.sequence() - MAX_COMPARED));
        if (server.executedGtids().orElse(null) instanceof MariaDbGtidSet executed) {
            executed.position().lastGtids().stream()
                    .filter(gtid -> gtid.domain() != wanted.domain())
                    .forEach(position::add);
        }
        try {
            return search(reader -> logs.replayAfter(MariaDbGtidSet.of(position), reader), wanted);
        } catch (ServerException e) {
            if (e.failure().isUnreachable()) {
                throw e;
            }
            return new HashMap<>();
        }
    }

    private interface EventSource {
        void sendTo(Predicate<RawEvent> reader) throws ServerException;
    }

    private static Map<MariaDbGtid, Instant> search(EventSource events, MariaDbGtid wanted) throws ServerException {
        StartTimes reader = new StartTimes(wanted);
        events.sendTo(reader);
        return reader.times.containsKey(wanted) ? reader.times : new HashMap<>();
    }

    /**
     * Reads up to the wanted transaction, and keeps the last {@link #MAX_COMPARED} start times. A start time is that of the event
     * after the GTID event. A replica keeps the time of each statement, but not that of the commit, which the GTID event carries.
     */
    private static final class StartTimes implements Predicate<RawEvent> {
        private final MariaDbGtid wanted;
        private final SequencedMap<MariaDbGtid, Instant> times = new LinkedHashMap<>();
        private Optional<MariaDbGtid> gtidOfPreviousEvent = Optional.empty();

        StartTimes(MariaDbGtid wanted) {
            this.wanted = wanted;
        }

        @Override
        public boolean test(RawEvent event) {
            gtidOfPreviousEvent.ifPresent(gtid -> times.put(gtid, event.timestamp()));
            gtidOfPreviousEvent = event.mariaDbGtid();
            if (times.size() > MAX_COMPARED) {
                times.pollFirstEntry();
            }
            return !times.containsKey(wanted);
        }
    }
}
