package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import java.util.Optional;

/** What is asked of a server whose logs are compared. Calls block. */
public interface LogServer {

    BinaryLogs binaryLogs();

    /** Where its own binary log ends; empty when it has none. */
    Optional<BinlogCoordinates> logEnd() throws ServerException;

    ReplicationStatus status() throws ServerException;

    /** The same as if its binary log ended there; empty for where it ends. */
    default LogServer upTo(Optional<BinlogCoordinates> place) {
        LogServer whole = this;
        return new LogServer() {
            @Override
            public BinaryLogs binaryLogs() {
                return whole.binaryLogs();
            }

            @Override
            public Optional<BinlogCoordinates> logEnd() throws ServerException {
                return place.isPresent() ? place : whole.logEnd();
            }

            @Override
            public ReplicationStatus status() throws ServerException {
                return whole.status();
            }
        };
    }

    /** A real one. */
    static LogServer of(ServerGateway line) {
        return new LogServer() {
            @Override
            public BinaryLogs binaryLogs() {
                return line.binaryLogs();
            }

            @Override
            public Optional<BinlogCoordinates> logEnd() throws ServerException {
                return line.readLogEnd();
            }

            @Override
            public ReplicationStatus status() throws ServerException {
                return line.readStatus();
            }
        };
    }
}
