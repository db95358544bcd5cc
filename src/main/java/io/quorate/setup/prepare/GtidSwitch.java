package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.jdbc.Statements;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.setup.prepare.Server.Channel;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Switches one running channel from binlog coordinates to GTID positioning, and back if it then does not replicate. */
final class GtidSwitch {

    private record StopPoint(BinlogCoordinates coordinates, GtidSet executed) {}

    private final AdminSessions sessions;
    private final Server replica;
    private final PreparationStep.SwitchToGtids step;
    private final String name;

    /** Present once a statement may have been sent. */
    private Optional<ReplicationStatus> before = Optional.empty();

    private Optional<StopPoint> stopPoint = Optional.empty();
    private boolean isComplete;

    GtidSwitch(AdminSessions sessions, Server replica, PreparationStep.SwitchToGtids step) {
        this.sessions = sessions;
        this.replica = replica;
        this.step = step;
        this.name = step.channel().name();
    }

    static PreparationStep step(Server replica, Channel channel, InstanceKey source) {
        Dialect dialect = replica.dialect();
        List<String> statements = new ArrayList<>(List.of(dialect.stop(channel.name(), ReplicationThreads.BOTH)));
        if (replica.version().isMariaDb()) {
            statements.add(Statements.setReplicaPosition("<BINLOG_GTID_POS of its coordinates on " + source + ">"));
        }
        statements.add(dialect.useGtids(channel.name()));
        statements.add(dialect.start(channel.name(), ReplicationThreads.BOTH));
        return new PreparationStep.SwitchToGtids(replica.key(), channel, source, String.join(";\n", statements));
    }

    void run() throws SQLException, ServerException, InterruptedException {
        try (ChannelWatch watch = ChannelWatch.of(sessions, step.server(), name, step.source())) {
            watch.requireNoGap();
            before = Optional.of(watch.replica().readStatus());
            Session session = sessions.to(step.server());
            session.query(replica.dialect().stop(name, ReplicationThreads.BOTH));
            BinlogCoordinates coordinates = watch.read().executedCoordinates();
            if (replica.version().isMariaDb()) {
                // After a restore, gtid_slave_pos is unrelated to the coordinates.
                MariaDbGtidSet position = watch.source()
                        .history()
                        .positionAt(coordinates)
                        .orElseThrow(
                                () -> SqlErrors.notSent(step.source() + " has no GTID position for " + coordinates));
                watch.replica().history().setReplicaPosition(position);
            }
            stopPoint = Optional.of(new StopPoint(coordinates, ChannelWatch.executed(watch.replica())));
            session.query(replica.dialect().useGtids(name));
            session.query(replica.dialect().start(name, ReplicationThreads.BOTH));
            watch.awaitRestarted();
            isComplete = true;
        }
    }

    /**
     * Reads the channel on a new connection, because a failed statement may have taken effect. Returns a sentence about
     * the result; empty if there was nothing to undo.
     */
    Optional<String> undoIfBroken() throws InterruptedException {
        if (before.isEmpty()) {
            return Optional.empty();
        }
        try (ChannelWatch watch = ChannelWatch.of(sessions, step.server(), name, step.source())) {
            ReplicationChannel channel = watch.read();
            boolean hasError =
                    channel.ioError().isPresent() || channel.sqlError().isPresent();
            if ((channel.usesGtid() && channel.isReplicating()) || (isComplete && !hasError)) {
                return Optional.empty();
            }
            requireSameRole(watch, channel);
            if (channel.usesGtid()) {
                returnToCoordinates(watch.replica());
            }
            watch.replica().startReplication(name, ReplicationThreads.BOTH);
            watch.awaitRestarted();
            return Optional.of(step.server() + " replicates again, by "
                    + (watch.read().usesGtid() ? "GTID." : "binlog coordinates as before."));
        } catch (SQLException | ServerException e) {
            return Optional.of("Replication on " + step.server() + " could not be restored: " + e.getMessage() + "."
                    + stopPoint
                            .map(point -> " It was stopped at " + point.coordinates() + ".")
                            .orElse(""));
        }
    }

    /** A failover may have begun, which needs the replica's relay logs and must not find its threads restarted. */
    private void requireSameRole(ChannelWatch watch, ReplicationChannel channel) throws SQLException, ServerException {
        watch.source().ping(ChannelWatch.WAIT_LIMIT);
        ReplicationStatus earlier = before.orElseThrow();
        if (earlier.isReadOnly() != watch.replica().readStatus().isReadOnly()
                || earlier.channel(name)
                        .filter(old -> old.source().equals(channel.source()))
                        .isEmpty()) {
            throw SqlErrors.notSent("it has been promoted or moved meanwhile");
        }
    }

    private void returnToCoordinates(ServerWriter server) throws SQLException, ServerException {
        StopPoint point = stopPoint.orElseThrow(() -> SqlErrors.notSent("another session has changed its channel"));
        server.stopReplication(name, ReplicationThreads.BOTH);
        // MySQL skips the transactions that it has applied since. MariaDB would apply them again.
        if (!replica.version().isMariaDb() || ChannelWatch.executed(server).equals(point.executed())) {
            server.changeSource(
                    name,
                    new SourceChange(
                            step.channel().source(),
                            SourceChange.Positioning.FILE_AND_POSITION,
                            Optional.of(point.coordinates())));
        }
    }
}
