package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.readinessEvaluator;

import io.quorate.base.regex.UserPattern;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds readiness evaluators for clusters that fail a given gate (a precondition of a recovery), and the recovery
 * records that such clusters need.
 */
final class GateAndRecoveryFixtures {

    private static final String DEAD_PRIMARY = "db1 primary refused\n+ db2 io-error\n+ db3 io-error";
    private static final String READ_ONLY_PRIMARY = "db1 primary read-only\n+ db2\n+ db3";
    private static final RecoveryGate.GateState EMPTY_GATE_STATE =
            new RecoveryGate.GateState(false, List.of(), Map.of());

    private GateAndRecoveryFixtures() {}

    static ReadinessEvaluator evaluatorBlockedBy(Gate gate) {
        return switch (gate) {
            case KIND -> defaultEvaluator("db1 primary timeout attempts=3 failing=60s\n+ db2\n+ db3 io-error");
            case EVIDENCE ->
                defaultEvaluator("db1 primary refused attempts=9 failing=60s\n+ db2 io-stopped sql-stopped\n"
                        + "+ db3 io-stopped sql-stopped");
            case IGNORED_HOST ->
                evaluator(
                        DEAD_PRIMARY,
                        ReadinessFixtures.RECOVER_ALL,
                        analysisSettings(List.of(UserPattern.compile("^db1$"))),
                        EMPTY_GATE_STATE);
            case RUNNING_RECOVERY -> evaluatorWithRecovery(runningRecovery("db9"));
            case KIND_SWITCH -> evaluatorWithLockedSemiSync();
            case GLOBAL_SWITCH ->
                evaluator(
                        DEAD_PRIMARY,
                        ReadinessFixtures.RECOVER_ALL,
                        AnalysisSettings.DEFAULT,
                        new RecoveryGate.GateState(true, List.of(), Map.of()));
            case CLUSTER_FILTER ->
                evaluator(DEAD_PRIMARY, RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT, EMPTY_GATE_STATE);
            case DOWNTIME -> defaultEvaluator(DEAD_PRIMARY.replace("refused", "refused downtime"));
            case MAINTENANCE -> throw new IllegalArgumentException("a server in maintenance is not diagnosed");
            case REPLACED ->
                evaluator(
                        READ_ONLY_PRIMARY,
                        policyThatRecoversReadOnlyPrimaries(),
                        analysisSettings(List.of()),
                        gateState(completedWithSuccessor(runningRecovery("db1"), "db2")));
            case EARLIER_RECOVERY -> evaluatorWithRecovery(completedWithSuccessor(runningRecovery("db9"), "db1"));
            case LEADER ->
                ReadinessFixtures.of(DEAD_PRIMARY, rules(Optional.empty()), EMPTY_GATE_STATE, Optional.empty());
            case AGREEMENT -> evaluatorWhoseOtherNodesReachThePrimary();
            case SUCCESSOR ->
                defaultEvaluator("db1 primary refused\n+ db2 io-error rule=must_not\n+ db3 io-error no-binlog");
            case PRIVILEGES -> defaultEvaluator("* lacks=RELOAD\n" + DEAD_PRIMARY);
            case HOOKS ->
                ReadinessFixtures.of(
                        DEAD_PRIMARY,
                        rules(Optional.of("'bash' is not on the PATH: the pre-failover hooks would fail and"
                                + " veto the failover")),
                        EMPTY_GATE_STATE,
                        Optional.of("node1"));
        };
    }

