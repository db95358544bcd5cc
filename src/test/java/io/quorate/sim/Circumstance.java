package io.quorate.sim;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.model.PromotionRule;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;

/** What has happened in a cluster before an incident. The circumstances of an episode arise in this order. */
enum Circumstance {
    PROMOTION_RULES(3),
    APPLIED_POLICY(12),
    /** A replica has hung for so long that it no longer casts doubt on a failover. */
    FROZEN_REPLICA(40),
    FAILED_REPLICA(15),
    STOPPED_REPLICA(20),
    /** A backup tool has left a SQL thread stopped. */
    STOPPED_SQL_THREAD(15),
    DELAYED_REPLICA(20),
    ERRANT_TRANSACTION(15),
    CLUSTER_DOWNTIME(25),
    SERVER_DOWNTIME(25),
    MAINTENANCE(25),
    DISABLED_RECOVERIES(50);

    private final int rarity;

    Circumstance(int rarity) {
        this.rarity = rarity;
    }

    /** One in this many episodes with that incident has the circumstance. */
    int rarityBefore(Incident incident) {
        boolean isRestraint = compareTo(CLUSTER_DOWNTIME) >= 0;
        if (incident == Incident.REPLICA_RESTARTS && (isRestraint || this == APPLIED_POLICY)) {
            return this == CLUSTER_DOWNTIME ? 2 : 5;
        }
        return incident == Incident.PRIMARY_FAILURE && this == FROZEN_REPLICA ? 3 : rarity;
    }

    /** The number of probes after which Quorate knows of the circumstance and has reacted. */
    int probesNeeded() {
        return switch (this) {
            case ERRANT_TRANSACTION -> 3;
            case APPLIED_POLICY, FAILED_REPLICA, STOPPED_REPLICA, STOPPED_SQL_THREAD, DELAYED_REPLICA -> 1;
            default -> 0;
        };
    }

    /** Blocks. */
    void arrange(Stage stage) {
        Dice dice = stage.dice();
        Faults faults = stage.faults();
        SimOperator operator = stage.operator();
        List<SimServer> replicas = stage.cluster().replicas();
        if (replicas.isEmpty()) {
            return;
        }
        SimServer replica = dice.pick(replicas);
        SimServer acknowledger = replicas.stream()
                .filter(server -> server.instance().semiSync().replicaActive())
                .findFirst()
                .orElse(replica);
        SimServer anyServer = dice.oneIn(2) ? replica : stage.cluster().primary();
        switch (this) {
            case PROMOTION_RULES -> {
                for (SimServer server : replicas) {
                    if (server == replica || dice.oneIn(4)) {
                        operator.setPromotionRule(
                                server,
                                dice.pick(List.of(
                                        PromotionRule.PREFER,
                                        PromotionRule.PREFER,
                                        PromotionRule.PREFER_NOT,
                                        PromotionRule.MUST_NOT)));
                    }
                }
            }
            case APPLIED_POLICY ->
                stage.cluster().apply(PolicyChoices.draw(dice, stage.cluster().name()));
            case FROZEN_REPLICA -> {
                faults.beginOutage(acknowledger.name(), Outage.HANG);
                stage.sim().sleep(RecoveryCheck.LONG_OUTAGE);
            }
            case FAILED_REPLICA -> faults.beginOutage(replica.name(), dice.pick(List.of(Outage.KILL, Outage.HANG)));
            case STOPPED_REPLICA -> operator.stopReplica(replica, ReplicationThreads.BOTH);
            case STOPPED_SQL_THREAD -> operator.stopReplica(replica, ReplicationThreads.SQL);
            case DELAYED_REPLICA -> {
                if (replicas.size() > 1) {
                    stage.sim().traceSetup(replica + " is delayed");
                    replica.setSqlDelay(Duration.ofSeconds(10));
                }
            }
            case ERRANT_TRANSACTION -> faults.writeErrantTransaction(replica.name());
            case CLUSTER_DOWNTIME -> operator.beginClusterDowntime();
            case SERVER_DOWNTIME -> operator.beginDowntime(anyServer);
            case MAINTENANCE -> operator.beginMaintenance(anyServer);
            case DISABLED_RECOVERIES -> operator.disableRecoveries();
        }
        stage.sim().recordCoverage(this);
    }
}
