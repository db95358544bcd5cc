package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxServer;
import java.util.List;

/** Removes binary logs in ways that still let every replica replicate from every server. */
final class BinaryLogs {

    private BinaryLogs() {}

    static String resetStatement(SandboxServer server) {
        return !server.distribution().isMariaDb() && server.version() >= 80_400
                ? "RESET BINARY LOGS AND GTIDS"
                : "RESET MASTER";
    }

    /** Empties a replica's binary logs but keeps its data and GTID position, as a restore from a backup would. */
    static void reset(SoakEnvironment environment, SandboxServer replica) {
        String history = environment.gtidHistories().executedOn(environment.primary());
        environment.awaitCaughtUp(environment.replicas());
        environment.gtidHistories().setCommonHistory(history);
        replica.replication().stop();
        if (replica.distribution().isMariaDb()) {
            Sql.execute(replica, resetStatement(replica));
        } else {
            String executedGtids = environment.gtidHistories().executedOn(replica);
            Sql.execute(replica, resetStatement(replica), "SET GLOBAL gtid_purged = '" + executedGtids + "'");
        }
        replica.replication().start();
    }

    /** Rotates the binary log on every server, and purges the old files once every replica has applied them. */
    static void purge(SoakEnvironment environment) {
        environment.servers().forEach(server -> server.execute("FLUSH NO_WRITE_TO_BINLOG BINARY LOGS"));
        environment.awaitWrite(environment.primary());
        environment.awaitCaughtUp(environment.replicas());
        for (SandboxServer server : environment.servers()) {
            if (server.distribution().isMariaDb() && server.version() >= 110_400) {
                server.execute("SET GLOBAL slave_connections_needed_for_purge = 0");
            }
            // MariaDB keeps a log until InnoDB has flushed its transactions.
            SoakEnvironment.await(server + " purges its binary logs", () -> {
                List<String> logFileNames = logFileNames(server);
                server.execute(
                        "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS",
                        "PURGE BINARY LOGS TO '" + logFileNames.get(logFileNames.size() - 1) + "'");
                return logFileNames(server).size() == 1;
            });
        }
    }

    private static List<String> logFileNames(SandboxServer server) {
        return Sql.query(server, "SHOW BINARY LOGS", row -> row.getString(1));
    }
}
