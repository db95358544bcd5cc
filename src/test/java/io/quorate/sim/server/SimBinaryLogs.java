package io.quorate.sim.server;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.BinlogEvent;
import io.quorate.mysql.binlog.RawEvent;
import io.quorate.mysql.sql.ServerException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The binary log files of a simulated server. Only GTID events are modelled. */
record SimBinaryLogs(Connection connection) implements BinaryLogs {

    @Override
    public List<BinaryLogFile> list() throws ServerException {
        return connection.read(server -> server.storage.binlog.listFiles());
    }

    @Override
    public List<BinlogEvent> events(BinlogCoordinates from, String channel, int limit) throws ServerException {
        if (!from.equals(BinlogCoordinates.binary(from.file(), from.position()))) {
            throw connection.unmodelledCall("the events of a relay log");
        }
        return connection.read(server -> server.storage
                .binlog
                .gtidEvents(from, limit)
                .orElseThrow(() -> server.error(1220, "Could not find target log")));
    }

    /** Modelled only for MariaDB, whose export copies events without converting them. */
    @Override
    public void replay(BinlogCoordinates from, Predicate<RawEvent> reader) throws ServerException {
        List<TransactionId> ids = connection.read(server -> {
            if (!server.isMariaDb()) {
                throw connection.unmodelledCall("binaryLogs().replay");
            }
            Binlog binlog = server.storage.binlog;
            int first = binlog.indexAt(from).orElseThrow(() -> server.error(1236, "Could not find first log file"));
            return IntStream.range(first, binlog.size())
                    .mapToObj(index -> binlog.get(index).transaction().id())
                    .toList();
        });
        for (TransactionId id : ids) {
            if (!reader.test(gtidEvent(id))) {
                return;
            }
        }
    }

    /** The header holds the type 162 and the server ID. The body starts with the sequence number. */
    private static RawEvent gtidEvent(TransactionId id) {
        ByteBuffer event = ByteBuffer.allocate(38).order(ByteOrder.LITTLE_ENDIAN);
        event.put(4, (byte) 162).putInt(5, id.serverId()).putLong(19, id.sequence());
        return new RawEvent(event.array(), /* fileHasChecksums= */ false);
    }

    @Override
    public Optional<GtidSet> previousGtids(String file) throws ServerException {
        return connection.read(server -> Optional.of(server.storage
                .binlog
                .file(file)
                .orElseThrow(() -> server.error(1220, "Could not find target log"))
                .previousGtids()
                .toSet()));
    }

    @Override
    public void flush() throws ServerException {
        connection.change(Statement.Kind.FLUSH_LOGS, "FLUSH BINARY LOGS", SimServer::flushBinlog);
    }

    @Override
    public void purgeTo(String file) throws ServerException {
        connection.change(
                Statement.Kind.PURGE_LOGS,
                "PURGE BINARY LOGS TO " + file,
                server -> server.purgeBinlogTo(server.storage
                        .binlog
                        .file(file)
                        .orElseThrow(() -> server.error(1373, "Target log not found in binlog index"))));
    }

    @Override
    public List<String> dumpThreadHosts() throws ServerException {
        return connection.read(server -> server.commits.binlogDumpThreads.stream()
                .map(binlogDumpThread -> binlogDumpThread.replica.name())
                .toList());
    }

    @Override
    public List<String> grants() {
        throw connection.unmodelledCall("binaryLogs().grants");
    }

    /** Commits a transaction without rows, which waits for semi-sync like any other. */
    @Override
    public void writePseudoGtid(String statement) throws ServerException {
        connection.run(() ->
                connection.executeBlocking(Statement.Kind.CHANGE_HISTORY, statement, (server, execution) -> {
                    if (server.commits.isReadOnly) {
                        execution.fail(server.error(1290, "the server is read-only"));
                    } else {
                        server.commits.commit(
                                new Transaction(server.storage.nextId(), null, server.now()),
                                false,
                                execution::succeed);
                    }
                }));
    }
}
