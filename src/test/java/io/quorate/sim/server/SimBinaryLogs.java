package io.quorate.sim.server;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The binary log files of a simulated server. {@link #events} lists only GTID events. */
record SimBinaryLogs(Connection connection) implements BinaryLogs.Writer {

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

    @Override
    public void replay(BinlogCoordinates from, Predicate<RawEvent> reader) throws ServerException {
        List<RawEvent> events = connection.read(server -> {
            Binlog binlog = server.storage.binlog;
            int first = binlog.indexAt(from).orElseThrow(() -> server.error(1236, "Could not find first log file"));
            return SimBinlogEvents.dump(server.flavor(), binlog, from.file(), first);
        });
        send(events, reader);
    }

    @Override
    public void replayAfter(MariaDbGtidSet position, Predicate<RawEvent> reader) throws ServerException {
        TransactionId last = TransactionId.of(position.last(0).orElseThrow());
        send(
                connection.read(server -> {
                    Binlog binlog = server.storage.binlog;
                    int first = IntStream.range(binlog.firstIndex(), binlog.size())
                            .filter(index -> {
                                TransactionId id =
                                        binlog.get(index).transaction().id();
                                return id.serverId() == last.serverId() && id.sequence() > last.sequence();
                            })
                            .findFirst()
                            .orElseThrow(() -> server.error(1236, "Could not find GTID state requested by slave"));
                    return SimBinlogEvents.dump(
                            server.flavor(),
                            binlog,
                            binlog.get(first).endCoordinates().file(),
                            first);
                }),
                reader);
    }

    private static void send(List<RawEvent> events, Predicate<RawEvent> reader) {
        for (RawEvent event : events) {
            if (!reader.test(event)) {
                return;
            }
        }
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
                        TransactionId id = server.storage.nextId();
                        server.lastNoOp = Optional.of(id.toSet(server.flavor()));
                        server.commits.commit(new Transaction(id, null, server.now()), false, execution::succeed);
                    }
                }));
    }
}
