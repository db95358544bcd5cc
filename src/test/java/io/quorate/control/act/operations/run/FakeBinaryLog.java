package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.sql.ServerException;
import java.util.List;

/** The binary log of a {@link FakeServer}. It stores no events; each write is only added to the server's call list. */
record FakeBinaryLog(FakeServer server) implements EmptyBinaryLogs {

    @Override
    public void writePseudoGtid(String statement) throws ServerException {
        server.beginCall("write " + statement);
    }

    @Override
    public List<BinaryLogFile> list() throws ServerException {
        server.throwIfFailing("listBinaryLogs");
        return List.of();
    }
}
