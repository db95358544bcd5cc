package io.quorate.sim;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge.Scope;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.Maintenance;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The operator of one cluster. A <em>restraint</em> is a downtime, a maintenance or the switch that disables
 * recoveries. The methods that change something block until a leader has committed the change.
 */
final class SimOperator implements SimRaft.Listener {

    private static final String NAME = "dba";
    private static final Duration DOWNTIME = Duration.ofHours(2);
    private static final long ONGOING = Long.MAX_VALUE;

    private final Simulation sim;
    private final CheckedCluster cluster;
    private final List<Runnable> cleanUps = new ArrayList<>();
    private final Map<SimServer, PromotionRule> promotionRules = new HashMap<>();
    private final Map<SimServer, Long> serverRestraintEnds = new HashMap<>();
    private long clusterDowntimeEnd = Long.MIN_VALUE;
    private long switchChangedAt = Long.MIN_VALUE;
    private long disabledRecoveriesEnd = Long.MIN_VALUE;

    SimOperator(Simulation sim, CheckedCluster cluster) {
        this.sim = sim;
        this.cluster = cluster;
        sim.raft().listen(this);
    }

    /** The operator of any cluster may disable the recoveries of all. */
    @Override
    public void committed(String node, Change change, Transition transition) {
        if (change instanceof RecoveryChange.SetRecoveriesDisabled toggle) {
            switchChangedAt = sim.clock().nanoTime();
            disabledRecoveriesEnd = toggle.areDisabled() ? ONGOING : sim.clock().nanoTime();
        }
    }

    /** Commits what {@code apply} does with a file that has this policy: the other settings are removed. */
    void apply(SortedMap<String, String> policy) {
        commit("apply " + policy, new ClusterChange.SetPolicy(id(), /* replacesAll= */ true, policy));
    }

    void setPromotionRule(SimServer server, PromotionRule rule) {
        promotionRules.put(server, rule);
        commit(
                "register-candidate " + server + " " + rule,
                new MetadataChange.RegisterCandidate(server.key(), rule, now()));
    }

    void acknowledgeRecoveries() {
        for (RecoveryRecord recovery : cluster.recoveries()) {
            if (recovery.needsAcknowledgement()) {
                commit(
                        "ack-recovery " + recovery.id(),
                        new RecoveryChange.Acknowledge(new Scope(Scope.Kind.UID, recovery.uid()), NAME, "seen", now()));
            }
        }
    }

    void stopReplica(SimServer replica, ReplicationThreads threads) {
        sim.faults().stopReplica(replica.name(), threads);
    }

    void beginClusterDowntime() {
        clusterDowntimeEnd = ONGOING;
        ClusterDowntime downtime = new ClusterDowntime(NAME, "patching", now(), now().plus(DOWNTIME));
        commit("begin-cluster-downtime", new ClusterChange.SetDowntime(id(), Optional.of(downtime)));
        cleanUps.add(() -> {
            commit("end-cluster-downtime", new ClusterChange.SetDowntime(id(), Optional.empty()));
            clusterDowntimeEnd = sim.clock().nanoTime();
        });
    }

    void beginDowntime(SimServer server) {
        Downtime downtime = new Downtime(server.key(), NAME, "patching", now(), now().plus(DOWNTIME));
        restrain(server, "begin-downtime", new MetadataChange.BeginDowntime(downtime), () -> {
            if (downtime.equals(sim.state().metadata().downtimes().get(server.key()))) {
                commit("end-downtime " + server, new MetadataChange.EndDowntime(server.key()));
            }
        });
    }

    void beginMaintenance(SimServer server) {
        Change change = new MetadataChange.BeginMaintenance(server.key(), NAME, "patching", now(), Optional.empty());
        restrain(server, "begin-maintenance", change, () -> {
            Maintenance maintenance = sim.state().metadata().maintenances().get(server.key());
            if (maintenance != null && maintenance.owner().equals(NAME)) {
                commit("end-maintenance " + server, new MetadataChange.EndMaintenance(maintenance.id()));
            }
        });
    }

    private void restrain(SimServer server, String command, Change change, Runnable end) {
        serverRestraintEnds.put(server, ONGOING);
        commit(command + " " + server, change);
        cleanUps.add(() -> {
            end.run();
            serverRestraintEnds.put(server, sim.clock().nanoTime());
        });
    }

    void disableRecoveries() {
        commit("disable-global-recoveries", new RecoveryChange.SetRecoveriesDisabled(true));
        cleanUps.add(() -> commit("enable-global-recoveries", new RecoveryChange.SetRecoveriesDisabled(false)));
    }

    /** Returns whether there was a restraint. */
    boolean endRestraints() {
        boolean hadRestraint = !cleanUps.isEmpty();
        cleanUps.forEach(Runnable::run);
        cleanUps.clear();
        return hadRestraint;
    }

    /** Whether a restraint has applied to the server, or to its whole cluster, at that time or later. */
    boolean hasRestrained(SimServer server, long since) {
        return clusterDowntimeEnd >= since
                || disabledRecoveriesEnd >= since
                || serverRestraintEnds.getOrDefault(server, Long.MIN_VALUE) >= since;
    }

    boolean hasMaintenance() {
        return sim.state().metadata().maintenances().values().stream()
                .anyMatch(maintenance -> maintenance.owner().equals(NAME) && cluster.contains(maintenance.key()));
    }

    /** Whether any operator has disabled or enabled recoveries at that time or later. */
    boolean wasSwitchChangedSince(long since) {
        return switchChangedAt >= since;
    }

    PromotionRule promotionRule(SimServer server) {
        return promotionRules.getOrDefault(server, PromotionRule.NEUTRAL);
    }

    private void commit(String command, Change change) {
        sim.traceOperator(cluster + ": " + command);
        sim.commitPersistently(change);
    }

    private String id() {
        return cluster.entry().orElseThrow().id();
    }

    private Instant now() {
        return sim.clock().instant();
    }
}
