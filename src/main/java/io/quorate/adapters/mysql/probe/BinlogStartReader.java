package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogStart;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a primary's {@link BinlogStart} once for each connection. It is read again if the server's binary logs were
 * reset, or if the server has been a replica in the meantime. A MariaDB channel that has never connected does not count, because an unfinished
 * rejoin leaves one. Used by one thread at a time.
 */
final class BinlogStartReader {

    /**
     * The number of events to read at the start of the file: the format description, MariaDB's start-encryption event,
     * and the GTID list.
     */
    private static final int HEADER_EVENT_COUNT = 3;

    /**
     * Limits retries, because a missing privilege would otherwise cost every probe a round trip. The missing privilege
     * is reported elsewhere.
     */
    private static final int MAX_ATTEMPTS = 3;

    private Optional<BinlogStart> cachedStart = Optional.empty();
    private int attempts;

    /** Discards the result after a reconnect, because the server may have restarted. */
    void reset() {
        cachedStart = Optional.empty();
        attempts = 0;
    }

    /** @param blockedStatements statements that are still running on abandoned connections */
    Optional<BinlogStart> read(
            Session session,
            ServerVersion version,
            Map<ProbeQuery, List<Row>> results,
            List<String> blockedStatements,
            Duration uptime)
            throws SQLException {
        Row variables = firstRow(results, ProbeQuery.VARIABLES);
        String file = firstRow(results, ProbeQuery.BINLOG_POSITION).textOrEmpty("file");
        boolean isReadOnlyReplica = variables.isReadOnly()
                && results.getOrDefault(ProbeQuery.CHANNELS, List.of()).stream()
                        .anyMatch(channel -> !version.isMariaDb() || !InstanceReader.hasNeverConnected(channel));
        if (cachedStart.isPresent() && (isReadOnlyReplica || wasReset(cachedStart.get(), file))) {
            // A former primary is often rebuilt. The cached value would then make later transactions look lost.
            reset();
        }
        if (cachedStart.isPresent() || attempts == MAX_ATTEMPTS) {
            return cachedStart;
        }
        boolean hasGtids =
                version.isMariaDb() || variables.textOrEmpty("gtid_mode").startsWith("ON");
        if (file.isEmpty() || isReadOnlyReplica || !hasGtids || !blockedStatements.isEmpty()) {
            return cachedStart;
        }
        attempts++;
        BinlogStart current = readHeader(session, version, file).orElse(null);
        if (current != null) {
            boolean hasJustStarted = uptime.compareTo(BinlogStart.RESTART_MEMORY) <= 0;
            cachedStart = Optional.of(new BinlogStart(
                    file, current.previousGtids(), hasJustStarted ? readEarlier(session, version, file) : List.of()));
        }
        return cachedStart;
    }

    /** Ends at a purged file. */
    private static List<BinlogStart> readEarlier(Session session, ServerVersion version, String current)
            throws SQLException {
        List<BinlogStart> earlier = new ArrayList<>();
        Optional<String> file = BinlogCoordinates.binary(current, 0).previousFile();
        while (file.isPresent() && earlier.size() < BinlogStart.MAX_EARLIER_FILES) {
            Optional<BinlogStart> header = readHeader(session, version, file.get());
            header.ifPresent(earlier::addFirst);
            file = header.flatMap(
                    start -> BinlogCoordinates.binary(start.file(), 0).previousFile());
        }
        return earlier;
    }

    private static Optional<BinlogStart> readHeader(Session session, ServerVersion version, String file)
            throws SQLException {
        try {
            return session
                    .query(Dialect.of(version).events(BinlogCoordinates.binary(file, 0), "", HEADER_EVENT_COUNT))
                    .stream()
                    .flatMap(event -> previousGtids(event).stream())
                    .findFirst()
                    .map(gtids -> new BinlogStart(file, gtids));
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static boolean wasReset(BinlogStart start, String currentFile) {
        return !currentFile.isEmpty()
                && BinlogCoordinates.binary(start.file(), 0).isAfter(BinlogCoordinates.binary(currentFile, 0));
    }

    private static Row firstRow(Map<ProbeQuery, List<Row>> results, ProbeQuery query) {
        List<Row> rows = results.getOrDefault(query, List.of());
        return rows.isEmpty() ? Row.of() : rows.get(0);
    }

    private static Optional<GtidSet> previousGtids(Row event) {
        String info = event.textOrEmpty("info");
        return switch (event.textOrEmpty("event_type")) {
            case "Previous_gtids" -> OracleGtidSet.tryParse(info).map(GtidSet.class::cast);
            case "Gtid_list" ->
                MariaDbGtidSet.tryParse(info.replace("[", "").replace("]", "")).map(GtidSet.class::cast);
            default -> Optional.empty();
        };
    }
}
