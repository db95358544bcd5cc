package io.quorate.control.act.recovery.plan.gate;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ClusterFilter;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryGateTest {

    private static final Instant NOW = Topologies.NOW;
    private static final String DEAD_PRIMARY = "db1 primary refused\n+ db2";

    @Test
    void allowsARecoveryWhenAllGatesPass() {
        assertThat(evaluate(DEAD_PRIMARY, /* isForced= */ false).isAllowed()).isTrue();
    }

    @ParameterizedTest(name = "{0}, forced {1}: allowed {2}")
    @CsvSource(textBlock = """
            none,                    false, true
            ended a minute ago,      false, false
            ended a minute ago,      true,  true
            acknowledged,            false, true
            ended two hours ago,     false, true
            running,                 false, false
            running,                 true,  false
            running for two hours,   false, false
            running for two hours,   true,  false
            promoted the failed server, false, false
            promoted the failed server, true,  true
            other cluster,           false, true
            """)
    void anEarlierRecoveryBlocksANewRecoveryDependingOnItsState(
            String earlierRecoveryCase, boolean isForced, boolean expected) {
        List<RecoveryRecord> recoveries =
                earlierRecoveryCase.equals("none") ? List.of() : List.of(earlierRecovery(earlierRecoveryCase));
        Verdict decision = RecoveryGate.evaluate(
                failure("db1"),
                rule(ClusterFilter.ALL),
                Topologies.parse(DEAD_PRIMARY),
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, recoveries, Map.of()),
                isForced,
                NOW);
        assertThat(decision.isAllowed()).as("%s", decision.objection()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"FENCE_PENDING, false", "FENCED, false", "RELEASED, true"})
    void anOperatorCannotRecoverAFencedServerUntilItIsReleased(ServerStatus.State state, boolean expected) {
        ServerStatus status = ServerStatus.initial(
                earlierRecovery("acknowledged"), Topologies.key("db1"), Topologies.key("db3"), state, NOW);
        RecoveryGate.GateState gateState =
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(), Map.of(status.key(), status));

        Verdict decision = RecoveryGate.evaluate(
                failure("db1"),
                rule(ClusterFilter.ALL),
                Topologies.parse(DEAD_PRIMARY),
                gateState,
                /* isForced= */ true,
                NOW);

        assertThat(decision.isAllowed()).isEqualTo(expected);
    }

    @Test
    void theRejectionReasonNamesTheBlockingRecoveryItsExpiryAndTheRemedy() {
        Verdict decision = RecoveryGate.evaluate(
                failure("db1"),
                rule(ClusterFilter.ALL),
                Topologies.parse(DEAD_PRIMARY),
                new RecoveryGate.GateState(
                        /* areRecoveriesDisabled= */ false,
                        List.of(earlierRecovery("promoted the failed server")),
                        Map.of()),
                /* isForced= */ false,
                NOW);
        assertThat(decision.objection())
                .contains(
                        "db1:3306 was promoted by recovery 7 of db0:3306 (DeadMaster), which blocks another failover until"
                                + " 2026-01-01T12:59:00Z unless it is acknowledged");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "pay$(echo RAN)", "a`echo RAN`", "it's; echo RAN", "--force", "a b", "*"})
    void aSuggestedCommandNamesTheClusterWhenPastedIntoAShell(String alias) throws IOException {
        InstanceKey key = Topologies.key("db1");
        String name = alias + ":3306";
        FailureSummary failure =
                new FailureSummary(key, "DeadMaster", "", List.of(), name, alias, "", true, false, List.of(), "");
        String remedy = RecoveryGate.checks(
                        failure,
                        rule(ClusterFilter.NONE),
                        Topologies.parse(DEAD_PRIMARY),
                        new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(), Map.of()),
                        /* isForced= */ false,
                        NOW)
                .stream()
                .filter(Check::hasFailed)
                .findFirst()
                .orElseThrow()
                .remedy();
        String arguments = remedy.substring("quorate-client policy ".length(), remedy.indexOf(" set "));
        Process shell = new ProcessBuilder("sh", "-c", "printf '<%s>' " + arguments).start();
        assertThat(shell.getInputStream()).hasContent("<" + (alias.equals("orders") ? alias : name) + ">");
    }

    @Test
    void disablingRecoveriesGloballyStopsAutomaticRecoveriesOnly() {
        RecoveryGate.GateState recoveriesDisabledState =
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ true, List.of(), Map.of());
        assertThat(evaluate(recoveriesDisabledState, /* isForced= */ false).objection())
                .contains("recoveries are disabled; enable-global-recoveries allows them again");
        assertThat(evaluate(recoveriesDisabledState, /* isForced= */ true).isAllowed())
                .isTrue();
    }

    @Test
    void refusesAutomaticRecoveryWithoutAMatchingClusterFilter() {
        Verdict decision = RecoveryGate.evaluate(
                failure("db1"),
                rule(ClusterFilter.NONE),
                Topologies.parse(DEAD_PRIMARY),
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(), Map.of()),
                /* isForced= */ false,
                NOW);
        assertThat(decision.objection())
                .contains("no filter for automatic recovery covers the cluster db1:3306, alias 'orders'"
                        + " (RecoverMasterClusterFilters)");
    }

    @Test
    void downtimeAndMaintenanceStopAutomaticRecoveriesOnly() {
        assertThat(evaluate("db1 primary refused downtime\n+ db2", /* isForced= */ false)
                        .objection())
                .hasValueSatisfying(
                        reason -> assertThat(reason).startsWith("db1:3306 is downtimed: planned upgrade, until "));
        assertThat(evaluate("db1 primary refused downtime\n+ db2", /* isForced= */ true)
                        .isAllowed())
                .isTrue();
        assertThat(evaluate("db1 primary refused downtime-over\n+ db2", /* isForced= */ false)
                        .isAllowed())
                .isTrue();
        assertThat(evaluate("db1 primary refused maintenance\n+ db2", /* isForced= */ false)
                        .objection())
                .contains("db1:3306 is in maintenance");
    }

    @Test
    void reportsEveryFailedGate() {
        List<Check> checks = RecoveryGate.checks(
                failure("db1"),
                rule(ClusterFilter.NONE),
                Topologies.parse("db1 primary refused downtime\n+ db2"),
                new RecoveryGate.GateState(
                        /* areRecoveriesDisabled= */ true, List.of(earlierRecovery("ended a minute ago")), Map.of()),
                /* isForced= */ false,
                NOW);
        assertThat(checks.stream().filter(Check::hasFailed).map(Check::gate))
                .containsExactly(Gate.GLOBAL_SWITCH, Gate.CLUSTER_FILTER, Gate.DOWNTIME, Gate.EARLIER_RECOVERY);
        assertThat(checks.stream().filter(Check::hasFailed)).allSatisfy(check -> {
            assertThat(check.controllingSetting()).isNotEmpty();
            assertThat(check.remedy()).isNotEmpty();
        });
        assertThat(checks.get(checks.size() - 1).remedy()).endsWith("or wait for the block period to end in 3540 s");
    }

    /** A recovery that changed nothing blocks further recoveries for 30 s, and no setting controls that period. */
    @Test
    void theBlockAfterAVetoedRecoveryHasNoControllingSetting() {
        RecoveryRecord vetoedRecovery = runningRecovery("db1", NOW.minusSeconds(10))
                .withResult(RecoveryRecord.Result.failed(List.of("vetoed")), NOW.minusSeconds(5));
        Check failedCheck = Check.firstFailed(RecoveryGate.checks(
                        failure("db1"),
                        rule(ClusterFilter.ALL),
                        Topologies.parse(DEAD_PRIMARY),
                        new RecoveryGate.GateState(
                                /* areRecoveriesDisabled= */ false, List.of(vetoedRecovery), Map.of()),
                        /* isForced= */ false,
                        NOW))
                .orElseThrow();
        assertThat(failedCheck.gate()).isEqualTo(Gate.EARLIER_RECOVERY);
        assertThat(failedCheck.controllingSetting()).isEmpty();
    }

    @Test
    void aPassedFilterGateNamesTheMatchingEntry() {
        List<Check> checks = RecoveryGate.checks(
                failure("db1"),
                rule(ClusterFilter.of(List.of("alias=payments", "alias~=^ord"))),
                Topologies.parse(DEAD_PRIMARY),
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(), Map.of()),
                /* isForced= */ false,
                NOW);
        assertThat(checks).allMatch(check -> check.result() == Check.Result.PASS);
        assertThat(checks)
                .contains(Check.pass(
                        Gate.CLUSTER_FILTER, "'alias~=^ord' covers the cluster", "RecoverMasterClusterFilters"));
    }

    /** A replaced primary is expected to come back read-only and without a source. */
    @Test
    void aReplacedPrimaryIsNotMadeWritable() {
        RecoveryKindRule writabilityRule = new RecoveryKindRule(
                RecoveryKind.WRITABILITY,
                Optional.of(ClusterFilter.ALL),
                "RecoverNonWriteableMaster",
                Verdict.allowed(),
                false,
                0);
        RecoveryRecord earlierFailover = completedWithSuccessor(runningRecovery("db1", NOW.minusSeconds(60)), "db2");
        Verdict decision = RecoveryGate.evaluate(
                failure("db1"),
                writabilityRule,
                Topologies.parse(DEAD_PRIMARY),
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(earlierFailover), Map.of()),
                /* isForced= */ false,
                NOW);
        assertThat(decision.objection())
                .contains("db1:3306 was replaced by db2:3306 in recovery 7 of db1:3306 (DeadMaster)");
    }

    private static Verdict evaluate(String topologyText, boolean isForced) {
        return RecoveryGate.evaluate(
                failure("db1"),
                rule(ClusterFilter.ALL),
                Topologies.parse(topologyText),
                new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(), Map.of()),
                isForced,
                NOW);
    }

    private static Verdict evaluate(RecoveryGate.GateState gateState, boolean isForced) {
        return RecoveryGate.evaluate(
                failure("db1"), rule(ClusterFilter.ALL), Topologies.parse(DEAD_PRIMARY), gateState, isForced, NOW);
    }

    private static RecoveryRecord earlierRecovery(String earlierRecoveryCase) {
        return switch (earlierRecoveryCase) {
            case "running" -> runningRecovery("db1", NOW.minusSeconds(60));
            case "running for two hours" -> runningRecovery("db1", NOW.minusSeconds(7200));
            case "ended a minute ago" -> completedWithSuccessor(runningRecovery("db1", NOW.minusSeconds(60)), "db2");
            case "ended two hours ago" -> completedWithSuccessor(runningRecovery("db1", NOW.minusSeconds(7200)), "db2");
            case "acknowledged" ->
                completedWithSuccessor(runningRecovery("db1", NOW.minusSeconds(60)), "db2")
                        .acknowledged(new RecoveryRecord.Acknowledgement("me", "seen", NOW));
            case "promoted the failed server" ->
                completedWithSuccessor(runningRecovery("db0", NOW.minusSeconds(60)), "db1");
            default -> completedWithSuccessor(runningRecovery("db7", NOW.minusSeconds(60)), "db8");
        };
    }

    private static RecoveryRecord runningRecovery(String failedServer, Instant startedAt) {
        return new RecoveryRecord(
                7,
                "u7",
                RecoveryKind.PRIMARY,
                failure(failedServer),
                "n1",
                1,
                1,
                startedAt,
                startedAt.plus(Duration.ofHours(1)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    private static RecoveryRecord completedWithSuccessor(RecoveryRecord record, String successor) {
        return record.withResult(
                new RecoveryRecord.Result(
                        true,
                        Optional.of(Topologies.key(successor)),
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        List.of(),
                        List.of()),
                record.startedAt().plusSeconds(1));
    }

    private static FailureSummary failure(String name) {
        InstanceKey key = Topologies.key(name);
        return new FailureSummary(
                key, "DeadMaster", "", List.of(), key.toString(), "orders", "", true, false, List.of(), "");
    }

    private static RecoveryKindRule rule(ClusterFilter filter) {
        return RecoveryKindRule.of(
                RecoveryKind.PRIMARY,
                withScope(RecoveryPolicy.DEFAULT, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, filter)));
    }
}
