package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.ClusterScope;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Writes MariaDB's {@code gtid_slave_pos}. An assignment replaces all replication domains, and a replica would replay
 * an omitted domain from its beginning. Every new value is therefore derived from the present one.
 */
final class MariaDbPosition {

    private final Session session;
    private final Dialect dialect;
    private final RelayLogDrain.StatusSource statusSource;

    MariaDbPosition(Session session, Dialect dialect, RelayLogDrain.StatusSource statusSource) {
        this.session = session;
        this.dialect = dialect;
        this.statusSource = statusSource;
    }

    /**
     * @param replicaPosition {@code gtid_slave_pos}
     * @param binlogPosition {@code gtid_binlog_pos}
     */
    record Positions(MariaDbGtidSet replicaPosition, MariaDbGtidSet binlogPosition, boolean hasBinaryLog) {

        /**
         * The later of the two positions in each domain. Unlike {@code gtid_current_pos}, this includes transactions
         * that the server wrote under an earlier {@code server_id}.
         */
        MariaDbGtidSet merged() {
            return overlay(replicaPosition, binlogPosition, /* allowRewind= */ false);
        }

        /** Whether the server has replicated past the end of its binary log in some domain. */
        boolean isBinlogBehind() {
            return hasBinaryLog
                    && replicaPosition.lastGtids().stream()
                            .anyMatch(gtid -> binlogPosition
                                    .last(gtid.domain())
                                    .filter(last -> last.sequence() >= gtid.sequence())
                                    .isEmpty());
        }
    }

    /**
     * Returns {@code base} with the position of each domain in {@code update} applied to it. A domain moves to an
     * earlier position only if {@code allowRewind} is true.
     */
    static MariaDbGtidSet overlay(MariaDbGtidSet base, MariaDbGtidSet update, boolean allowRewind) {
        Map<Long, MariaDbGtid> domains = new TreeMap<>();
        base.position().lastGtids().forEach(gtid -> domains.put(gtid.domain(), gtid));
        for (MariaDbGtid gtid : update.position().lastGtids()) {
            domains.merge(
                    gtid.domain(),
                    gtid,
                    (baseGtid, updateGtid) ->
                            allowRewind || updateGtid.sequence() >= baseGtid.sequence() ? updateGtid : baseGtid);
        }
        return MariaDbGtidSet.of(domains.values());
    }

    void mergeBinaryLog() throws SQLException {
        writeIfChanged(Positions::merged);
    }

    /**
     * Sets the given domains. A domain may move backwards only if the replica has a single channel. With several
     * channels, one source may know only an old position of a domain that another channel delivers.
     */
    void setReplicaPosition(MariaDbGtidSet position) throws SQLException {
        boolean hasSingleChannel = channels().size() <= 1;
        writeIfChanged(current -> overlay(current.replicaPosition(), position, hasSingleChannel));
    }

    /**
     * Makes the server's next transactions continue the sequence numbers that it has replicated. {@code RESET MASTER}
     * restarts the numbers at 1, and replicas then skip or reject the server's writes. Assigning {@code gtid_slave_pos}
     * fixes that, because it raises the next number of each domain above the assigned one.
     */
    void continueSequenceNumbers() throws SQLException {
        if (read().isBinlogBehind()) {
            // On a replica, do not merge in the binary log position, which would count errant transactions as
            // replicated.
            write(channels().isEmpty() ? Positions::merged : Positions::replicaPosition);
        }
    }

    private void writeIfChanged(Function<Positions, MariaDbGtidSet> newPosition) throws SQLException {
        Positions current = read();
        if (!newPosition.apply(current).equals(current.replicaPosition())) {
            write(newPosition);
        }
    }

    /** The server refuses the assignment while any channel runs, so running channels are paused. */
    private void write(Function<Positions, MariaDbGtidSet> newPosition) throws SQLException {
        List<String> restartStatements = new ArrayList<>();
        try {
            for (ReplicationChannel channel : channels()) {
                Optional<ReplicationThreads> threads = runningThreads(channel);
                if (threads.isPresent()) {
                    restartStatements.add(dialect.start(channel.name(), threads.get()));
                    session.query(dialect.stop(channel.name(), ReplicationThreads.BOTH));
                }
            }
            session.query(
                    Statements.setReplicaPosition(newPosition.apply(read()).toLine()));
        } finally {
            for (String statement : restartStatements) {
                session.query(statement);
            }
        }
    }

    private List<ReplicationChannel> channels() throws SQLException {
        return ClusterScope.channelsWithSource(statusSource.read(session).channels());
    }

    private static Optional<ReplicationThreads> runningThreads(ReplicationChannel channel) {
        boolean isIoThreadRunning = channel.ioThread() != ThreadState.STOPPED;
        if (channel.sqlThread() != ThreadState.STOPPED) {
            return Optional.of(isIoThreadRunning ? ReplicationThreads.BOTH : ReplicationThreads.SQL);
        }
        return isIoThreadRunning ? Optional.of(ReplicationThreads.IO) : Optional.empty();
    }

    private Positions read() throws SQLException {
        Row row = session.query(Statements.READ_MARIADB_POSITIONS).stream()
                .findFirst()
                .orElseThrow(() -> new SQLException("The server did not report gtid_slave_pos"));
        return new Positions(
                parse(row.textOrEmpty("replicated")), parse(row.textOrEmpty("logged")), row.isYes("has_binary_log"));
    }

    /**
     * Parses a position and drops GTIDs with sequence number 0. Operators use 0 for "from the beginning", but it names
     * no transaction.
     */
    static MariaDbGtidSet parse(String text) throws SQLException {
        return MariaDbGtidSet.tryParse(text.replaceAll("\\b\\d+-\\d+-0\\b", ""))
                .orElseThrow(() -> new SQLException("The GTID position '" + text + "' cannot be parsed"));
    }
}
