package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIntermediateSourceFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.ClusterFilter;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests failovers with outdated failure evidence, transactions that cannot be copied, and unresponsive replicas. */
class FailoverSafetyTest {
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();
    private static final String TWO_REPLICAS = "db1 primary refused\n+ db2 io-error\n+ db3 io-error";

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"filtered", "no-log-updates", "delay=1h gtid=1-100 retrieved=1-1000"})
    void reportsFailureAndKeepsTheRelayLogsIfTransactionsCannotBeCopiedFromAReplica(String replicaAttributes) {
        Incident incident =
                incident("db1 primary refused\n+ db2 io-error " + replicaAttributes + "\n+ db3 io-error gtid=1-970");
        incident.policy = acceptingLoss(incident.policy);
        incident.servers.server("db2").pauseApplier();

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(Topologies.key("db3"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(incident.hookPointsRun).contains(HookPoint.POST_PRIMARY_FAILOVER);
        assertThat(incident.servers.server("db2").calls()).noneMatch(call -> call.startsWith("changeSource"));
    }

    @Test
    void succeedsIfTheReadOfTheSuccessorsBinlogPositionHangs() {
        Incident incident = incident(TWO_REPLICAS);
        incident.servers.server("db2").hangOn("readBinlogEnd");

        assertThat(result(incident.recover()).isSuccessful()).isTrue();
        assertThat(incident.servers.server("db3").source()).contains(Topologies.key("db2"));
    }

    @Test
    void succeedsIfTheOnlyLostCommitWasNeverAcknowledgedBySemiSync() {
        Incident incident = incident("db1 primary refused semi-sync-active semi-sync-timeout=1h clients=1\n"
                + "+ db2 io-error filtered\n+ db3 io-error semi-sync-replica gtid=1-999");

        assertThat(result(incident.recover()).isSuccessful()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void reconnectsAReplicaToConfirmAnErrorThatMayPredateTheFailure(boolean isPrimaryAlive, boolean isErrorAgeKnown) {
        Incident incident = incident(TWO_REPLICAS);
        FakeServer primary = incident.servers.server("db1");
        if (isPrimaryAlive) {
            primary.makeReachable();
            List.of("ping", "probe", "setReadOnly").forEach(call -> primary.failOn(call, ProbeFailure.Kind.REFUSED));
        }
        for (String replica : List.of("db2", "db3")) {
            incident.servers.server(replica).stayDisconnected();
            incident.servers.server(replica).ioErrorAge =
                    Optional.of(Duration.ofHours(1)).filter(age -> isErrorAgeKnown);
        }

        RecoveryRecord.Result result = result(incident.recover(RecoveryRequest.automatic(
                Incident.UID,
                incident.failure(),
                Optional.of(RecoveryKind.PRIMARY),
                Topologies.parse(TWO_REPLICAS, Instant.now()))));

        assertThat(incident.servers.countWritableReachableServers()).isOne();
        assertThat(result.successor().isEmpty()).isEqualTo(isPrimaryAlive);
    }

    @Test
    void anOldErrorThatCannotBeCheckedConfirmsNothing() {
        Incident incident = incident(TWO_REPLICAS);
        for (String replica : List.of("db2", "db3")) {
            incident.servers.server(replica).ioErrorAge = Optional.of(Duration.ofHours(1));
            incident.servers.server(replica).failOn("start", ProbeFailure.Kind.REFUSED);
        }

        RecoveryRecord.Result result = result(incident.recover(RecoveryRequest.automatic(
                Incident.UID,
                incident.failure(),
                Optional.of(RecoveryKind.PRIMARY),
                Topologies.parse(TWO_REPLICAS, Instant.now()))));

        assertThat(result.hasChangedNothing()).isTrue();
    }

    @Test
    void promotesBeforeTheStatementTimeoutIfAReplicasStatusQueryHangs() {
        Incident incident = incident(TWO_REPLICAS);
        incident.servers.server("db2").failOn("readStatus", ProbeFailure.Kind.TIMEOUT);
        incident.servers.server("db2").replyWaitTime = Optional.of(Duration.ofSeconds(4));

        incident.start(incident.automaticRequest());

        Awaitility.await()
                .atMost(Step.STATEMENT_TIMEOUT.minusSeconds(5))
                .until(incident.servers.server("db3")::isWritable);
        assertThat(result(incident.await()).lostReplicas()).containsExactly(Topologies.key("db2"));
    }

    @ParameterizedTest
    @CsvSource({
        "errant=1, true, false, db1",
        "errant=1, false, false, db3",
        "filtered, false, true, db3",
        "filtered, false, false, db1"
    })
    void intermediateRecoveryFollowsTheLastResortPolicy(
            String defect, boolean preventsLastResort, boolean allowsFiltered, String expectedSource) {
        assertThat(recoverAndGetSourceOfDb4(
                        "  + db3 io-error " + defect + "\n  + db4 io-error rule=must_not "
                                + defect.replace("errant=1", ""),
                        new LastResort(preventsLastResort, allowsFiltered)))
                .isEqualTo(expectedSource);
    }

    @ParameterizedTest
    @CsvSource({
        "errant=1, true, false, db1",
        "tag=incomplete-data, false, false, db1",
        "binlog-filter=x, false, false, db1",
        "tag=incomplete-data, false, true, db3"
    })
    void intermediateRecoveryAppliesTheLastResortPolicyToSiblings(
            String defect, boolean preventsLastResort, boolean allowsFiltered, String expectedSource) {
        assertThat(recoverAndGetSourceOfDb4(
                        "  + db4 io-error\n+ db3 " + defect, new LastResort(preventsLastResort, allowsFiltered)))
                .isEqualTo(expectedSource);
    }

    private static String recoverAndGetSourceOfDb4(String extraTopologyLines, LastResort lastResort) {
        Incident incident = incident("db1 primary\n+ db2 refused\n" + extraTopologyLines)
                .withFailure(RecoveryKind.INTERMEDIATE_SOURCE, "DeadIntermediateMaster", "db2");
        incident.policy = withScope(
                        RecoveryPolicy.DEFAULT,
                        withIntermediateSourceFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL))
                .with(RecoveryPolicy.Constraints.NONE.with(lastResort));
        incident.recover();
        return incident.servers.server("db4").source().orElseThrow().host();
    }

    private static Incident incident(String topologyText) {
        return new Incident(EXECUTOR, topologyText);
    }
}
