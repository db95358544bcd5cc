package io.quorate.control.act.operations.run;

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

/** Empty, read-only binary logs; a base interface for test doubles. */
public interface EmptyBinaryLogs extends BinaryLogs.Writer {

    @Override
    default List<BinaryLogFile> list() throws ServerException {
        return List.of();
    }

    @Override
    default List<BinlogEvent> events(BinlogCoordinates from, String channel, int limit) throws ServerException {
        return List.of();
    }

    @Override
    default void replay(BinlogCoordinates from, Predicate<RawEvent> reader) {
        throw new AssertionError("unexpected binary log replay");
    }

    @Override
    default void replayAfter(MariaDbGtidSet position, Predicate<RawEvent> reader) {
        throw new AssertionError("unexpected binary log replay");
    }

    @Override
    default Optional<GtidSet> previousGtids(String file) {
        return Optional.empty();
    }

    @Override
    default void flush() {
        throw new UnsupportedOperationException();
    }

    @Override
    default void purgeTo(String file) {
        throw new UnsupportedOperationException();
    }

    @Override
    default List<String> dumpThreadHosts() {
        return List.of();
    }

    @Override
    default List<String> grants() {
        return List.of();
    }

    @Override
    default void writePseudoGtid(String statement) throws ServerException {
        throw new UnsupportedOperationException();
    }
}
