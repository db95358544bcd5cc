package io.quorate.operations.run;

import io.quorate.mysql.sql.ServerException;

/** The binary log of a {@link FakeServer}, which records writes as calls and stores no events. */
record FakeBinaryLog(FakeServer server) implements EmptyLogs {

    @Override
    public void writePseudoGtid(String statement) throws ServerException {
        server.beginCall("write " + statement);
    }
}
