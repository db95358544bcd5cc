package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIntermediateSourceFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The failover of a co-primary, on in-memory servers. */
class CoPrimaryTest {

    private static final String TOPOLOGY = """
            db1 co-primary=db2 refused gtid=1-905
            + db2 io-error read-only gtid=1-900
            + db3 io-error gtid=1-905
            """;

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private static Incident incident(String topologyText, boolean mustPromoteOtherCoPrimary) {
        Incident incident =
                new Incident(EXECUTOR, topologyText).withFailure(RecoveryKind.CO_PRIMARY, "DeadCoMaster", "db1");
        incident.policy = withOtherFailuresPolicy(
                incident.policy,
                new RecoveryPolicy.OtherFailures(mustPromoteOtherCoPrimary, false, OperationPolicy.DEFAULTS));
        return incident;
    }

    @Test
    void theOtherCoPrimaryIsPromotedAndKeepsItsSourceAlthoughAReplicaIsAhead() {
        Incident incident = incident(TOPOLOGY, /* mustPromoteOtherCoPrimary= */ true);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).as("%s", incident.timeline()).contains(key("db2"));
        assertThat(result.lostReplicas()).isEmpty();
        FakeServer promotedServer = incident.servers.server("db2");
        assertThat(promotedServer.isWritable()).isTrue();
        assertThat(promotedServer.source()).contains(key("db1"));
        assertThat(promotedServer.isReplicating()).isTrue();
        FakeServer replica = incident.servers.server("db3");
        assertThat(replica.source()).contains(key("db2"));
        assertThat(replica.isReplicating()).isTrue();
        assertThat(promotedServer.executed().contains(replica.executed())).isTrue();
        assertThat(incident.hookPointsRun)
                .containsExactly(
                        HookPoint.ON_FAILURE_DETECTION,
                        HookPoint.PRE_FAILOVER,
                        HookPoint.FENCING,
                        HookPoint.POST_TAKE_PRIMARY,
                        HookPoint.POST_PRIMARY_FAILOVER,
                        HookPoint.POST_FAILOVER);
        assertThat(incident.log.state().keyValues().pairs()).containsEntry("mysql/master/orders", "db2:3306");
    }

    @Test
    void noReplicaIsPromotedIfBothCoPrimariesAreDown() {
        Incident incident = incident("""
                db1 co-primary=db2 refused
                + db2 refused read-only
                + db3 io-error
                """, true);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors())
                .anyMatch(e -> e.contains("db2:3306 is not a reachable replica of the failed server"));
        assertThat(incident.servers.server("db3").isWritable()).isFalse();
    }

    /** The earlier failover left db1 as the only primary, so no co-primary can take over. */
    @Test
    void aCoPrimaryThatAlreadyReplacedItsPeerIsReplacedByAReplica() {
        String topologyText = """
                db1 co-primary=db2 refused gtid=1-905
                + db2 refused writable
                + db3 io-error gtid=1-900
                + db4 io-error gtid=1-905
                """;
        Incident incident = incident(topologyText, /* mustPromoteOtherCoPrimary= */ true);
        new PastRecoveries(incident.log).addCompleted(RecoveryKind.CO_PRIMARY, "db2", "db1");
        RecoveryRecord.Result result = result(incident.recover(incident.forcedRequest(Optional.empty())));
        assertThat(result.successor()).as("%s", incident.timeline()).contains(key("db4"));
        assertThat(incident.servers.server("db4").source()).isEmpty();
        assertThat(incident.servers.server("db3").source()).contains(key("db4"));

        Incident afterTwoFailovers = incident(topologyText, /* mustPromoteOtherCoPrimary= */ true);
        new PastRecoveries(afterTwoFailovers.log).addCompleted(RecoveryKind.CO_PRIMARY, "db2", "db1");
        new PastRecoveries(afterTwoFailovers.log).addCompleted(RecoveryKind.CO_PRIMARY, "db1", "db2");
        assertThat(afterTwoFailovers.recover(afterTwoFailovers.forcedRequest(Optional.empty())))
                .as("db1 is fenced")
                .isInstanceOf(RecoveryOutcome.NotAttempted.class);
        ServerStatus fencedStatus = afterTwoFailovers
                .log
                .state()
                .recoveries()
                .serverStatuses()
                .of(key("db1"))
                .orElseThrow();
        new StatusWriter(afterTwoFailovers.log, afterTwoFailovers.services().tasks())
                .commit(fencedStatus, ServerStatus.Event.RELEASED, "")
                .toCompletableFuture()
                .join();
        assertThat(result(afterTwoFailovers.recover(afterTwoFailovers.forcedRequest(Optional.empty())))
                        .successor())
                .as("no successor, because the last failover promoted db2, which is dead")
                .isEmpty();
    }

    @Test
    void promotesTheMostAdvancedReplicaIfTheSuccessorNeedNotBeACoPrimary() {
        Incident incident = incident(TOPOLOGY, /* mustPromoteOtherCoPrimary= */ false);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).as("%s", incident.timeline()).contains(key("db3"));
        assertThat(incident.servers.server("db3").source()).isEmpty();
        assertThat(incident.servers.server("db2").source()).contains(key("db3"));
        assertThat(incident.servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void promotesAWritableCoPrimaryEvenIfTheSuccessorNeedNotBeACoPrimary() {
        Incident incident = incident(TOPOLOGY.replace("read-only", "writable"), false);
        assertThat(result(incident.recover()).successor()).contains(key("db2"));
    }

    @Test
    void aDesignatedReplicaIsNotMadeWritableWhileTheOtherCoPrimaryIsWritable() {
        Incident incident = incident(TOPOLOGY.replace("read-only", "writable"), false);
        RecoveryRecord.Result result = result(incident.recover(incident.forcedRequest(Optional.of("db3"))));
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors()).anyMatch(e -> e.startsWith("db2:3306, the other co-primary, is writable"));
        assertThat(incident.servers.server("db3").isWritable()).isFalse();
        assertThat(incident.servers.server("db2").isWritable()).isTrue();
    }

    @Test
    void promotionConstraintsApplyToTheOtherCoPrimary() {
        Incident laggingIncident = incident(TOPOLOGY.replace("read-only", "read-only lag=20m"), true);
        laggingIncident.policy = laggingIncident.policy.with(
                RecoveryPolicy.Constraints.NONE.withLagLimit(Optional.of(Duration.ofMinutes(10))));
        RecoveryRecord.Result result = result(laggingIncident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors()).anyMatch(e -> e.contains("FailMasterPromotionOnLagMinutes"));

        Incident otherDataCenter = incident("""
                db1 co-primary=db2 refused dc=a
                + db2 io-error read-only dc=b
                + db3 io-error dc=a
                """, true);
        otherDataCenter.policy = otherDataCenter.policy.with(RecoveryPolicy.Constraints.NONE.withSameDataCenter(true));
        assertThat(result(otherDataCenter.recover()).errors())
                .anyMatch(e -> e.contains("PreventCrossDataCenterMasterFailover"));
    }

    @Test
    void automaticRecoveryRequiresTheClusterFilterForPrimaries() {
        Incident incident = incident(TOPOLOGY, /* mustPromoteOtherCoPrimary= */ true);
        incident.policy = withScope(
                incident.policy, withIntermediateSourceFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
        assertThat(incident.recover())
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        outcome -> assertThat(outcome.reason()).contains("(RecoverMasterClusterFilters)"));
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
