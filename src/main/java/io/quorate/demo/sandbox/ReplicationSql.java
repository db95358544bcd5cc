package io.quorate.demo.sandbox;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Replication statements in the syntax of a server version. MySQL introduced the replica and source keywords in 8.0.22
 * and 8.0.23, and removed the old ones in 8.4. MariaDB still uses the old ones.
 */
final class ReplicationSql {

    private final ServerInstallation installation;

    ReplicationSql(ServerInstallation installation) {
        this.installation = installation;
    }

    /**
     * The statement that points a replica at a source. It uses GTID auto-positioning, and the server's default retry
     * interval and count.
     */
    String changeSource(InstanceKey source, ChannelSpec channelSpec) {
        String prefix = usesSourceKeyword() ? "SOURCE_" : "MASTER_";
        List<String> clauses = new ArrayList<>(List.of(
                prefix + "HOST='" + source.host() + "'",
                prefix + "PORT=" + source.port(),
                prefix + "USER='" + channelSpec.account() + "'",
                prefix + "PASSWORD='" + channelSpec.account() + "'"));
        channelSpec.delay().ifPresent(delay -> clauses.add(prefix + "DELAY=" + delay.toSeconds()));
        channelSpec.heartbeat().ifPresent(period -> clauses.add(prefix + "HEARTBEAT_PERIOD=" + seconds(period)));
        if (installation.isMariaDb()) {
            clauses.add("MASTER_USE_GTID=slave_pos");
            // From 11.4, a replica requires TLS by default, which MariaDB sandbox servers do not offer by default.
            clauses.add(channelSpec.usesTls() ? "MASTER_SSL=1, MASTER_SSL_VERIFY_SERVER_CERT=0" : "MASTER_SSL=0");
        } else {
            clauses.add(prefix + "AUTO_POSITION=1");
            if (installation.version() >= 80_011) {
                clauses.add("GET_" + prefix + "PUBLIC_KEY=1");
            }
            if (channelSpec.usesTls()) {
                clauses.add(prefix + "SSL=1");
            } else if (installation.version() >= 80_400) {
                // Newer versions use TLS by default, which hides the user name from the StallableLink test proxy.
                clauses.add(prefix + "SSL=0");
            }
        }
        String options = String.join(", ", clauses);
        if (installation.isMariaDb()) {
            return "CHANGE MASTER '" + channelSpec.name() + "' TO " + options;
        }
        return (usesSourceKeyword() ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ") + options
                + " FOR CHANNEL '" + channelSpec.name() + "'";
    }

    String connectRetry(Duration interval) {
        return (usesSourceKeyword() ? "CHANGE REPLICATION SOURCE TO SOURCE" : "CHANGE MASTER TO MASTER")
                + "_CONNECT_RETRY=" + interval.toSeconds();
    }

    private static String seconds(Duration period) {
        return period.toMillis() / 1000 + "." + "%03d".formatted(period.toMillis() % 1000);
    }

    private boolean usesSourceKeyword() {
        return installation.isOracleMySql() && installation.version() >= 80_023;
    }

    private boolean usesReplicaKeyword() {
        return installation.isOracleMySql() && installation.version() >= 80_022;
    }

    String start() {
        return installation.isMariaDb() ? "START ALL SLAVES" : usesReplicaKeyword() ? "START REPLICA" : "START SLAVE";
    }

    String stop() {
        return installation.isMariaDb() ? "STOP ALL SLAVES" : usesReplicaKeyword() ? "STOP REPLICA" : "STOP SLAVE";
    }

    String reset() {
        return usesReplicaKeyword() ? "RESET REPLICA ALL" : "RESET SLAVE ALL";
    }

    /** MariaDB resets only the connection that is named; MySQL resets all channels. */
    String reset(String channel) {
        return installation.isMariaDb() ? "RESET SLAVE '" + channel + "' ALL" : reset();
    }

    String channelColumn() {
        return installation.isMariaDb() ? "Connection_name" : "Channel_Name";
    }

    String status() {
        return installation.isMariaDb()
                ? "SHOW ALL SLAVES STATUS"
                : usesReplicaKeyword() ? "SHOW REPLICA STATUS" : "SHOW SLAVE STATUS";
    }

    String sourceColumn(String suffix) {
        return (usesReplicaKeyword() ? "Source_" : "Master_") + suffix;
    }

    String ioRunningColumn() {
        return usesReplicaKeyword() ? "Replica_IO_Running" : "Slave_IO_Running";
    }

    String sqlRunningColumn() {
        return usesReplicaKeyword() ? "Replica_SQL_Running" : "Slave_SQL_Running";
    }

    /**
     * Selects the server's GTID position, for {@link #awaitPosition} on another server. {@code GLOBAL} is needed
     * because 5.7 also has a session variable of that name.
     */
    String position() {
        return installation.isMariaDb() ? "SELECT @@gtid_current_pos" : "SELECT @@GLOBAL.gtid_executed";
    }

    /** The query returns 0 if the replica has reached the position, and another value on timeout. */
    String awaitPosition(String position, Duration timeout) {
        String function = installation.isMariaDb() ? "MASTER_GTID_WAIT" : "WAIT_FOR_EXECUTED_GTID_SET";
        return "SELECT " + function + "('" + position + "', " + Math.max(1, timeout.toSeconds()) + ")";
    }

    /**
     * Statements to run after {@link #awaitPosition}. MySQL 5.7 may count a transaction as executed
     * shortly before its rows are visible; a global read lock waits for the commit to finish.
     */
    List<String> commitBarrierStatements() {
        return installation.isOracleMySql() && installation.version() < 80_000
                ? List.of("FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES")
                : List.of();
    }
}
