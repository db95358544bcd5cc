package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.readinessEvaluator;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.control.diagnose.analysis.AnalysisSettingsFixtures.withReplacePrimaryThatCannotWrite;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.WriteCheckResult;
import io.quorate.model.nodes.NodesReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The forecast for a primary that is reachable but cannot commit writes. */
class UnwritablePrimaryForecastTest {

    private static final String SERVERS = "db1 primary writable\n+ db2 read-only\n+ db3 read-only";
    private static final Topology TOPOLOGY = Topologies.parse(SERVERS);

    private static ReadinessForecast forecast(boolean isReplacementEnabled, WriteCheckResult.Result result) {
        AnalysisSettings settings = withReplacePrimaryThatCannotWrite(AnalysisSettings.DEFAULT, isReplacementEnabled);
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH);
        for (int secondsAgo = 12; secondsAgo > 0; secondsAgo--) {
            memory = memory.updatedWith(new WriteCheckResult(
                            Topologies.key("db1"),
                            Topologies.NOW.minusSeconds(secondsAgo),
                            result,
                            "waiting for commit"))
                    .updatedWith(Topologies.parse(SERVERS, Topologies.NOW.minusSeconds(secondsAgo - 1)));
        }
        ReadinessEvaluator readinessEvaluator = readinessEvaluator(
                rules(ReadinessFixtures.RECOVER_ALL, settings),
                new ReadinessEvaluator.ClusterSnapshot(
                        TOPOLOGY,
                        "orders",
                        "",
                        Analyzer.analyze(TOPOLOGY, settings, memory, Topologies.NOW),
                        new RecoveryGate.GateState(/* areRecoveriesDisabled= */ false, List.of(), Map.of()),
                        Optional.of("node1"),
                        Topologies.NOW,
                        NodesReport.NONE,
                        Optional.empty()));
        assertThat(readinessEvaluator.currentFailures()).hasSize(1);
        return readinessEvaluator.currentFailures().get(0);
    }

    @Test
    void replacesAnUnwritablePrimaryWhenEnabled() {
        ReadinessForecast readinessForecast =
                forecast(/* isReplacementEnabled= */ true, WriteCheckResult.Result.CANNOT_WRITE);
        assertThat(readinessForecast.blockingCheck()).isEmpty();
        assertThat(readinessForecast.successorForecast().successor()).contains(Topologies.key("db2"));
    }

    @Test
    void keepsAnUnwritablePrimaryWhenReplacementIsDisabled() {
        assertThat(forecast(/* isReplacementEnabled= */ false, WriteCheckResult.Result.CANNOT_WRITE)
                        .blockingCheck()
                        .map(Check::gate))
                .contains(Gate.KIND);
    }

    @Test
    void aWriteBlockedByALockIsNotEvidenceOfFailure() {
        Check blockingCheck = forecast(/* isReplacementEnabled= */ true, WriteCheckResult.Result.FAILED)
                .blockingCheck()
                .orElseThrow();
        assertThat(blockingCheck.gate()).isEqualTo(Gate.EVIDENCE);
        assertThat(blockingCheck.remedy())
                .isEqualTo("to start a recovery anyway, run: quorate-client force-master-failover db1:3306");
    }
}
