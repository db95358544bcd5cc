package io.quorate.control.act.operations.plan;

import io.quorate.model.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether versions, binary log settings, server IDs, filters and delays allow one server to replicate from
 * another. {@link PurgedGtidCheck} checks separately that the source still has the required transactions.
 *
 * @param verifiesFilters whether to refuse a source that has replication filters when the replica has none
 *     ({@code VerifyReplicationFilters})
 * @param reasonableDelay if the source's configured delay exceeds this value, the replica's delay must be at least as
 *     long as the source's ({@code ReasonableMaintenanceReplicationLagSeconds})
 * @param allowsOlderReplica whether a replica may use a source of a later version ({@code LowerReplicaVersionAllowed})
 */
public record ReplicationCompatibility(boolean verifiesFilters, Duration reasonableDelay, boolean allowsOlderReplica) {

    public static final ReplicationCompatibility DEFAULT =
            new ReplicationCompatibility(false, Duration.ofSeconds(20), false);

    /** Returns one sentence for each incompatibility; empty if the replica can replicate from the source. */
    public List<String> incompatibilities(Instance replica, Instance source) {
        return check(replica, source).stream().map(Reason::text).toList();
    }

    public record Reason(Cause.Detail detail, String text) {}

    public List<Reason> check(Instance replica, Instance source) {
        List<Reason> reasons = new ArrayList<>();
        if (replica.key().equals(source.key())) {
            reasons.add(
                    new Reason(Cause.SAME_SERVER.of(replica.key()), replica.key() + " cannot replicate from itself"));
            return reasons;
        }
        addLogReasons(source, reasons);
        addGtidReasons(replica, source, reasons);
        if (!replica.isBinlogServer()) {
            addVersionReasons(replica, source, reasons);
            addIdentityReasons(replica, source, reasons);
        }
        addChannelReasons(replica, source, reasons);
        return reasons;
    }

    public boolean canReplicateFrom(Instance replica, Instance source) {
        return check(replica, source).isEmpty();
    }

    private static void addLogReasons(Instance source, List<Reason> reasons) {
        if (!source.binaryLog().isEnabled()) {
            reasons.add(new Reason(Cause.NO_BINARY_LOG.of(source.key()), source.key() + " has no binary log"));
        } else if (source.isReplica() && !source.binaryLog().logsReplicaUpdates()) {
            reasons.add(new Reason(
                    Cause.NO_REPLICA_UPDATES.of(source.key()),
                    source.key() + " does not log replicated transactions (log_replica_updates is off)"));
        }
    }

    /**
     * Whether the replica runs an older release series of the same flavor, and so may stop at an event it does not
     * support.
     */
    public static boolean isOlder(Instance replica, Instance source) {
        return !replica.isBinlogServer()
                && replica.version().isMariaDb() == source.version().isMariaDb()
                && replica.version().isOlderSeriesThan(source.version());
    }

    private void addVersionReasons(Instance replica, Instance source, List<Reason> reasons) {
        if (replica.version().isMariaDb() != source.version().isMariaDb()) {
            reasons.add(new Reason(
                    Cause.GTID_INCOMPATIBLE.of(replica.key(), source.key()),
                    replica.key() + " is " + replica.version().flavor().displayName() + ", " + source.key() + " is "
                            + source.version().flavor().displayName() + ": their GTIDs differ"));
        } else if (!allowsOlderReplica && isOlder(replica, source)) {
            reasons.add(new Reason(
                    Cause.OLDER_VERSION.of(
                            replica.key(),
                            replica.version().toString(),
                            source.version().toString(),
                            source.key()),
                    replica.key() + " (" + replica.version().series() + ") is older than " + source.key() + " ("
                            + source.version().series() + ")"));
        }
        // Format rank 0 is STATEMENT. Only a replica with that binlog_format fails on row events (error 1666). A MIXED
        // replica logs them as rows.
        if (replica.binaryLog().canBeIntermediateSource()
                && replica.binaryLog().formatRank() == 0
                && source.binaryLog().formatRank() > 0) {
            reasons.add(new Reason(
                    Cause.BINLOG_FORMAT.of(source.binaryLog().format(), source.key()),
                    replica.key() + " has binlog_format " + replica.binaryLog().format() + " and cannot apply "
                            + source.binaryLog().format() + " events from " + source.key()));
        }
    }

    /**
     * A replica with {@code gtid_mode=ON} rejects anonymous transactions, and a replica with {@code OFF} rejects GTID
     * transactions. The permissive modes accept both.
     */
    private static void addGtidReasons(Instance replica, Instance source, List<Reason> reasons) {
        String replicaMode = replica.gtid().mode();
        String sourceMode = source.gtid().mode();
        boolean isIncompatible = switch (replicaMode) {
            case "OFF" -> sourceMode.equals("ON") || sourceMode.equals("ON_PERMISSIVE");
            case "ON" -> sourceMode.equals("OFF") || sourceMode.equals("OFF_PERMISSIVE");
            default -> false;
        };
        if (isIncompatible) {
            reasons.add(new Reason(
                    Cause.GTID_INCOMPATIBLE.of(replica.key(), source.key()),
                    replica.key() + " has gtid_mode " + replicaMode + " and cannot replicate from " + source.key()
                            + ", which has " + sourceMode));
        }
    }

    private static void addIdentityReasons(Instance replica, Instance source, List<Reason> reasons) {
        if (replica.serverId() == source.serverId()) {
            reasons.add(new Reason(
                    Cause.SAME_SERVER_ID.of(source.key(), replica.key()),
                    replica.key() + " and " + source.key() + " both have server_id " + replica.serverId()));
        }
        if (!replica.serverUuid().isEmpty() && replica.serverUuid().equals(source.serverUuid())) {
            reasons.add(new Reason(
                    Cause.SAME_SERVER_UUID.of(source.key(), replica.key()),
                    replica.key() + " and " + source.key() + " both have server_uuid " + replica.serverUuid()));
        }
    }

    private void addChannelReasons(Instance replica, Instance source, List<Reason> reasons) {
        if (verifiesFilters && isFiltered(source) && !isFiltered(replica)) {
            reasons.add(new Reason(
                    Cause.FILTERED_SOURCE.of(source.key()),
                    source.key() + " has replication filters and " + replica.key() + " has none"));
        }
        Duration delay = source.configuredDelay();
        if (replica.configuredDelay().compareTo(delay) < 0 && delay.compareTo(reasonableDelay) > 0) {
            reasons.add(new Reason(
                    Cause.DELAYED_SOURCE.of(source.key()),
                    source.key() + " has a configured delay of " + delay.toSeconds() + " s"));
        }
    }

    private static boolean isFiltered(Instance instance) {
        return instance.channels().stream().anyMatch(c -> c.isFiltered());
    }
}
