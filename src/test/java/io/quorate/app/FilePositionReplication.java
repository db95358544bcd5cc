package io.quorate.app;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import java.time.Duration;
import java.util.List;

/** Converts a topology from GTID replication to file and position. */
final class FilePositionReplication {

    private FilePositionReplication() {}

    /** Each replica continues from its current coordinates. MySQL servers end with {@code gtid_mode = OFF}. */
    static void convert(SandboxTopology servers) {
        servers.replicas().forEach(FilePositionReplication::switchToFilePosition);
        for (String mode : List.of("ON_PERMISSIVE", "OFF_PERMISSIVE", "OFF")) {
            if (mode.equals("OFF") && !servers.primary().distribution().isMariaDb()) {
                // Transactions with a GTID cannot be applied once gtid_mode is OFF.
                servers.awaitCaughtUp(Duration.ofSeconds(60));
            }
            servers.servers().stream()
                    .filter(server -> !server.distribution().isMariaDb())
                    .forEach(server -> server.execute("SET GLOBAL gtid_mode = " + mode));
        }
    }

    private static void switchToFilePosition(SandboxServer replica) {
        replica.replication().stop();
        boolean usesSourceKeyword = !replica.distribution().isMariaDb() && replica.version() >= 80_023;
        String keyword = usesSourceKeyword ? "Source" : "Master";
        String file = replicaStatusColumn(replica, "Relay_" + keyword + "_Log_File");
        String position = replicaStatusColumn(replica, "Exec_" + keyword + "_Log_Pos");
        String disableGtid =
                replica.distribution().isMariaDb() ? "MASTER_USE_GTID = no" : keyword + "_AUTO_POSITION = 0";
        replica.execute((usesSourceKeyword ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ") + disableGtid + ", "
                + keyword + "_LOG_FILE = '" + file + "', " + keyword + "_LOG_POS = " + position);
        replica.replication().start();
    }

    private static String replicaStatusColumn(SandboxServer replica, String name) {
        return replica.replication().status(name).orElseThrow();
    }
}
