package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withLostServers;
import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.LostServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** One scenario for each configuration key of a failover, on in-memory servers. */
class RecoveryKeysTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private static Incident incident(String topologyText) {
        return new Incident(EXECUTOR, topologyText);
    }

    private static Incident withLostReplica(
            boolean detachesLostReplicas, Duration downtime, Optional<Duration> postponeLagThreshold) {
        Incident incident = incident("""
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-905
                + db3 io-error gtid=1-900
                """);
        incident.servers.server("db3").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR);
        incident.policy = withLostServers(
                incident.policy,
                new LostServers(detachesLostReplicas, downtime, "me", Duration.ofSeconds(5), postponeLagThreshold));
        return incident;
    }

    private static Incident withRelayLogBacklog(RelayLogPolicy relayLogPolicy) {
        Incident incident = incident("""
                db1 primary refused gtid=1-905
                + db2 io-error sql-stopped gtid=1-850 retrieved=851-905
                """);
        incident.policy = incident.policy.with(Constraints.NONE.withRelayLogPolicy(relayLogPolicy));
        return incident;
    }

    @Test
    void startsTheSqlThreadAndWaitsIfPromotionIsDelayedForRelayLogs() {
        Incident incident = withRelayLogBacklog(RelayLogPolicy.WAIT_LONG);
        assertThat(result(incident.recover()).successor()).contains(key("db2"));
        assertThat(incident.servers.server("db2").calls())
                .containsSubsequence("start SQL", "awaitApplied", "reset", "setReadOnly false");
        assertThat(incident.timeline())
                .as("the timeline records the wait at its start and at its end")
                .filteredOn(step -> step.contains("db2:3306: wait until its relay logs are applied (at most 86400 s)"))
                .hasSize(2)
                .first()
                .asString()
                .startsWith("writes are unavailable until this step finishes: ");
    }

    @Test
    void promotesNoReplicaIfThePolicyForbidsUnappliedRelayLogs() {
        Incident incident = withRelayLogBacklog(RelayLogPolicy.REFUSE);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors()).anyMatch(e -> e.contains("FailMasterPromotionIfSQLThreadNotUpToDate"));
        assertThat(incident.servers.server("db2").isWritable()).isFalse();
    }

    /** The best replica applies too slowly. It is not reported as lost, and no less advanced replica is promoted. */
    @Test
    void aSlowReplicaIsNotLostIfUnappliedRelayLogsAreForbidden() {
        Incident incident = incident("""
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-850 retrieved=851-905
                + db3 io-error gtid=1-880
                """);
        incident.policy = incident.policy.with(Constraints.NONE.withRelayLogPolicy(RelayLogPolicy.REFUSE));
        incident.servers.server("db2").pauseApplier();
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(result.errors()).anyMatch(e -> e.contains("FailMasterPromotionIfSQLThreadNotUpToDate"));
    }

    @Test
    void theLagLimitExcludesLaggingReplicas() {
        Incident incident = incident("""
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-905 lag=20m
                + db3 io-error gtid=1-900 lag=1s
                """);
        incident.policy = incident.policy.with(Constraints.NONE.withLagLimit(Optional.of(Duration.ofMinutes(10))));
        assertThat(result(incident.recover()).successor()).contains(key("db3"));
        assertThat(incident.timeline())
                .anyMatch(step -> step.startsWith("db2:3306 is not promoted")
                        && step.contains("FailMasterPromotionOnLagMinutes"));
    }

    @Test
    void promotesWithinTheRegionIfCrossRegionFailoverIsPrevented() {
        Incident incident = incident("""
                db1 primary refused gtid=1-905 region=eu
                + db2 io-error gtid=1-905 region=us
                + db3 io-error gtid=1-900 region=eu
                """);
        incident.policy = incident.policy.with(Constraints.NONE.withSameRegion(true));
        assertThat(result(incident.recover()).successor()).contains(key("db3"));
        assertThat(incident.servers.server("db3").executed())
                .isEqualTo(incident.servers.server("db2").executed());
    }

    @Test
    void refusesARemoteReplicaIfCrossDataCenterFailoverIsPrevented() {
        Incident incident = incident("""
                db1 primary refused dc=a
                + db2 io-error dc=b
                """);
        incident.policy = incident.policy.with(Constraints.NONE.withSameDataCenter(true));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).isEmpty();
        assertThat(result.errors()).anyMatch(e -> e.contains("PreventCrossDataCenterMasterFailover"));
    }

    @Test
    void detachesLostReplicasOnlyIfConfigured() {
        Incident withDetach = withLostReplica(true, Duration.ofHours(1), Optional.empty());
        assertThat(result(withDetach.recover()).lostReplicas()).containsExactly(key("db3"));
        assertThat(withDetach.timeline()).anyMatch(step -> step.contains("db3:3306: detach it from db1:3306"));
        Incident withoutDetach = withLostReplica(false, Duration.ofHours(1), Optional.empty());
        assertThat(result(withoutDetach.recover()).lostReplicas()).containsExactly(key("db3"));
        assertThat(withoutDetach.timeline()).noneMatch(step -> step.contains("detach"));
    }

    @Test
    void downtimesLostServersUnlessTheConfiguredDurationIsZero() {
        Incident withDowntime = withLostReplica(true, Duration.ofHours(1), Optional.empty());
        withDowntime.recover();
        for (String server : List.of("db1", "db3")) {
            Downtime downtime = Objects.requireNonNull(
                    withDowntime.log.state().metadata().downtimes().get(key(server)), server);
            assertThat(Duration.between(downtime.begins(), downtime.ends())).isEqualTo(Duration.ofHours(1));
            assertThat(downtime.owner()).isEqualTo("me");
        }
        Incident withoutDowntime = withLostReplica(true, Duration.ZERO, Optional.empty());
        withoutDowntime.recover();
        assertThat(withoutDowntime.log.state().metadata().downtimes()).isEmpty();
    }

    @Test
    void repointsReplicasLastIfTheirLagExceedsTheThreshold() {
        Incident incident = incident("""
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-905
                + db3 io-error gtid=1-900 lag=30m
                + db4 io-error gtid=1-900
                """);
        incident.policy = withLostServers(
                incident.policy,
                new LostServers(true, Duration.ZERO, "me", Duration.ofSeconds(5), Optional.of(Duration.ofMinutes(10))));
        assertThat(result(incident.recover()).lostReplicas()).isEmpty();
        List<String> steps = incident.timeline();
        int laggingReplicaStep = indexOfStep(steps, "db3:3306: replicate from db2:3306");
        assertThat(indexOfStep(steps, "db4:3306: verify replication")).isLessThan(laggingReplicaStep);
    }

    @Test
    void leavesTheSuccessorReadOnlyIfMySqlPromotionIsDisabled() {
        Incident incident = incident("""
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-905
                + db3 io-error gtid=1-900
                """);
        incident.policy = incident.policy.with(new RecoveryPolicy.Promotion(false, true));
        assertThat(result(incident.recover()).successor()).contains(key("db2"));
        assertThat(incident.servers.server("db2").isWritable()).isFalse();
        assertThat(incident.servers.server("db3").source()).contains(key("db2"));
        assertThat(incident.timeline()).anyMatch(step -> step.contains("db2:3306: detach it from db1:3306"));
    }

    private static int indexOfStep(List<String> steps, String fragment) {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).contains(fragment)) {
                return i;
            }
        }
        throw new AssertionError(fragment + " was not found in the timeline: " + steps);
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
