package io.quorate.story;

import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.util.List;

/** Removes binary logs in the ways that leave every replica able to follow every server. */
final class BinaryLogs {

    private BinaryLogs() {}

    static String resetStatement(SandboxServer server) {
        return !server.distribution().isMariaDb() && server.version() >= 80_400
                ? "RESET BINARY LOGS AND GTIDS"
                : "RESET MASTER";
    }

    /** Leaves a replica as a restore does: it has its data and its position, and no binary log of them. */
    static void reset(Scene scene, SandboxServer replica) {
        String history = scene.transactions().of(scene.primary());
        scene.awaitCaughtUp(scene.replicas());
        scene.transactions().noteCommon(history);
        replica.replication().stop();
        if (replica.distribution().isMariaDb()) {
            Sql.execute(replica, resetStatement(replica));
        } else {
            String executed = scene.transactions().of(replica);
            Sql.execute(replica, resetStatement(replica), "SET GLOBAL gtid_purged = '" + executed + "'");
        }
        replica.replication().start();
    }

    /** Purges all but a new binary log on every server, once every replica has what the old logs hold. */
    static void purge(Scene scene) {
        scene.servers().forEach(server -> server.execute("FLUSH NO_WRITE_TO_BINLOG BINARY LOGS"));
        scene.awaitWrite(scene.primary());
        scene.awaitCaughtUp(scene.replicas());
        for (SandboxServer server : scene.servers()) {
            if (server.distribution() == ServerDistribution.MARIADB_11_4) {
                server.execute("SET GLOBAL slave_connections_needed_for_purge = 0");
            }
            // MariaDB keeps a log until InnoDB has flushed its transactions.
            Scene.await(server + " purges its binary logs", () -> {
                List<String> names = names(server);
                server.execute(
                        "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS",
                        "PURGE BINARY LOGS TO '" + names.get(names.size() - 1) + "'");
                return names(server).size() == 1;
            });
        }
    }

    private static List<String> names(SandboxServer server) {
        return Sql.query(server, "SHOW BINARY LOGS", row -> row.getString(1));
    }
}
