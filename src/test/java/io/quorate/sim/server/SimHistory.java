package io.quorate.sim.server;

import io.quorate.adapters.mysql.FailingTransaction;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationError;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The GTID state of a simulated server. */
record SimHistory(Connection connection, ReconnectCalls reconnectCalls) implements TransactionHistory.Writer {

    private static final int MAX_PURGED_GTIDS = 1_000_000;

    private interface PositionReader {
        @Nullable
        TransactionId read(SimServer server);
    }

    @Override
    public Optional<FailingTransaction> failingTransaction(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.read(server -> {
            ReplicationError error = server.channel.applier.error;
            Optional<Gtid> gtid = Optional.ofNullable(server.channel.relayLog.peek())
                    .filter(entry -> !server.isMariaDb())
                    .map(entry -> entry.transaction().id().toMySql());
            return error.isPresent()
                    ? Optional.of(new FailingTransaction(gtid, error.number(), error.message()))
                    : Optional.empty();
        });
    }

    @Override
    public void injectEmpty(Gtid gtid) throws ServerException {
        TransactionId id = TransactionId.of(gtid);
        connection.run(() -> connection.executeBlocking(
                Statement.Kind.CHANGE_HISTORY, "commit an empty " + gtid, (server, execution) -> {
                    if (server.storage.binlog.loggedGtids.contains(id)) {
                        execution.succeed();
                    } else {
                        server.commits.commit(
                                new Transaction(id, null, server.now(), /* isInjected= */ true),
                                /* isReplicated= */ false,
                                execution::succeed);
                    }
                }));
    }

    @Override
    public void advanceSequence(long domain) throws ServerException {
        new SimBinaryLogs(connection).writePseudoGtid(STATEMENT_WITHOUT_EFFECT);
    }

    @Override
    public void skipNext(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.changeChannel(Statement.Kind.CHANGE_HISTORY, "SET GLOBAL sql_slave_skip_counter = 1", server -> {
            if (!server.isMariaDb()) {
                throw connection.unmodelledCall("skipNext with MySQL's GTIDs");
            }
            server.channel.requireStopped();
            server.channel.applier.skipsNextTransaction = true;
        });
    }

    @Override
    public void reset() throws ServerException {
        connection.change(Statement.Kind.CHANGE_HISTORY, "RESET MASTER", server -> {
            server.network.erasureListener.beforeErasure(new Erasure(server, Optional.empty()));
            if (server.commits.binlogDumpThreads.stream().anyMatch(BinlogDumpThread::isOpen)
                    || server.commits.waitingCount() > 0) {
                throw connection.unmodelledCall("RESET MASTER with connected replicas or waiting commits");
            }
            server.storage.resetBinlog();
        });
    }

    @Override
    public void setPurged(GtidSet gtids) throws ServerException {
        Gtids purged = new Gtids(Flavor.MYSQL);
        ((OracleGtidSet) gtids)
                .toGtidList(MAX_PURGED_GTIDS)
                .orElseThrow()
                .forEach(gtid -> purged.add(TransactionId.of(gtid)));
        connection.change(Statement.Kind.CHANGE_HISTORY, "SET GLOBAL gtid_purged = " + gtids.toLine(), server -> {
            if (!server.storage.committedGtids().isEmpty()) {
                throw server.error(3546, "@@GLOBAL.GTID_PURGED cannot be changed");
            }
            server.storage.addPurged(purged);
        });
    }

    @Override
    public void mergeBinlogPosition() throws ServerException {
        connection.run(() -> changeSlavePos(SimHistory::mergedPosition));
    }

    private static @Nullable TransactionId mergedPosition(SimServer server) {
        TransactionId slavePos = server.storage.slavePos();
        return (isBinlogBehindSlavePos(server) || server.storage.binlogPos() == null)
                ? slavePos
                : server.storage.binlogPos();
    }

    private static boolean isBinlogBehindSlavePos(SimServer server) {
        TransactionId slavePos = server.storage.slavePos();
        TransactionId binlogPos = server.storage.binlogPos();
        return slavePos != null && (binlogPos == null || binlogPos.sequence() < slavePos.sequence());
    }

    @Override
    public Optional<MariaDbGtidSet> positionAt(BinlogCoordinates coordinates) throws ServerException {
        return connection.read(server -> server.storage
                .binlog
                .indexAt(coordinates)
                .map(index -> {
                    TransactionId id = server.storage.binlog.idBefore(index);
                    return MariaDbGtidSet.of(id == null ? List.of() : List.of(id.toMariaDb()));
                }));
    }

    @Override
    public void setReplicaPosition(MariaDbGtidSet position) throws ServerException {
        TransactionId newPosition = position.last(0).map(TransactionId::of).orElse(null);
        connection.run(() -> changeSlavePos(server -> newPosition == null ? server.storage.slavePos() : newPosition));
    }

    @Override
    public void continueSequenceNumbers() throws ServerException {
        connection.run(() -> {
            if (connection.query(server -> server.isMariaDb() && isBinlogBehindSlavePos(server))) {
                writeSlavePos(server -> server.storage.slavePos());
            }
        });
    }

    private void changeSlavePos(PositionReader positionReader) throws ServerException {
        if (connection.query(server -> !Objects.equals(positionReader.read(server), server.storage.slavePos()))) {
            writeSlavePos(positionReader);
        }
    }

    /** Stops a running channel and restarts it afterwards, as the JDBC gateway does. This deletes the relay log. */
    private void writeSlavePos(PositionReader positionReader) throws ServerException {
        Optional<ReplicationThreads> threadsToRestart = connection.query(SimHistory::runningThreads);
        if (threadsToRestart.isPresent()) {
            reconnectCalls.stop(ReplicationThreads.BOTH);
        }
        StatementExecution assignment = new StatementExecution();
        assignment.complete(() ->
                connection.executeOnChannel(Statement.Kind.CHANGE_HISTORY, "SET GLOBAL gtid_slave_pos", server -> {
                    server.channel.requireStopped();
                    TransactionId newPosition = positionReader.read(server);
                    TransactionId binlogPos = server.storage.binlogPos();
                    boolean hasLaterLocalTransaction = binlogPos != null
                            && binlogPos.serverId() == server.serverId
                            && (newPosition == null || newPosition.sequence() < binlogPos.sequence());
                    if (server.isGtidStrict && hasLaterLocalTransaction) {
                        throw server.error(
                                1947, "Specified GTID conflicts with the binary log which contains a more recent GTID");
                    }
                    server.storage.setSlavePos(newPosition);
                }));
        if (threadsToRestart.isPresent() && connection.isOpen()) {
            reconnectCalls.start(threadsToRestart.get());
        }
        assignment.throwIfFailed();
    }

    private static Optional<ReplicationThreads> runningThreads(SimServer server) {
        boolean isIoThreadRunning = !server.channel.receiver.isStopped();
        if (server.channel.applier.isRunning()) {
            return Optional.of(isIoThreadRunning ? ReplicationThreads.BOTH : ReplicationThreads.SQL);
        }
        return isIoThreadRunning ? Optional.of(ReplicationThreads.IO) : Optional.empty();
    }
}
