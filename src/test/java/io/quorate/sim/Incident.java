package io.quorate.sim;

import java.util.List;
import java.util.Map;

/** The events that Quorate must react to, each with its weight in the random choice. */
enum Incident {
    PRIMARY_FAILURE(26),
    /** The primary is back before a failover can replace it. */
    PRIMARY_RESTART(2),
    /** The primary hangs or is cut off for a few seconds. */
    PRIMARY_STALL(6),
    /** A fault that must not cause a failover. */
    FALSE_ALARM(3),
    INTERMEDIATE_FAILURE(3),
    /** The primary's data center is cut off, together with one node. */
    ISOLATED_DATA_CENTER(3),
    TAKEOVER(9),
    FORCED_FAILOVER(4),
    /** An operator restarts one replica after the other. */
    REPLICA_RESTARTS(5),
    /** Replication threads stop with errors that {@code RepairReplication} repairs. */
    REPLICATION_ERRORS(3),
    ROLLING_RESTART(4),
    DRILL(2),
    SCHEDULED_TAKEOVER(2),
    NEW_REPLICA(6),
    REBUILT_REPLICA(8),
    /** The primary fails with commits that no replica has, and returns. */
    DIVERGED_PRIMARY(10),
    REUSED_GTIDS(2),
    ROWS_IN_RELAY_LOG(4),
    ERRANT_GTID_RESET(2),
    /** The primary fails while commits wait for replicas, and returns. {@link Plan} chooses this incident. */
    UNACKNOWLEDGED_COMMITS(0),
    /** A cut-off primary ends its waits for semi-sync, so that clients see those commits succeed. {@link Plan} chooses this too. */
    ENDED_WAITS(0);

    private final int weight;

    Incident(int weight) {
        this.weight = weight;
    }

    int weight() {
        return weight;
    }

    /** Whether the incident may end with the erasure of a server. */
    boolean erases() {
        return compareTo(NEW_REPLICA) >= 0;
    }

    boolean isLong() {
        return this == ROLLING_RESTART || this == REPLICATION_ERRORS;
    }

    /** The settings without which the incident would test little. */
    Map<String, String> settings(Dice dice) {
        return switch (this) {
            case PRIMARY_RESTART -> Map.of("openReadOnlyPrimary", "true");
            case ISOLATED_DATA_CENTER -> Map.of("fenceIsolatedPrimary", "true");
            case INTERMEDIATE_FAILURE -> Map.of("recoverIntermediate", "true");
            case REPLICATION_ERRORS -> Map.of("repairReplication", "true", "repairGraceSeconds", "3");
            case PRIMARY_STALL ->
                dice.oneIn(2) ? Map.of("durability", "lossless", "onTooFewReplicas", "block") : Map.of();
            case DIVERGED_PRIMARY ->
                Map.of(
                        "onReturn",
                        dice.pick(List.of("attach", "rebuild", "rebuild", "rebuild", "rebuild")),
                        "durability",
                        dice.oneIn(4) ? "lossless" : "unmanaged");
            case UNACKNOWLEDGED_COMMITS ->
                Map.of(
                        "onReturn",
                        dice.oneIn(5) ? "attach" : "rewind",
                        "durability",
                        dice.oneIn(5) ? "unmanaged" : "lossless");
            case ENDED_WAITS -> Map.of("onReturn", "rewind", "durability", "lossless", "onTooFewReplicas", "block");
            case ROWS_IN_RELAY_LOG, REUSED_GTIDS ->
                Map.of("onReturn", dice.pick(List.of("attach", "rebuild", "rebuild")), "durability", "unmanaged");
            case NEW_REPLICA, REBUILT_REPLICA ->
                dice.oneIn(3) ? Map.of("durability", "lossless", "onTooFewReplicas", "block") : Map.of();
            default -> Map.of();
        };
    }

    void run(Stage stage) {
        switch (this) {
            case PRIMARY_FAILURE -> new FailureIncidents(stage).failPrimary();
            case PRIMARY_RESTART -> new FailureIncidents(stage).restartPrimary();
            case PRIMARY_STALL -> new FailureIncidents(stage).stallPrimary();
            case FALSE_ALARM -> new FailureIncidents(stage).raiseFalseAlarm();
            case INTERMEDIATE_FAILURE -> new FailureIncidents(stage).failIntermediateSource();
            case ISOLATED_DATA_CENTER -> new FailureIncidents(stage).isolateDataCenter();
            case TAKEOVER -> new TakeoverIncidents(stage).takeOver();
            case FORCED_FAILOVER -> new TakeoverIncidents(stage).forceFailover();
            case REPLICA_RESTARTS -> new ReplicaIncidents(stage).restartReplicas();
            case REPLICATION_ERRORS -> new ReplicaIncidents(stage).breakThreads();
            case ROLLING_RESTART -> new JobIncidents(stage).restartServers();
            case DRILL -> new JobIncidents(stage).drill();
            case SCHEDULED_TAKEOVER -> new JobIncidents(stage).scheduleTakeover();
            case NEW_REPLICA -> new ErasureIncidents(stage).addReplica();
            case REBUILT_REPLICA -> new ErasureIncidents(stage).rebuildReplica();
            case DIVERGED_PRIMARY -> new ErasureIncidents(stage).failOver();
            case REUSED_GTIDS -> new ErasureIncidents(stage).reuseGtids();
            case ROWS_IN_RELAY_LOG -> new ErasureIncidents(stage).keepRowsInRelayLog();
            case ERRANT_GTID_RESET -> new ErasureIncidents(stage).resetErrantGtids();
            case UNACKNOWLEDGED_COMMITS -> new ErasureIncidents(stage).rewindPrimary();
            case ENDED_WAITS -> new EndedWaitIncidents(stage).cutOffAndEndWaits();
        }
    }
}
