package io.quorate.app;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a server's state directly by SQL, independently of the node. */
final class ServerInspector {

    private final SandboxServer server;
    private final boolean isMariaDb;

    private ServerInspector(SandboxServer server) {
        this.server = server;
        this.isMariaDb = server.distribution().isMariaDb();
    }

    static ServerInspector of(SandboxServer server) {
        return new ServerInspector(server);
    }

    /** The transactions that the server has executed or has in its relay log. */
    GtidSet receivedGtids() {
        String column = isMariaDb ? "Gtid_IO_Pos" : "Retrieved_Gtid_Set";
        return GtidSet.parse(server.replication().status(column).orElse("")).union(executedGtids());
    }

    GtidSet executedGtids() {
        return GtidSet.parse(server.replication().position());
    }

    /** The replication status on one line, for assertion messages. */
    String describeReplication() {
        boolean usesSlaveKeyword = isMariaDb || server.version() < 80_022;
        String status = Stream.of(
                        usesSlaveKeyword ? "Slave_IO_State" : "Replica_IO_State",
                        usesSlaveKeyword ? "Slave_SQL_Running_State" : "Replica_SQL_Running_State",
                        "Last_IO_Error",
                        "Last_SQL_Error")
                .map(column ->
                        column + "=" + server.replication().status(column).orElse("-"))
                .collect(Collectors.joining(", "));
        return server + " replicates from " + server.replication().source() + ": " + status + ", received GTIDs: "
                + receivedGtids();
    }

    boolean isReadOnly() {
        return server.queryOne("SELECT @@read_only").equals(Optional.of("1"));
    }

    /** Reads {@code super_read_only}, or {@code read_only} on MariaDB, which has no such variable. */
    boolean isSuperReadOnly() {
        return isMariaDb
                ? isReadOnly()
                : server.queryOne("SELECT @@super_read_only").equals(Optional.of("1"));
    }

    /** Counts the {@link WriteLoad} rows with an ID up to the given ID. */
    long countRowsUpTo(long id) {
        return Long.parseLong(server.queryOne("SELECT COUNT(*) FROM " + WriteLoad.TABLE + " WHERE id <= " + id)
                .orElseThrow());
    }

    boolean hasRow(long id) {
        return server.queryOne("SELECT id FROM " + WriteLoad.TABLE + " WHERE id = " + id)
                .isPresent();
    }
}