    /** For the last 30 s, commits have needed two acknowledgements and received only one. */
    private static ReadinessEvaluator evaluatorWithLockedSemiSync() {
        String topologyText = "db1 primary semi-sync-active wait=2 clients=1\n+ db2 semi-sync-replica\n+ db3\n+ db4";
        Topology topology = Topologies.parse(topologyText);
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH)
                .updatedWith(Topologies.parse(topologyText, Topologies.NOW.minusSeconds(30)))
                .updatedWith(topology);
        return readinessEvaluator(
                rules(Optional.empty()),
                new ReadinessEvaluator.ClusterSnapshot(
                        topology,
                        "orders",
                        "",
                        Analyzer.analyze(topology, AnalysisSettings.DEFAULT, memory, Topologies.NOW),
                        EMPTY_GATE_STATE,
                        Optional.of("node1"),
                        Topologies.NOW,
                        NodesReport.NONE,
                        Optional.empty()));
    }

    private static ReadinessEvaluator evaluatorWhoseOtherNodesReachThePrimary() {
        List<Vote> votes = Stream.of("node1", "node2", "node3")
                .map(node -> new Vote(
                        node,
                        Optional.empty(),
                        true,
                        node.equals("node1") ? Vote.State.FAILED : Vote.State.REACHED,
                        ""))
                .toList();
        Tally tally = new Tally(Topologies.key("db1"), Topologies.NOW, votes, false);
        ReadinessEvaluator.ClusterSnapshot deadPrimarySnapshot =
                defaultEvaluator(DEAD_PRIMARY).snapshot();
        NodesReport nodes = new NodesReport(
                "node1",
                deadPrimarySnapshot.leader(),
                Set.of("DeadMaster"),
                false,
                3,
                List.of(),
                List.of(tally),
                0,
                0,
                false,
                Set.of());
        return readinessEvaluator(
                rules(Optional.empty()),
                new ReadinessEvaluator.ClusterSnapshot(
                        deadPrimarySnapshot.topology(),
                        deadPrimarySnapshot.alias(),
                        deadPrimarySnapshot.domain(),
                        deadPrimarySnapshot.diagnoses(),
                        EMPTY_GATE_STATE,
                        deadPrimarySnapshot.leader(),
                        deadPrimarySnapshot.now(),
                        nodes,
                        Optional.empty()));
    }

    static ReadinessEvaluator evaluatorDuringRecovery() {
        return evaluatorWithRecovery(runningRecovery("db1"));
    }

    static ReadinessEvaluator evaluatorAfterFailedRecovery() {
        RecoveryRecord earlierRecovery = runningRecovery("db1");
        return evaluator(
                "db1 primary refused\n+ db2 io-error rule=must_not",
                ReadinessFixtures.RECOVER_ALL,
                AnalysisSettings.DEFAULT,
                gateState(earlierRecovery.withResult(
                        RecoveryRecord.Result.failed(List.of("no replica is promoted")),
                        Topologies.NOW.minusSeconds(1))));
    }

    private static ReadinessEvaluator defaultEvaluator(String topologyText) {
        return ReadinessFixtures.of(topologyText, ReadinessFixtures.RECOVER_ALL);
    }

    private static ReadinessEvaluator evaluatorWithRecovery(RecoveryRecord recovery) {
        return evaluator(DEAD_PRIMARY, ReadinessFixtures.RECOVER_ALL, AnalysisSettings.DEFAULT, gateState(recovery));
    }

    private static RecoveryGate.GateState gateState(RecoveryRecord recovery) {
        return new RecoveryGate.GateState(false, List.of(recovery), Map.of());
    }

    private static ReadinessEvaluator.Rules rules(Optional<String> hookError) {
        return new ReadinessEvaluator.Rules(
                ReadinessFixtures.RECOVER_ALL,
                AnalysisSettings.DEFAULT,
                hookError,
                false,
                IsolationFencing.OFF,
                RewindForecast.Inputs.NONE);
    }

    private static ReadinessEvaluator evaluator(
            String topologyText,
            RecoveryPolicy policy,
            AnalysisSettings analysisSettings,
            RecoveryGate.GateState gateState) {
        return ReadinessFixtures.of(
                topologyText,
                ReadinessEvaluatorFixtures.rules(policy, analysisSettings),
                gateState,
                Optional.of("node1"));
    }

    private static RecoveryPolicy policyThatRecoversReadOnlyPrimaries() {
        RecoveryPolicy.OtherFailures otherFailures = RecoveryPolicy.DEFAULT.otherFailures();
        return withOtherFailuresPolicy(
                ReadinessFixtures.RECOVER_ALL,
                new RecoveryPolicy.OtherFailures(
                        otherFailures.mustPromoteOtherCoPrimary(), true, otherFailures.operationPolicy()));
    }

    /** Settings that treat a read-only primary as a failure. */
    private static AnalysisSettings analysisSettings(List<UserPattern> ignoredHosts) {
        AnalysisSettings defaults = AnalysisSettings.DEFAULT;
        return new AnalysisSettings(
                defaults.pollPeriod(),
                defaults.maxProbeDuration(),
                defaults.reasonableLag(),
                defaults.semiSyncLockThreshold(),
                defaults.enforcesExactSemiSync(),
                true,
                defaults.replacesPrimaryThatCannotWrite(),
                defaults.refusalTimeout(),
                defaults.skipsHealthyLeafServers(),
                ignoredHosts,
                defaults.confirmation(),
                defaults.hungAfter(),
                defaults.stuckAfter(),
                defaults.reconnectTimeout());
    }

    /** A running recovery that started a minute ago. */
    static RecoveryRecord runningRecovery(String failedServer) {
        return new RecoveryRecord(
                7,
                "u7",
                RecoveryKind.PRIMARY,
                new FailureSummary(
                        Topologies.key(failedServer),
                        "DeadMaster",
                        "",
                        List.of(),
                        "db1:3306",
                        "orders",
                        "",
                        true,
                        false,
                        List.of(),
                        ""),
                "node1",
                1,
                1,
                Topologies.NOW.minusSeconds(60),
                Topologies.NOW.plus(Duration.ofMinutes(59)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    static RecoveryRecord completedWithSuccessor(RecoveryRecord record, String successor) {
        return record.withResult(
                new RecoveryRecord.Result(
                        true,
                        Optional.of(Topologies.key(successor)),
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(Topologies.key(successor)),
                        List.of(),
                        List.of()),
                record.startedAt().plusSeconds(1));
    }
}
