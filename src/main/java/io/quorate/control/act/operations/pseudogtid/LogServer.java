package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import java.util.Optional;

/** The blocking server calls that a log comparison needs. */
public interface LogServer {

    BinaryLogs binaryLogs();

    /** The end of the server's binary log; empty if binary logging is off. */
    Optional<BinlogCoordinates> logEnd() throws ServerException;

    ReplicationStatus status() throws ServerException;

    /** Returns a view whose binary log ends at the given coordinates, or at its real end if they are empty. */
    default LogServer upTo(Optional<BinlogCoordinates> end) {
        LogServer delegate = this;
        return new LogServer() {
            @Override
            public BinaryLogs binaryLogs() {
                return delegate.binaryLogs();
            }

            @Override
            public Optional<BinlogCoordinates> logEnd() throws ServerException {
                return end.isPresent() ? end : delegate.logEnd();
            }

            @Override
            public ReplicationStatus status() throws ServerException {
                return delegate.status();
            }
        };
    }

    static LogServer of(ServerGateway gateway) {
        return new LogServer() {
            @Override
            public BinaryLogs binaryLogs() {
                return gateway.binaryLogs();
            }

            @Override
            public Optional<BinlogCoordinates> logEnd() throws ServerException {
                return gateway.readBinlogEnd();
            }

            @Override
            public ReplicationStatus status() throws ServerException {
                return gateway.readStatus();
            }
        };
    }
}
