package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Before a failover reads the replicas' positions, it starts stopped SQL threads and may wait for relay logs. A forecast
 * that ignores these steps predicts refusals that do not happen.
 */
class ForecastOfTheFreezeTest {

    private static final RecoveryPolicy ALL = ReadinessFixtures.RECOVER_ALL;
    private static final RecoveryPolicy LOSSLESS = new RecoveryPolicy(
            ALL.scope(),
            ALL.constraints(),
            ALL.promotion(),
            ALL.lostServers(),
            ALL.compatibility(),
            ALL.otherFailures(),
            ALL.failsOnHookFailure(),
            new DurabilityPolicy(DurabilityPolicy.Mode.LOSSLESS, 1, false));

    private static String losslessPair(String flavor, String primary, String replica) {
        String prefix = flavor.equals("mariadb") ? "0-1-" : "1-";
        return "* " + flavor + " semi-sync-plugins semi-sync-timeout=2h\n"
                + "a semi-sync-active clients=1 tag=acknowledgers=count:1;required:1;servers:b:3306 " + primary
                + "\n+ b semi-sync-replica gtid=" + prefix + "900 retrieved=" + prefix + "1000 " + replica;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mariadb |                      | sql-stopped               | true
            mysql   |                      | sql-stopped               | true
            mariadb | refused failing=25s  | sql-stopped io-error      | true
            mariadb | refused failing=25s  | sql-stopped io-error=1236 | false
            mariadb |                      | sql-error                 | false
            """)
    void countsTheRelayLogsThatTheFailoverApplies(String flavor, String primary, String replica, boolean succeeds) {
        Readiness readiness = Readiness.of(
                ReadinessFixtures.of(losslessPair(flavor, primary == null ? "" : primary, replica), LOSSLESS));

        assertThat(readiness
                        .primaryForecast()
                        .orElseThrow()
                        .successorForecast()
                        .successor()
                        .isPresent())
                .as(readiness.sentence())
                .isEqualTo(succeeds);
        assertThat(readiness.state() == Readiness.State.READY).isEqualTo(succeeds);
        assertThat(readiness.maxLoss().orElseThrow() == MaxLoss.NONE).isEqualTo(succeeds);
    }

    @ParameterizedTest
    @CsvSource({"mariadb, sql-stopped, READY", "mysql, sql-stopped, READY", "mysql, waits-for=lock, NOT_READY"})
    void aStuckSuccessorIsADefectUnlessTheFailoverStartsItsThread(
            String flavor, String replica, Readiness.State state) {
        ReadinessEvaluator evaluator = ReadinessFixtures.of(losslessPair(flavor, "", replica), LOSSLESS);
        ReadinessEvaluator.ClusterSnapshot snapshot = evaluator.snapshot();

        Readiness readiness = Readiness.of(ReadinessEvaluatorFixtures.readinessEvaluator(
                evaluator.rules(),
                new ReadinessEvaluator.ClusterSnapshot(
                        snapshot.topology(),
                        snapshot.alias(),
                        snapshot.domain(),
                        List.of(stuck(snapshot.topology())),
                        snapshot.gateState(),
                        snapshot.leader(),
                        snapshot.now(),
                        snapshot.nodes(),
                        snapshot.required())));

        assertThat(readiness.state()).as(readiness.sentence()).isEqualTo(state);
        assertThat(readiness.maxLoss().orElseThrow() == MaxLoss.NONE).isEqualTo(state == Readiness.State.READY);
        assertThat(readiness.warnings()).extracting(Warning::kind).contains(Warning.Kind.UNHEALTHY_REPLICA);
    }

    /** With this setting, the failover waits for every running SQL thread, and refuses a replica that is still behind. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gtid=1-4990                | READY
            gtid=1-100                 | NOT_READY
            gtid=1-4990 sql-stopped    | NOT_READY
            gtid=1-4990 waits-for=lock | NOT_READY
            """)
    void expectsASmallBacklogToBeApplied(String replica, Readiness.State state) {
        Readiness readiness = Readiness.of(ReadinessFixtures.of(
                "a gtid=1-5000\n+ b retrieved=1-5000 " + replica,
                ALL.with(ALL.constraints().withRelayLogPolicy(RelayLogPolicy.REFUSE))));

        assertThat(readiness.state()).as(readiness.sentence()).isEqualTo(state);
    }

    private static Diagnosis stuck(Topology topology) {
        Diagnosis current = Analyzer.diagnoseServer(
                topology.member(key("b")).orElseThrow(),
                topology,
                AnalysisSettings.DEFAULT,
                AnalysisMemory.startingAt(Instant.EPOCH).updatedWith(topology),
                Topologies.NOW);
        return new Diagnosis(
                DiagnosisCode.STUCK_REPLICA,
                Set.of(),
                current.facts(),
                "stuck",
                List.of(),
                false,
                false,
                false,
                current.actionability(),
                List.of());
    }
}
