package io.quorate.sim.server;

import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversibility;
import io.quorate.model.rewind.RewindTarget;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The statements of a rewind on a simulated server. Each one that a crash can separate from the next is a call of its own. */
record SimRewinding(Connection connection) implements Rewinding.Writer {

    @Override
    public Reversibility assess(GtidSet executed, GtidSet elsewhere, Optional<BinlogCoordinates> hint)
            throws ServerException {
        return connection.read(server -> assess(server, executed, elsewhere));
    }

    private static Reversibility assess(SimServer server, GtidSet executed, GtidSet elsewhere) {
        Binlog binlog = server.storage.binlog;
        List<Transaction> tail = tail(server, elsewhere);
        Gtids logged = new Gtids(server.flavor());
        tail.forEach(transaction -> logged.add(transaction.id()));
        if (!server.storage.executed().equals(executed)) {
            return new Irreversible(Code.CHANGED, "it has executed a transaction since it was checked");
        }
        if (tail.stream().anyMatch(transaction -> !isErrant(server, transaction, elsewhere))) {
            return new Irreversible(Code.NOT_AT_END, "the errant transactions are not the last ones");
        }
        if (!UnreplicatedTransactions.of(binlog.purgedGtids().toSet(), elsewhere)
                        .isEmpty()
                || !logged.toSet().equals(UnreplicatedTransactions.of(executed, elsewhere))) {
            return new Irreversible(Code.NOT_IN_LOG, "the errant transactions are not in its binary logs");
        }
        if (server.storage.logsStatements) {
            return new Irreversible(Code.STATEMENT, "a transaction was logged as a statement");
        }
        List<Write> writes = writesOf(tail);
        long present = writes.stream().filter(server::hasRowOf).count();
        if (present != 0 && present != writes.size()) {
            return new Irreversible(Code.ROW_DIFFERS, "its rows do not match its binary log");
        }
        Gtids retained = binlog.loggedGtids.copy();
        tail.forEach(transaction -> retained.remove(transaction.id()));
        if (retained.isEmpty()) {
            return new Irreversible(Code.SERVER, "it has no transaction in common with its source");
        }
        return new Reversal(
                executed,
                BinlogCoordinates.NONE,
                new RewindTarget(retained.toSet(), binlog.endCoordinates().fileNumber() + 1),
                List.of(new Reversal.TableEffect("app.rows", writes.size(), 0, 0, List.of())),
                present == 0 && !writes.isEmpty());
    }

    /** The transactions from the first errant one on. */
    private static List<Transaction> tail(SimServer server, GtidSet elsewhere) {
        Binlog binlog = server.storage.binlog;
        return IntStream.range(binlog.firstIndex(), binlog.size())
                .mapToObj(index -> binlog.get(index).transaction())
                .dropWhile(transaction -> !isErrant(server, transaction, elsewhere))
                .toList();
    }

    private static boolean isErrant(SimServer server, Transaction transaction, GtidSet elsewhere) {
        return !UnreplicatedTransactions.of(transaction.id().toSet(server.flavor()), elsewhere)
                .isEmpty();
    }

    private static List<Write> writesOf(List<Transaction> transactions) {
        return transactions.stream()
                .flatMap(transaction -> Stream.ofNullable(transaction.write()))
                .toList();
    }

    @Override
    public Optional<Irreversible> undo(Reversal reversal, SuperReadOnlyPermit permit) throws ServerException {
        AtomicReference<Irreversible> obstacle = new AtomicReference<>();
        connection.change(Statement.Kind.CHANGE_HISTORY, "undo the errant rows", server -> {
            GtidSet retained = reversal.target().gtids();
            if (assess(server, reversal.executed(), retained) instanceof Irreversible found) {
                obstacle.set(found);
                return;
            }
            List<Write> writes = writesOf(tail(server, retained));
            server.network.erasureListener.beforeUndo(server, writes);
            writes.forEach(write -> server.storage.rows.remove(write.row()));
        });
        return Optional.ofNullable(obstacle.get());
    }

    @Override
    public void resetBinaryLogs(Reversal reversal) throws ServerException {
        connection.change(Statement.Kind.CHANGE_HISTORY, "RESET MASTER TO the next file", server -> {
            if (!server.storage.executed().equals(reversal.executed()) || server.commits.waitingCount() > 0) {
                throw server.error(0, "it has executed a transaction since it was checked");
            }
            server.network.erasureListener.beforeRewindsReset(
                    server, writesOf(tail(server, reversal.target().gtids())));
            List.copyOf(server.commits.binlogDumpThreads).forEach(BinlogDumpThread::closeBySource);
            server.storage.resetForRewind(reversal.target());
        });
    }

    @Override
    public boolean restoreGtids(RewindTarget target) throws ServerException {
        if (connection.read(server -> isReset(server, target))) {
            if (target.gtids() instanceof MariaDbGtidSet state) {
                connection.changeChannel(Statement.Kind.CHANGE_HISTORY, "SET GLOBAL gtid_slave_pos", server -> {
                    server.channel.requireStopped();
                    server.storage.setSlavePos(TransactionId.of(state.last(0).orElseThrow()));
                });
            }
            connection.change(
                    Statement.Kind.CHANGE_HISTORY,
                    "set the GTIDs to " + target.gtids().toLine(),
                    server -> {
                        if (!isReset(server, target)) {
                            throw server.error(3546, "the GTID set is not empty");
                        }
                        server.storage.restoreAfterRewind();
                        server.network.erasureListener.onRewound(server);
                    });
        }
        return connection.read(
                server -> server.storage.binlog.loggedGtids.toSet().equals(target.gtids()));
    }

    private static boolean isReset(SimServer server, RewindTarget target) {
        Binlog binlog = server.storage.binlog;
        return binlog.loggedGtids.isEmpty()
                && BinlogCoordinates.binary(binlog.listFiles().get(0).name(), 0).fileNumber()
                        == target.resetFileNumber();
    }
}
