package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRefuseKnownDataLoss;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.control.diagnose.analysis.AnalysisSettingsFixtures.withConfirmation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.readiness.Readiness.State;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Confirmation;
import io.quorate.model.ClusterFilter;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessForecastTest {

    private static final String HEALTHY = """
            db1 primary writable
            + db2 read-only
            + db3 read-only
            """;

    private static Readiness readiness(String topologyText) {
        return Readiness.of(ReadinessFixtures.of(topologyText, ReadinessFixtures.RECOVER_ALL));
    }

    @Test
    void aHealthyClusterIsReadyForFailover() {
        Readiness result = readiness(HEALTHY);
        assertThat(result.state()).isEqualTo(State.READY);
        assertThat(result.sentence()).isEqualTo("db2:3306 would take over from db1:3306");
        assertThat(result.warnings()).isEmpty();
        ReadinessForecast primaryForecast = result.primaryForecast().orElseThrow();
        assertThat(primaryForecast.isSimulated()).isTrue();
        assertThat(primaryForecast.checks().stream().map(Check::gate)).containsExactly(Gate.values());
        assertThat(primaryForecast.checks()).allMatch(check -> check.result() == Check.Result.PASS);
        assertThat(primaryForecast
                        .successorForecast()
                        .preview()
                        .orElseThrow()
                        .plan()
                        .servers())
                .contains(Topologies.key("db2"), Topologies.key("db3"));
    }

    @Test
    void aSuggestedCommandQuotesTheServersName() {
        assertThat(readiness(HEALTHY.replace("db3 read-only", "db3;id writable"))
                        .warnings())
                .extracting(Warning::sentence)
                .anyMatch(sentence -> sentence.endsWith("set-read-only 'db3;id:3306'"));
    }

    /** A simulated failure has no duration, so the message reports only the required duration. */
    @Test
    void reportsTheEvidenceThatAFailoverWouldRequire() {
        Confirmation stricterConfirmation = new Confirmation(3, Duration.ofSeconds(5), 4);
        assertThat(evidenceMessage(Confirmation.DEFAULT))
                .isEqualTo(
                        "2 of its 2 replicas would confirm the failure; if the server hangs, confirmation requires: 2"
                                + " attempts, 1 replica");
        assertThat(evidenceMessage(stricterConfirmation))
                .isEqualTo(
                        "2 of its 2 replicas would confirm the failure; if the server hangs, confirmation requires: 3"
                                + " attempts, 5.0 s, 2 replicas");
    }

    private static String evidenceMessage(Confirmation confirmation) {
        return readiness(HEALTHY, confirmation).primaryForecast().orElseThrow().checks().stream()
                .filter(check -> check.gate() == Gate.EVIDENCE)
                .map(Check::message)
                .collect(Collectors.joining());
    }

    private static Readiness readiness(String topologyText, Confirmation confirmation) {
        return Readiness.of(ReadinessFixtures.of(
                topologyText,
                rules(ReadinessFixtures.RECOVER_ALL, withConfirmation(AnalysisSettings.DEFAULT, confirmation)),
                new RecoveryGate.GateState(false, List.of(), Map.of()),
                Optional.of("node1")));
    }

    @Test
    void warnsWhenTooFewReplicasCanConfirmAFailure() {
        Confirmation twoReplicas = new Confirmation(1, Duration.ZERO, 2);
        assertThat(readiness(HEALTHY, twoReplicas).warnings()).isEmpty();
        Readiness result = readiness(HEALTHY.replace("db3 read-only", "db3 read-only refused"), twoReplicas);
        assertThat(result.state()).isEqualTo(State.READY);
        assertThat(result.warnings())
                .contains(new Warning(
                        Warning.Kind.FEW_WITNESSES,
                        "only 1 replica of db1:3306 answers, but FailureConfirmationReplicas is 2:"
                                + " a failover would still start if all reachable replicas confirmed the failure"));
    }

    /**
     * Without {@code SYSTEM_USER}, a failover still succeeds, but takes a minute longer if a replica has received only
     * part of a transaction.
     */
    @Test
    void aMissingOptionalPrivilegeIsOnlyAWarning() {
        Readiness result = Readiness.of(
                ReadinessFixtures.of(HEALTHY.replace("db2", "db2 lacks=SYSTEM_USER"), ReadinessFixtures.RECOVER_ALL));
        assertThat(result.state()).isEqualTo(State.READY);
        assertThat(result.warnings())
                .containsExactly(new Warning(
                        Warning.Kind.MISSING_PRIVILEGE, "the topology account lacks SYSTEM_USER on db2:3306"));
    }

    /** Each case differs from a healthy cluster in one condition. */
    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            db1 primary writable; + db2 io-stopped sql-stopped; + db3 io-stopped sql-stopped | EVIDENCE   | No replica confirms the failure: 2 stopped manually
            db1 primary writable; + db2 rule=must_not; + db3 no-binlog                       | SUCCESSOR  | no replica of db1:3306 may be promoted (db2:3306: its promotion rule is must_not; db3:3306: it has no binary log)
            db1 primary writable                                                             | KIND       | DeadMasterWithoutReplicas has no automatic recovery: unreachable, and has no replicas
            db1 primary writable downtime; + db2                                             | DOWNTIME   | db1:3306 is downtimed: planned upgrade, until 2026-01-01T12:10:00Z
            db1 primary writable maintenance; + db2                                          | MAINTENANCE| db1:3306 is in maintenance
            """)
    void reportsTheGateThatWouldBlockARecovery(String topologyText, Gate gate, String message) {
        Readiness result = readiness(topologyText.replace("; ", "\n"));
        assertThat(result.state()).isEqualTo(State.NOT_READY);
        Check blockingCheck = result.primaryForecast()
                .flatMap(ReadinessForecast::blockingCheck)
                .orElseThrow();
        assertThat(blockingCheck.gate()).isEqualTo(gate);
        assertThat(blockingCheck.message()).isEqualTo(message);
        assertThat(result.sentence()).contains(message);
    }

    @Test
    void doesNotMistakeAccessDeniedForADeadServer() {
        Readiness accessDeniedReadiness = readiness("db1 primary writable access-denied\n+ db2 access-denied");
        Check blockingCheck = accessDeniedReadiness
                .primaryForecast()
                .flatMap(ReadinessForecast::blockingCheck)
                .orElseThrow();
        assertThat(blockingCheck.message())
                .isEqualTo("DeadMasterAndReplicas is not recovered: the server is not known to be dead: db1:3306:"
                        + " simulated probe failure: access-denied");
        assertThat(blockingCheck.remedy()).contains("MySQLTopologyUser");
    }

    @Test
    void describesASingleReplicaInTheSingular() {
        assertThat(description("db1 primary writable\n+ db2"))
                .isEqualTo("The primary is unreachable; its only replica is reachable but not replicating");
        assertThat(description("db1 primary writable refused\n+ db2 refused"))
                .isEqualTo("The primary and its only replica are unreachable");
    }

    private static String description(String topologyText) {
        return readiness(topologyText)
                .primaryForecast()
                .orElseThrow()
                .diagnosis()
                .description();
    }

    @Test
    void warnsIfScheduledEventsCannotMoveToTheSuccessor() {
        assertThat(warnsOfEvents("runs-event=job", "has-event=job")).isFalse();
        assertThat(warnsOfEvents("has-event=job", "")).isFalse();
        assertThat(warnsOfEvents("runs-event=job", "")).isTrue();
        assertThat(warnsOfEvents("runs-event=job", "has-event=job event-access=READ"))
                .isTrue();
        assertThat(warnsOfEvents("event-access=HIDDEN", "")).isTrue();
    }

    private static boolean warnsOfEvents(String primary, String replica) {
        return readiness("db1 primary writable " + primary + "\n+ db2 " + replica).warnings().stream()
                .anyMatch(warning -> warning.kind() == Warning.Kind.SCHEDULED_EVENTS);
    }

    @Test
    void warnsOfASuccessorWithoutSemiSyncPlugins() {
        assertThat(readiness("db1 primary writable semi-sync-source\n+ db2").warnings())
                .extracting(Warning::kind)
                .contains(Warning.Kind.NO_SEMI_SYNC_PLUGIN);
    }

    @Test
    void warnsOfAShortSemiSyncTimeout() {
        assertThat(readiness("db1 primary writable semi-sync-active clients=2\n+ db2 semi-sync-replica\n+ db3")
                        .warnings())
                .extracting(Warning::kind)
                .containsExactly(Warning.Kind.IMPATIENT_SEMI_SYNC);
    }

    @Test
    void reportsACrossDataCenterFailoverInAdvance() {
        String topologyText = """
                db1 primary writable dc=east
                + db2 dc=west
                + db3 dc=west
                """;
        assertThat(readiness(topologyText).warnings())
                .containsExactly(new Warning(
                        Warning.Kind.OTHER_DATA_CENTER, "db2:3306 is in data center 'west', db1:3306 in 'east'"));
        RecoveryPolicy strictPolicy =
                ReadinessFixtures.RECOVER_ALL.with(RecoveryPolicy.Constraints.NONE.withSameDataCenter(true));
        ReadinessForecast primaryForecast = Readiness.of(ReadinessFixtures.of(topologyText, strictPolicy))
                .primaryForecast()
                .orElseThrow();
        assertThat(primaryForecast.blockingCheck().map(Check::gate)).contains(Gate.SUCCESSOR);
        assertThat(primaryForecast.successorForecast().candidates())
                .hasSize(2)
                .allSatisfy(verdict -> assertThat(verdict.describe()).contains("PreventCrossDataCenterMasterFailover"));
    }

    @Test
    void warnsWhenTheSuccessorIsTheLastCandidate() {
        assertThat(readiness("db1 primary writable\n+ db2\n+ db3 no-binlog").warnings())
                .containsExactly(
                        new Warning(
                                Warning.Kind.LAST_CANDIDATE,
                                "no promotion candidate is left after db2:3306 (db3:3306: it" + " has no binary log)"),
                        new Warning(
                                Warning.Kind.NO_BINARY_LOG,
                                "db3:3306 does not log replicated transactions: other replicas cannot"
                                        + " catch up from there"));
    }

    @Test
    void forecastsIntermediateSourceFailures() {
        String topologyText = """
                db1 primary writable
                + db2
                  + db4
                + db3
                """;
        Readiness result = readiness(topologyText);
        assertThat(result.sourceForecasts()).singleElement().satisfies(sourceForecast -> {
            assertThat(sourceForecast.server()).isEqualTo(Topologies.key("db2"));
            assertThat(sourceForecast.isRecoveredAutomatically()).isTrue();
            assertThat(sourceForecast.successorForecast().successor()).contains(Topologies.key("db3"));
        });
        RecoveryPolicy primariesOnly = withScope(
                ReadinessFixtures.RECOVER_ALL, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
        Readiness primariesOnlyReadiness = Readiness.of(ReadinessFixtures.of(topologyText, primariesOnly));
        assertThat(primariesOnlyReadiness.state()).isEqualTo(State.READY);
        assertThat(primariesOnlyReadiness.warnings())
                .singleElement()
                .satisfies(warning -> assertThat(warning.sentence())
                        .startsWith("the replicas of db2:3306 would get no new source: no filter"));
    }

    @Test
    void aCoPrimaryIsReplacedByTheOtherCoPrimary() {
        Readiness result = readiness("db1 writable co-primary=db2\n+ db2 read-only");
        assertThat(result.primaryForecast().orElseThrow().diagnosis().code().apiName())
                .isEqualTo("DeadCoMaster");
        assertThat(result.sentence()).isEqualTo("db2:3306 would take over from db1:3306");
    }

    @Test
    void aReplicationGroupElectsItsOwnPrimary() {
        Readiness result = readiness("""
                db1 primary writable group=g group-role=PRIMARY
                + db2 group=g group-role=SECONDARY
                + db3 group=g group-role=SECONDARY
                """);
        assertThat(result.state()).isEqualTo(State.READY);
        assertThat(result.sentence()).startsWith("Group Replication elects a new primary");
    }

    @Test
    void namesNoSuccessorForAGroupWhosePrimaryHasAnAsynchronousReplica() {
        Readiness result = readiness("db1 writable group=g\n+ db2 group=g\n+ db3 group=g\n+ db4");

        assertThat(result.state()).isEqualTo(State.READY);
        assertThat(result.primaryForecast().orElseThrow().successorForecast().successor())
                .isEmpty();
        assertThat(result.warnings()).isEmpty();
        assertThat(result.sourceForecasts())
                .singleElement()
                .satisfies(source -> assertThat(source.successorForecast().successor())
                        .as("the new source of db4")
                        .contains(Topologies.key("db2")));
    }

    @Test
    void aGroupOfTwoCannotElectAPrimary() {
        assertThat(readiness("db1 writable group=g\n+ db2 group=g").state()).isEqualTo(State.NOT_READY);
    }

    /** A pending election is not a failure of Quorate, but the cluster is not healthy either. */
    @Test
    void readinessIsUndecidedForAReplicationGroupWithADeadPrimary() {
        Readiness result = readiness("""
                db1 primary refused group=g group-role=PRIMARY
                + db2 group=g group-role=SECONDARY
                + db3 group=g group-role=SECONDARY
                """);
        assertThat(result.state()).isEqualTo(State.UNDECIDED);
        assertThat(result.sentence()).startsWith("Group Replication elects a new primary");
    }

    /** After the election, the surviving members form a separate cluster below their new primary. */
    @Test
    void findsANewSourceAmongGroupMembersInAnotherCluster() {
        String oldCluster = "db1 primary refused group=g\n+ db4 io-error";
        ReadinessEvaluator withoutGroupLookup = ReadinessFixtures.of(oldCluster, ReadinessFixtures.RECOVER_ALL);
        assertThat(withoutGroupLookup.currentFailures().get(0).blockingCheck().map(Check::gate))
                .contains(Gate.SUCCESSOR);

        Topology bothClusters = Topologies.parse(oldCluster + "\ndb2 primary group=g\n+ db3 group=g");
        ReadinessEvaluator withGroupLookup = new ReadinessEvaluator(
                withoutGroupLookup.rules(), withoutGroupLookup.snapshot(), (topology, failed) -> bothClusters);
        ReadinessForecast readinessForecast = withGroupLookup.currentFailures().get(0);
        assertThat(readinessForecast.diagnosis().code().apiName()).isEqualTo("DeadReplicationGroupMemberWithReplicas");
        assertThat(readinessForecast.isRecoveredAutomatically()).isTrue();
        assertThat(readinessForecast.successorForecast().successor()).contains(Topologies.key("db3"));
    }

    /** A replaced server is downtimed for a year and must not trigger alerts for all that time. */
    @Test
    void aDowntimedStandaloneServerIsLeftAlone() {
        assertThat(readiness("db1 primary downtime").state()).isEqualTo(State.LEFT_ALONE);
        assertThat(readiness("db1 primary").state()).isEqualTo(State.NOT_READY);
    }

    @Test
    void aHealthyStandaloneServerIsNotReportedAsDead() {
        assertThat(readiness("db1 primary").sentence()).startsWith("if db1:3306 died: DeadMasterWithoutReplicas");
        assertThat(readiness("db1 primary refused").sentence()).startsWith("DeadMasterWithoutReplicas");
    }

    @Test
    void aDowntimedClusterIsLeftAloneAndTheRemedyEndsTheDowntime() {
        Readiness readiness = readiness("* cluster-downtime=10m\n" + HEALTHY);
        assertThat(readiness.state()).isEqualTo(State.LEFT_ALONE);
        assertThat(readiness.sentence())
                .isEqualTo("the whole cluster is downtimed: planned upgrade, until 2026-01-01T12:10:00Z");
        assertThat(readiness
                        .primaryForecast()
                        .flatMap(ReadinessForecast::blockingCheck)
                        .orElseThrow()
                        .remedy())
                .isEqualTo("quorate-client end-cluster-downtime orders");
    }

    @Test
    void reportsARealFailureInsteadOfASimulation() {
        ReadinessEvaluator evaluator =
                ReadinessFixtures.of("db1 primary refused\n+ db2 io-error\n+ db3 io-stopped", RecoveryPolicy.DEFAULT);
        ReadinessForecast readinessForecast = evaluator.currentFailures().get(0);
        assertThat(readinessForecast.isSimulated()).isFalse();
        assertThat(readinessForecast.checks().stream().filter(Check::hasFailed).map(Check::gate))
                .containsExactly(Gate.CLUSTER_FILTER);
        assertThat(Readiness.of(evaluator).primaryForecast()).contains(readinessForecast);
    }

    @Test
    void forecastsTheLossOfTransactionsThatNoReplicaReceived() {
        String topologyText = "db1 primary refused gtid=1-905\n+ db2 io-error gtid=1-900\n+ db3 io-error gtid=1-903";
        assertThat(ReadinessFixtures.of(topologyText, ReadinessFixtures.RECOVER_ALL)
                        .currentFailures())
                .first()
                .matches(byDefault -> !byDefault.isRecoveredAutomatically());
        ReadinessForecast readinessForecast = ReadinessFixtures.of(
                        topologyText, acceptingLoss(ReadinessFixtures.RECOVER_ALL))
                .currentFailures()
                .get(0);
        assertThat(readinessForecast.isRecoveredAutomatically()).isTrue();
        assertThat(readinessForecast.successorForecast().losses())
                .singleElement()
                .asString()
                .startsWith("2 transactions that db1:3306 had written by ");

        RecoveryPolicy strictPolicy =
                ReadinessFixtures.RECOVER_ALL.with(withRefuseKnownDataLoss(RecoveryPolicy.Constraints.NONE, true));
        Check blockingCheck = ReadinessFixtures.of(topologyText, strictPolicy)
                .currentFailures()
                .get(0)
                .blockingCheck()
                .orElseThrow();
        assertThat(blockingCheck.gate()).isEqualTo(Gate.SUCCESSOR);
        assertThat(blockingCheck.message()).endsWith("(FailMasterPromotionOnKnownLoss)");
        assertThat(blockingCheck.remedy()).endsWith("quorate-client policy db1:3306 set refuseKnownLoss=false");

        String healthyTopology = "db1 primary writable gtid=1-905\n+ db2 gtid=1-900\n+ db3 gtid=1-903";
        assertThat(Readiness.of(ReadinessFixtures.of(healthyTopology, strictPolicy))
                        .state())
                .as("a running primary that is ahead of its replicas is not a loss: the probes ran at different times")
                .isEqualTo(State.READY);
    }

    /** The previous recovery found no successor, and the next recovery would fail for the same reason. */
    @Test
    void aMissingSuccessorIsReportedEvenIfAnEarlierRecoveryAlsoBlocks() {
        ReadinessForecast readinessForecast = GateAndRecoveryFixtures.evaluatorAfterFailedRecovery()
                .currentFailures()
                .get(0);
        assertThat(readinessForecast.checks().stream().filter(Check::hasFailed).map(Check::gate))
                .containsExactly(Gate.EARLIER_RECOVERY, Gate.SUCCESSOR);
        assertThat(readinessForecast.blockingCheck().map(Check::gate)).contains(Gate.SUCCESSOR);
    }

    /** While a recovery is handling a failure, that recovery must not count as a failed check for the same failure. */
    @Test
    void readinessIsUndecidedWhileARecoveryRuns() {
        ReadinessForecast readinessForecast = GateAndRecoveryFixtures.evaluatorDuringRecovery()
                .currentFailures()
                .get(0);
        assertThat(readinessForecast.blockingCheck().orElseThrow().message())
                .isEqualTo("recovery 7 of db1:3306 (DeadMaster) is running");
        assertThat(readinessForecast.checks()).noneMatch(Check::hasFailed);
        assertThat(Readiness.of(GateAndRecoveryFixtures.evaluatorDuringRecovery())
                        .state())
                .isEqualTo(State.UNDECIDED);
    }

    @Test
    void aDiagnosisWithoutARecoverySkipsTheLaterGates() {
        ReadinessEvaluator evaluator = ReadinessFixtures.of(
                "db1 primary timeout attempts=3 failing=60s\n+ db2\n+ db3", ReadinessFixtures.RECOVER_ALL);
        ReadinessForecast readinessForecast = evaluator.currentFailures().get(0);
        assertThat(readinessForecast.blockingCheck().orElseThrow())
                .isEqualTo(Check.fail(
                        Gate.KIND,
                        "UnreachableMaster has no automatic recovery: unreachable from Quorate, but some of its"
                                + " replicas still reach it",
                        "",
                        "to fail over anyway, run: quorate-client force-master-failover db1:3306"));
        assertThat(readinessForecast.checks().stream()
                        .filter(check -> check.result() == Check.Result.NOT_REACHED)
                        .map(Check::gate))
                .contains(Gate.EVIDENCE, Gate.SUCCESSOR);
    }

    /** Replicas report no lag once their source is dead, and an unknown lag does not satisfy the limit. */
    @Test
    void aLagLimitExcludesAllCandidatesIfNoLagQueryIsConfigured() {
        RecoveryPolicy withLagLimit = ReadinessFixtures.RECOVER_ALL.with(
                RecoveryPolicy.Constraints.NONE.withLagLimit(Optional.of(Duration.ofMinutes(60))));
        assertThat(readinessWithLagLimit(withLagLimit, /* hasLagQuery= */ false).sentence())
                .startsWith("no replica of db1:3306 may be promoted (db2:3306: its lag (unknown) is not below 60 min");
        assertThat(readinessWithLagLimit(withLagLimit, /* hasLagQuery= */ true).state())
                .isEqualTo(State.READY);
    }

    private static Readiness readinessWithLagLimit(RecoveryPolicy policy, boolean hasLagQuery) {
        return Readiness.of(ReadinessFixtures.of(
                HEALTHY,
                new ReadinessEvaluator.Rules(
                        policy,
                        AnalysisSettings.DEFAULT,
                        Optional.empty(),
                        hasLagQuery,
                        IsolationFencing.OFF,
                        RewindForecast.Inputs.NONE),
                new RecoveryGate.GateState(false, List.of(), Map.of()),
                Optional.of("node1")));
    }
}
